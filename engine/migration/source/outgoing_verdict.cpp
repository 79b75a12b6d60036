#include "engine/migration/source/outgoing_verdict.hpp"

#include <algorithm>
#include "engine/base/assert.hpp"
#include "engine/base/epochs.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

// While the guest runs here: without a majority it stays.
constexpr Duration cluster_answers_within = std::chrono::seconds(10);
constexpr Duration tell_every = std::chrono::seconds(1);

}  // namespace

// A number that neither this guest nor another one of its name has had here, nor the guest anywhere.
Task<Epoch> ClusterVote::highest_epoch(const std::string& uuid) {
  const auto here = [&, &ledger = *attempt_.agent->ledger](Epoch most) {
    return std::max(ledger.highest_epoch(attempt_.request.vm, {}, most),
                    ledger.highest_epoch(attempt_.request.vm, uuid, most));
  };
  if (!attempt_.agent->config.arbiter) co_return here(Ledger::any_epoch);
  const Epoch anywhere = co_await platform::with_deadline(
      attempt_.agent->platform, cluster_answers_within, "a cluster quorum",
      attempt_.agent->config.arbiter->highest(uuid.empty() ? attempt_.request.vm.text : uuid));
  // Hosts that lie may have raised those of a namesake so far that the cluster would not believe the next one.
  co_return std::max(here(Epoch(most_after(anywhere).value - 1)), anywhere);
}

// Between two who move the same guest the cluster decides now.
Task<void> ClusterVote::intend() {
  intended_ = true;
  attempt_.agent->enter_phase(attempt_.entry, "consensus.intent");
  const TimePoint before = attempt_.agent->platform.now();
  co_await platform::with_deadline(attempt_.agent->platform, cluster_answers_within, "a cluster quorum",
                                   attempt_.agent->config.arbiter->intend(attempt_.agent->move_of(attempt_.entry)));
  attempt_.agent->learn_of_cluster(attempt_.agent->platform.now() - before);
}

// The destination asks no cluster. This one is to forget the guest before it can run there: else it could start it
// elsewhere when this host dies. When that is not known to have happened, the guest stays.
Task<void> ClusterVote::give_away() {
  given_away_ = true;
  const TimePoint before = attempt_.agent->platform.now();
  co_await platform::with_deadline(attempt_.agent->platform, cluster_answers_within, "a cluster quorum",
                                   attempt_.agent->config.arbiter->forget(attempt_.agent->move_of(attempt_.entry)));
  attempt_.report.deciding = attempt_.agent->platform.now() - before;
  attempt_.agent->learn_of_cluster(attempt_.report.deciding);
}

// From the durable `asking` on the guest runs nowhere before the cluster has said where: whatever fails, neither host
// goes by what it believes.
Task<void> ClusterVote::ask_cluster() {
  DWCP_ASSERT(attempt_.agent->config.arbiter != nullptr, attempt_.request.vm, attempt_.entry.epoch,
              attempt_.entry.step);
  platform::Platform& platform = attempt_.agent->platform;
  Entry asking = attempt_.entry;
  asking.step = Step::asking;
  asking.whole = attempt_.guest->shares_no_disk() && !attempt_.watched->pages_follow;
  const TimePoint before = platform.now();
  co_await attempt_.agent->ledger->record(asking);
  attempt_.entry = asking;
  platform.record("migration.asking", {{"vm", attempt_.request.vm.text}, {"epoch", attempt_.entry.epoch.value}});
  const TimePoint asked = platform.now();
  std::optional<Verdict> verdict;
  bool answered = false;
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    scope.spawn(hear_running(verdict, scope));
    scope.spawn(tell_of_waiting());
    std::function<Verdict()> wish = [this] { return wanted(); };
    verdict = co_await attempt_.agent->verdict_on(attempt_.entry, std::move(wish));
    answered = true;
    scope.cancel();
  };
  co_await platform::in_scope(platform, std::move(body));
  if (!verdict && answered) throw Error(Errc::ownership_conflict, "another host now owns the guest");
  if (!verdict) throw Error(Errc::cancelled, "the agent is stopping");
  attempt_.agent->learn_of_cluster(platform.now() - asked);
  attempt_.report.deciding = platform.now() - before;
  if (*verdict == Verdict::called_off) {
    co_await attempt_.agent->ledger->withdraw(attempt_.entry);
    attempt_.entry.step = Step::aborted;
    intended_ = false;  // it is called off
    throw Error(Errc::refused, "the cluster aborted the hand-over, because the destination was unreachable");
  }
  attempt_.entry.step = Step::committed;
  platform.record("migration.decided", {{"vm", attempt_.request.vm.text}, {"epoch", attempt_.entry.epoch.value}});
}

// A destination that cannot be reached is not worth the guest's waiting for it, if the guest can still run here.
Verdict ClusterVote::wanted() const {
  if (attempt_.agent->config.arbiter->is_dead(attempt_.entry.partner)) return Verdict::called_off;
  const bool there = attempt_.session->state() == amst::State::connected;
  return there || attempt_.watched->pages_follow ? Verdict::handed_over : Verdict::called_off;
}

// Says that the cluster is being asked, and listens: a destination that runs the guest does so by the same verdict,
// which it may have heard when this host cannot.
Task<void> ClusterVote::hear_running(std::optional<Verdict>& verdict, platform::Scope& asking) {
  const auto self = attempt_.owner.lock();
  try {
    Message word = Asking{attempt_.request.vm, attempt_.entry.epoch};
    co_await send(*attempt_.session, std::move(word));
    for (;;) {
      const Message message = co_await receive(*attempt_.session);
      const auto* running = std::get_if<Running>(&message);
      if (running && running->epoch == attempt_.entry.epoch) break;
    }
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    co_return;  // the session is over, and the cluster's word awaited
  }
  verdict = Verdict::handed_over;
  asking.cancel();
}

Task<void> ClusterVote::tell_of_waiting() {
  const auto self = attempt_.owner.lock();
  const TimePoint since = attempt_.agent->platform.now();
  for (;;) {
    co_await platform::sleep_for(attempt_.agent->platform, tell_every);
    attempt_.told.phase = Phase::switching_over;
    attempt_.told.note = "waiting for quorum for " + to_string(attempt_.agent->platform.now() - since);
    if (attempt_.agent->on_progress) attempt_.agent->on_progress(attempt_.told);
  }
}

// The cluster has it: what the journal says of it spares the next life of this agent a question, and no more.
Task<void> ClusterVote::write_verdict() {
  if (std::exchange(verdict_written_, true)) co_return;
  try {
    co_await attempt_.agent->ledger->record(attempt_.entry);
  } catch (const Error& error) {
    attempt_.agent->platform.record("migration.verdict_not_written",
                                    {{"vm", attempt_.request.vm.text}, {"failure", error.what()}});
  }
}

// No guest is stopped for a decision that cannot be made.
bool ClusterVote::may_stop_guest() {
  const Arbiter* const arbiter = attempt_.agent->config.arbiter;
  const bool may = !arbiter || arbiter->can_decide_about(attempt_.agent->move_of(attempt_.entry).guest);
  if (!may && !waits_to_stop_) attempt_.tell("the guest keeps running here until the cluster has a quorum");
  waits_to_stop_ = !may;
  return may;
}

void ClusterVote::withdraw() {
  if (intended_) attempt_.agent->scope.spawn(attempt_.agent->call_off(attempt_.entry));
  if (given_away_) attempt_.agent->claim_later(attempt_.entry);
}

}  // namespace dwcp::migration
