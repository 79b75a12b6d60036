#include "engine/node/ha/actuator.hpp"

#include "engine/base/assert.hpp"
#include "engine/replication/port.hpp"

namespace dwcp::node {
namespace {

constexpr Duration evidence_lifetime = std::chrono::seconds(5);

// After any other error the guest may be running, or about to.
bool proves_not_started(const ErrorCode& code) {
  return code == Errc::refused || code == Errc::hypervisor_failed || code == Errc::already_exists ||
         code == Errc::not_found || code == Errc::bad_value;
}

}  // namespace

Task<std::string> Actuator::execute(ReconcileStep step) {
  using Kind = GuestAction::Kind;
  ProtectionStore& store = ha_.store;
  const GuestAction& action = step.action;
  const VmId vm = step.facts.local.vm;
  const NodeId other = action.hosts.empty() ? store.self() : action.hosts.front();
  acp::Order forget = acp::Forget{step.entry.id, store.self()};
  switch (action.kind) {
    case Kind::record_running:
      co_return co_await record_running(step.entry, vm);
    case Kind::record_off:
    case Kind::abandon:
      co_await record_off(step.entry, action.reason);
      break;
    case Kind::start:
      co_await start(step);
      break;
    case Kind::wait_for_hosts:
      if (step.facts.wanted) co_await store.report(step.entry.id, action.reason, true);
      break;
    case Kind::forget:
      co_await store.order(std::move(forget));
      ha_.platform.record("ha.guest_deleted", {{"vm", vm.text}});
      break;
    case Kind::power_off:
      ha_.platform.record("ha.hand_over_lost", {{"vm", vm.text}});
      co_await ha_.guests.power_off(step.entry.id, vm);
      // Otherwise the destination keeps its paused copy, which blocks the restart, until it times out.
      if (step.entry.intent && step.entry.owner == store.self()) co_await store.advance_epoch(step.entry);
      break;
    case Kind::quarantine:
      ha_.platform.record("ha.double_run", {{"vm", vm.text}, {"other_host", other.text}});
      co_await restarting_of(ha_.guests.hypervisor()).quarantine(vm);
      co_await ha_.guests.survey();
      break;
    case Kind::adopt:
    case Kind::cede:
      co_await store.transfer(step.entry, other);
      ha_.platform.record("ha.ownership_followed",
                          {{"vm", vm.text}, {"from", step.entry.owner.text}, {"to", other.text}});
      break;
    case Kind::none:
    case Kind::collect_evidence:
      break;
  }
  co_return action.reason;
}

RestartRecord Actuator::record_of(const acp::Guest& entry) {
  const RestartRecord* stored = ha_.store.book().find(entry.id);
  if (!stored)
    throw Error(Errc::not_found, "the registry has no definition of guest '" + entry.id + "'; protect it again");
  RestartRecord record = *stored;
  record.epoch = entry.epoch;
  return record;
}

// A guest that has become tied to this host, as by a local disk, must not start elsewhere.
Task<std::string> Actuator::record_running(acp::Guest entry, VmId vm) {
  ProtectionStore& store = ha_.store;
  if (store.book().is_given_back(entry)) entry.epoch = co_await store.advance_epoch(entry);
  RestartRecord record = store.book().find(entry.id) ? record_of(entry) : RestartRecord{entry.id, vm};
  std::string tie;
  try {
    const auto mutex = describing_;  // a kill destroys frames in any order
    const auto turn = co_await mutex->lock();
    record = co_await ha_.guests.describe(vm, record.packed, store.replication(entry.id) != nullptr);
  } catch (const Error& error) {
    if (error.code() == Errc::not_found) co_return "";  // the next survey shows why
    if (error.code() != Errc::refused && error.code() != Errc::bad_value) throw;
    tie = error.detail();
  }
  record.wanted = tie.empty();
  record.epoch = entry.epoch;
  co_await store.keep(std::move(record));
  co_await store.clear_refusals(entry.id);
  co_return tie;
}

Task<void> Actuator::record_off(acp::Guest entry, std::string reason) {
  co_await ha_.store.refresh();
  const acp::Guest* now = ha_.store.own(entry.id);
  if (!now || now->epoch != entry.epoch) co_return;
  if (reason.empty())
    co_await ha_.store.clear_refusals(entry.id);
  else
    co_await ha_.store.report(entry.id, reason);
  RestartRecord record = record_of(entry);
  record.wanted = false;
  co_await ha_.store.keep(std::move(record));
  ha_.state.edit().protected_guests[entry.id] = {};
}

// The local definition of a guest that ran here last may be newer than the registry's.
Task<std::string> Actuator::definition_for(const ReconcileStep& step) {
  if (ha_.store.replication(step.entry.id)) co_return std::string(replicated_definition);
  if (!step.facts.newly_owned && step.facts.local.defined) {
    try {
      co_return co_await restarting_of(ha_.guests.hypervisor()).definition(step.facts.local.vm);
    } catch (const Error&) {
      if (!step.facts.wanted) throw;  // the registry's is known to be outdated
    }
  }
  co_return unpack_definition(record_of(step.entry).packed).value();
}

Task<void> Actuator::start(ReconcileStep step) {
  ProtectionStore& store = ha_.store;
  acp::Guest& entry = step.entry;
  DWCP_ASSERT(entry.owner == store.self() && step.facts.evidence && step.facts.evidence->copies.empty(), entry.id,
              entry.owner);
  // Without a record the local definition is used, and record_running() stores one afterwards.
  const bool has_record = store.book().find(entry.id) != nullptr;
  RestartRecord record =
      has_record || !step.facts.wanted ? record_of(entry) : RestartRecord{entry.id, step.facts.local.vm};
  record.epoch = entry.epoch;
  // Hosts that took guests over at the same time did not know of each other.
  const bool is_placeable = step.facts.newly_owned && !store.replication(entry.id);
  if (const std::string rule = is_placeable ? store.violated_rule(entry.id) : ""; !rule.empty()) {
    co_await store.give_back(entry.id);
    co_return ha_.platform.record("registry.given_back", {{"vm", record.vm.text}, {"rule", rule}});
  }
  std::string definition = co_await definition_for(step);
  if (step.facts.local.quarantined) co_await ha_.guests.power_off(entry.id, step.facts.local.vm);
  record.wanted = true;
  if (!step.facts.wanted) co_await store.keep(record);
  if (entry.intent || !entry.came_from.text.empty()) record.epoch = co_await store.advance_epoch(entry);
  std::shared_ptr<void> permit = co_await lease_.permit_start();
  const acp::Guest* now = store.own(entry.id);
  if (!now || now->epoch != record.epoch || store.book().is_given_back(*now)) co_return;
  if (ha_.platform.now() - step.decided_at > evidence_lifetime)
    throw Error(Errc::timed_out, "the registry was too slow; the other hosts are asked again");
  Failure failure;
  try {
    co_await boot(record, std::move(definition));
  } catch (const Error& error) {
    failure = Failure(error.code(), error.detail());
  }
  permit.reset();
  if (failure.code) co_await handle_failed_start(record, std::move(failure), step.failures);
  if (step.facts.local.cause == migration::StopCause::crashed)
    ha_.state.edit().protected_guests[entry.id] = {step.facts.crashes.recent(step.facts.now) + 1, step.facts.now};
  ha_.platform.record("registry.restarted", {{"vm", record.vm.text}});
  if (has_record) co_await store.keep(std::move(record));
}

Task<void> Actuator::boot(RestartRecord record, std::string definition) {
  for (const auto& [id, guest] : ha_.guests.last().guests)
    if (guest.vm == record.vm && id != record.guest && guest.state != migration::GuestState::absent)
      throw Error(ErrorKind::cannot_start, "another guest '" + record.vm.text + "' runs here, with the UUID " + id);
  auto* const replicating = dynamic_cast<replication::Replicating*>(&ha_.guests.hypervisor());
  if (replicating && ha_.store.replication(record.guest))
    co_return co_await replicating->start_defined(record.vm, record.guest);
  co_await restarting_of(ha_.guests.hypervisor()).start(record.vm, std::move(definition));
}

// Throws `failure`, unless the guest runs nevertheless.
Task<void> Actuator::handle_failed_start(RestartRecord record, Failure failure, unsigned failures) {
  const bool permanent = failure.code == Errc::refused;
  // No other host could open a locked disk either, or the disks of a replicated guest.
  if (failure.code == Errc::ownership_conflict || ha_.store.replication(record.guest)) {
    co_await ha_.store.report(record.guest, failure.detail, true);
  } else if (proves_not_started(failure.code) && (permanent || failures + 1 >= Restarts::tries_most)) {
    const migration::GuestInfo info = co_await ha_.guests.hypervisor().find(record.vm);
    if (info.state != migration::GuestState::absent && (info.uuid.empty() || info.uuid == record.guest)) co_return;
    co_await ha_.store.report(record.guest, failure.detail, permanent);
    co_await ha_.store.give_back(record.guest);
    ha_.platform.record("registry.given_back", {{"vm", record.vm.text}, {"reason", failure.detail}});
  }
  throw Error(failure);
}

}  // namespace dwcp::node
