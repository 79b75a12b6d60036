#include "engine/node/ha/reconcile.hpp"

#include <algorithm>

namespace dwcp::node {
namespace {

using migration::GuestState;
using migration::StopCause;
using Next = GuestAction::Kind;

constexpr Duration undo_window = std::chrono::minutes(1);  // in which the source of a migration may take the guest back
constexpr Duration recovery_time = std::chrono::seconds(12);  // for a journal that does know the hand-over
constexpr Duration departure_window = std::chrono::minutes(1);
constexpr std::chrono::seconds first_backoff{5};

// The guest is active here, and the registry names another owner.
GuestAction for_foreign_copy(const GuestFacts& facts) {
  if (!facts.evidence) return {Next::collect_evidence};
  const Evidence& evidence = *facts.evidence;
  // The owner's copy wins. Between two other hosts the name decides.
  const auto winner = std::ranges::find_if(evidence.copies, [&](const RemoteCopy& copy) {
    return copy.running && (copy.host == facts.owner || copy.host < facts.self);
  });
  if (winner != evidence.copies.end() && facts.local.state == GuestState::running)
    return {Next::quarantine, {}, {winner->host}};
  if (!evidence.copies.empty()) return {};  // such as a `virsh migrate` in progress
  if (facts.owner_dead || (evidence.owner_answered && !facts.byzantine)) return {Next::adopt};
  return {Next::none,
          "the registry assigns it to host '" + facts.owner.text + "', which has not confirmed that it has left"};
}

// It may run outside the cluster, or have been deleted, so it is never started.
GuestAction for_departed(const GuestFacts& facts) {
  const bool recent = facts.unchanged_for < departure_window;
  if (!facts.is_protected && !(facts.byzantine && recent)) return {};
  if (!facts.evidence) return {Next::collect_evidence};
  const std::vector<RemoteCopy>& copies = facts.evidence->copies;
  if (copies.size() == 1 && facts.byzantine) return {Next::cede, {}, {copies.front().host}};
  if (!copies.empty() || !facts.is_protected) return {};
  if (facts.wanted)
    return {Next::abandon,
            "it was migrated or undefined without dwcp, and no reachable host has it; make sure that it is off"};
  return {!recent && !facts.local.defined && facts.evidence->absent_everywhere ? Next::forget : Next::none};
}

// A silent host runs the guest only if a person has moved it there, or if the registry is outdated.
bool must_wait_for_silent_hosts(const GuestFacts& facts, StopCause cause) {
  if (cause == StopCause::crashed) return false;  // it ran here last
  return facts.can_fence || (cause == StopCause::unknown && !facts.newly_owned);
}

GuestAction for_start(const GuestFacts& facts, StopCause cause) {
  if (!facts.evidence) return {Next::collect_evidence};
  const Evidence& evidence = *facts.evidence;
  if (evidence.copies.size() == 1 && facts.byzantine) return {Next::cede, {}, {evidence.copies.front().host}};
  if (!evidence.copies.empty()) return {Next::none, "host '" + evidence.copies.front().host.text + "' has a copy"};
  if (evidence.silent.empty() || !must_wait_for_silent_hosts(facts, cause)) return {Next::start};
  const std::string& host = evidence.silent.front().text;
  return {Next::wait_for_hosts,
          "host '" + host +
              "' is neither reachable nor fenced, and may run it; start its agent and libvirt, or power it " +
              "off and run 'dwcp cluster lost " + host + "'",
          evidence.silent};
}

GuestAction for_crashed(const GuestFacts& facts) {
  const unsigned restarts = facts.crashes.recent(facts.now);
  if (restarts >= CrashHistory::restarts_max)
    return {Next::abandon, "it crashed again after " + std::to_string(restarts) + " restarts; read its QEMU log"};
  const auto backoff = first_backoff * (1U << restarts);
  if (restarts > 0 && facts.now < facts.crashes.last_restart + backoff)
    return {Next::none, "it crashed again; the next restart is " + to_string(Duration(backoff)) + " after the last"};
  return for_start(facts, StopCause::crashed);
}

// The guest belongs to this host, and is off here.
GuestAction for_stopped(const GuestFacts& facts) {
  if (facts.migrating || facts.given_back) return {};
  StopCause cause = facts.local.quarantined ? StopCause::unknown : facts.local.cause;
  if (facts.newly_owned && !facts.migrated_in) cause = StopCause::unknown;  // the cause is that of an earlier stay
  if (cause == StopCause::departed) return for_departed(facts);
  if (!facts.is_protected || facts.abandoned) return {};
  if (cause == StopCause::shut_down) {
    if (facts.wanted && facts.host_shutting_down) return {Next::none, "its host is shutting down"};
    return {facts.wanted ? Next::record_off : Next::none};
  }
  // These two causes prove that it was started again after its last shutdown.
  if (!facts.wanted && cause != StopCause::crashed && cause != StopCause::fenced) return {};
  if (facts.newly_owned && facts.source_may_undo && facts.unchanged_for < undo_window) return {};
  return cause == StopCause::crashed ? for_crashed(facts) : for_start(facts, cause);
}

}  // namespace

GuestAction reconcile(const GuestFacts& facts) {
  if (facts.in_hand_over) return {};  // the ownership journal decides
  if (facts.is_protected && facts.local.awaits_hand_over) {
    // A restored journal has lost the hand-over. Nothing proves that this memory still matches the disks.
    if (facts.migrating || facts.unchanged_for < recovery_time) return {};
    return {facts.evidence ? Next::power_off : Next::collect_evidence};
  }
  const bool active = facts.local.state != GuestState::absent && !facts.local.quarantined;
  if (facts.owner != facts.self) return active ? for_foreign_copy(facts) : GuestAction();
  if (facts.owner_dead) return {};  // until this host has announced its return
  if (!active) return for_stopped(facts);
  return {facts.is_protected ? Next::record_running : Next::none};
}

}  // namespace dwcp::node
