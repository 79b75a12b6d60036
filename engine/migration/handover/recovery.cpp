// After a restart, and after a session that broke at the wrong moment: every hand-over is brought to its one end.
#include "engine/base/assert.hpp"
#include "engine/base/backoff.hpp"
#include "engine/migration/agent_state.hpp"
#include "engine/migration/path/peer_paths.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration answer_deadline = std::chrono::seconds(10);
constexpr Duration retry_first = std::chrono::milliseconds(200);
constexpr Duration retry_longest = std::chrono::seconds(10);

Message word_of(const Entry& entry) {
  if (entry.step == Step::committed) return Commit{entry.vm, entry.epoch};
  return Abort{entry.vm, entry.epoch};
}

Task<Message> ask(amst::Session& session, Message word) {
  co_await send(session, std::move(word));
  co_return co_await receive(session);
}

}  // namespace

std::optional<Settlement> settled_by(const Message& answer, const Entry& entry) {
  const bool decided = entry.step == Step::committed;
  if (const auto* running = std::get_if<Running>(&answer); running && decided && running->epoch == entry.epoch)
    return Settlement::destination_runs;
  if (const auto* cannot = std::get_if<CannotRun>(&answer); cannot && decided && cannot->epoch == entry.epoch) {
    // A restored destination, like a dead one, cannot say whether the guest ran there and wrote to shared disks.
    const bool may_have_run = entry.by_cluster && cannot->reason.ends_with(hand_over_unknown);
    return may_have_run ? Settlement::destination_dead : Settlement::destination_cannot;
  }
  if (const auto* aborted = std::get_if<Aborted>(&answer); aborted && !decided && aborted->epoch == entry.epoch)
    return Settlement::aborted;
  return std::nullopt;
}

// What is this host's own affair comes first: guests that nobody else decides about run before anybody is asked. A
// hypervisor that does not answer yet, as when the host has just started, holds up its guests and not the agent.
Task<void> Agent::State::recover() {
  for (const Entry& entry : ledger->latest()) {
    Act act = [this, entry] { return recover_guest(entry); };
    co_await at_once_or_later(entry.vm, "recover", std::move(act));
  }
  for (Entry entry : ledger->unsettled()) {
    platform.record("migration.recovering", {{"vm", entry.vm.text},
                                             {"epoch", entry.epoch.value},
                                             {"role", entry.role == Role::source ? "source" : "destination"},
                                             {"step", static_cast<int>(entry.step)}});
    if (entry.role == Role::destination) {
      // Only the source may end what was promised, or the cluster. What was not is paused here, or half there.
      if (entry.step != Step::intent) {
        look_after_orphan(entry.vm, entry.epoch, entry.partner, nullptr);
        continue;
      }
      Act act = [this, entry] { return clear_away(entry); };
      co_await at_once_or_later(entry.vm, "discard", std::move(act));
      continue;
    }
    if (entry.step == Step::intent) {
      const bool nobody_heard = entry.by_cluster && entry.partner.text.empty();
      entry.step = nobody_heard ? Step::rejected : Step::aborted;
      co_await ledger->record(entry);
      if (nobody_heard) continue;
    }
    if (entry.step == Step::aborted && entry.by_cluster && config.arbiter) scope.spawn(call_off(entry));
    scope.spawn(settle_and_conclude(entry));
  }
}

Task<void> Agent::State::recover_guest(Entry entry) {
  const GuestInfo guest = co_await look_at(entry);
  const bool still_ours = entry.role == Role::source && (entry.step == Step::intent || entry.step == Step::aborted);
  const bool owned = entry.role == Role::destination && entry.step == Step::owned;
  // The cluster may have forgotten it, for a host that asks none; or never have heard that it came from there.
  if (config.arbiter && guest.state != GuestState::absent &&
      (still_ours || (!entry.by_cluster && guest.state == GuestState::running)))
    claim_later(entry);
  if (config.arbiter && entry.by_cluster && (owned || (still_ours && guest.state == GuestState::absent))) {
    scope.spawn(run_if_ours(entry));
    co_return;
  }
  if (still_ours && guest.state != GuestState::running) {
    try {
      co_await resume(entry);
    } catch (const Error& error) {
      if (error.code() != Errc::not_found) throw;
      // It was removed here while the agent was away.
    }
  }
  // The source has not been told: when the guest cannot run here, the source still can take it back.
  if (owned) co_await let_run(entry);
}

// What this host had when it was confirmed dead may run elsewhere by now.
Task<void> Agent::State::run_if_ours(Entry entry) {
  const auto self = shared_from_this();
  const bool ours = co_await claim(entry);
  Act act = [this, entry, ours]() -> Task<void> {
    Entry ended = entry;
    if (entry.role == Role::destination && ours) {
      co_await let_run(entry);
    } else if (entry.role == Role::destination) {
      ended.step = Step::refused;
      co_await discard(entry);
      co_await ledger->record(ended);
    } else if (ours) {
      co_await resume_what_is_left(entry);
    }
  };
  co_await until_done(entry.vm, "recover", std::move(act));
}

Task<Settlement> Agent::State::settle(Entry entry) {
  Random random = platform.random("migration.settle." + entry.vm.text);
  Backoff backoff(retry_first, retry_longest);
  for (;;) {
    if (partner_is_dead(entry))
      co_return entry.step == Step::committed ? Settlement::destination_dead : Settlement::aborted;
    std::string failure;
    try {
      amst::SessionConfig one_stream = config.session;
      one_stream.streams = 1;
      one_stream.streams_min = 0;  // whatever the agent keeps for migrations
      one_stream.resume_timeout = answer_deadline;
      std::optional<NodeId> partner;
      if (!entry.partner.text.empty()) partner = entry.partner;
      std::vector<platform::Endpoint> there = co_await paths_to(platform, config.find_peer, entry.partner, entry.peer);
      auto session = co_await platform::with_deadline(
          platform, answer_deadline, "connecting to the destination",
          amst::connect(platform, std::move(there), self(), one_stream, std::move(partner)));
      const Message answer = co_await platform::with_deadline(platform, answer_deadline, "the destination's answer",
                                                              ask(*session, word_of(entry)));
      session->abort(Failure(Errc::session_closed, "settled"));
      if (const auto settlement = settled_by(answer, entry)) co_return *settlement;
      failure = "answered " + std::string(name_of(answer));
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      failure = error.what();
    }
    platform.record("migration.settling",
                    {{"vm", entry.vm.text}, {"failure", failure}, {"retry_in_ns", backoff.pause()}});
    co_await platform::sleep_for(platform, backoff.next(random));
  }
}

Task<Outcome> Agent::State::conclude(Entry entry, Settlement settlement) {
  DWCP_ASSERT(entry.role == Role::source && !is_settled(entry), entry.vm, entry.epoch, entry.role, entry.step);
  Outcome outcome = Outcome::rolled_back;
  switch (settlement) {
    case Settlement::destination_runs:
      if ((co_await look_at(entry)).owes_pages) co_await bring_rest(entry);
      if (partner_is_dead(entry) && (co_await look_at(entry)).owes_pages) co_return co_await outlive(std::move(entry));
      // Discarded before it is recorded: a crash in between asks the destination once more.
      co_await discard(entry);
      entry.step = Step::done;
      outcome = Outcome::completed;
      break;
    case Settlement::destination_dead:
      co_return co_await outlive(std::move(entry));
    case Settlement::destination_cannot:
      // What the cluster has decided it changes first: else it could start the guest elsewhere when its host dies.
      if (entry.by_cluster && config.arbiter && !co_await take_back(entry)) {
        co_await discard(entry);
        entry.step = Step::done;
        outcome = Outcome::guest_ended;
        break;
      }
      if (const bool runs = co_await resume_what_is_left(entry); !runs) outcome = Outcome::guest_ended;
      entry.step = Step::taken_back;
      if (config.arbiter && !entry.by_cluster) claim_later(entry);
      break;
    case Settlement::aborted:
      entry.step = Step::rejected;
      break;
  }
  co_await ledger->record(entry);
  platform.record(
      "migration.settled",
      {{"vm", entry.vm.text}, {"epoch", entry.epoch.value}, {"owner_here", outcome == Outcome::rolled_back}});
  co_return outcome;
}

// It may have run there, and written to its disks. With disks of its own the copy here is whole, as of the moment at
// which it was stopped: that is all that is left of the guest. One whose disks both hosts have can only be started anew
// from them.
Task<Outcome> Agent::State::outlive(Entry entry) {
  bool here = false, runs = false;
  if (!entry.whole)
    co_await switch_off(entry);
  else if (here = co_await take_back(entry); here)
    runs = co_await resume_what_is_left(entry);
  else
    co_await discard(entry);
  entry.step = here ? Step::taken_back : Step::done;
  co_await ledger->record(entry);
  platform.record(
      "migration.outlived",
      {{"vm", entry.vm.text}, {"epoch", entry.epoch.value}, {"dead", entry.partner.text}, {"owner_here", here}});
  co_return runs ? Outcome::rolled_back : Outcome::guest_ended;
}

Task<void> Agent::State::settle_and_conclude(Entry entry) {
  const auto self = shared_from_this();
  // A hand-over is only ever decided over a stopped guest: a running one shows that the decision was not carried out,
  // and that the guest was let run again (the record came to be durable although writing it had failed).
  bool runs_here = false;
  if (entry.step == Step::committed || entry.step == Step::asking) {
    Act look = [this, entry, &runs_here]() -> Task<void> {
      const GuestInfo guest = co_await look_at(entry);
      runs_here = guest.state == GuestState::running;
    };
    co_await until_done(entry.vm, "look at", std::move(look));
  }
  if (runs_here && entry.step == Step::committed && entry.by_cluster && config.arbiter && co_await claim(entry)) {
    entry.step = Step::taken_back;  // and the agent died before it was written down
    co_return co_await ledger->record(entry);
  }
  if (runs_here) {
    co_await ledger->withdraw(entry);
    entry.step = Step::aborted;
    if (entry.by_cluster && config.arbiter) scope.spawn(call_off(entry));
  }
  if (entry.step == Step::asking) entry = co_await hear_verdict(entry);
  if (is_settled(entry)) co_return;
  const Settlement settlement = co_await settle(entry);
  Act act = [this, entry, settlement]() -> Task<void> { co_await conclude(entry, settlement); };
  co_await until_done(entry.vm, "conclude", std::move(act));
}

// Nobody is there to hear that the destination runs the guest: it is at its best here, where it can run at once. But
// for one whose pages had begun to follow it.
Task<Entry> Agent::State::hear_verdict(Entry entry) {
  DWCP_ASSERT(entry.role == Role::source && entry.step == Step::asking, entry.vm, entry.epoch, entry.role, entry.step);
  std::optional<Verdict> verdict = Verdict::handed_over;
  if (config.arbiter) {
    bool pages_follow = false;
    Act look = [this, &entry, &pages_follow]() -> Task<void> {
      const GuestInfo guest = co_await look_at(entry);
      pages_follow = guest.owes_pages;
    };
    co_await until_done(entry.vm, "look at", std::move(look));
    std::function<Verdict()> wanted = [this, &entry, &pages_follow] {
      return pages_follow && !config.arbiter->is_dead(entry.partner) ? Verdict::handed_over : Verdict::called_off;
    };
    verdict = co_await verdict_on(entry, std::move(wanted));
  } else {
    // The destination may have it. It says so, runs it, or says that it never will, as between two hosts without a
    // cluster.
    platform.record("migration.without_cluster", {{"vm", entry.vm.text}, {"waits_for", entry.partner.text}});
  }
  if (!verdict) {
    Act leave = [this, &entry] { return discard(entry); };
    co_await until_done(entry.vm, "discard", std::move(leave));
  }
  if (verdict != Verdict::called_off) {
    entry.step = verdict ? Step::committed : Step::done;
    co_await ledger->record(entry);
    co_return entry;
  }
  co_await ledger->withdraw(entry);
  entry.step = Step::aborted;
  Act act = [this, &entry]() -> Task<void> { co_await resume_what_is_left(entry); };
  co_await until_done(entry.vm, "resume", std::move(act));
  co_return entry;
}

}  // namespace dwcp::migration
