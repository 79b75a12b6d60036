// What the source of a migration asks a cluster, where there is one: whether the guest may leave, and at its switchover
// who has it.
#include <algorithm>

#include "engine/base/assert.hpp"
#include "engine/base/epochs.hpp"
#include "engine/migration/outgoing.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

// While the guest runs here: without a majority it stays.
constexpr Duration cluster_answers_within = std::chrono::seconds(10);
constexpr Duration tell_every = std::chrono::seconds(1);

}  // namespace

// A number that neither this guest nor another one of its name has had here, nor the guest anywhere.
Task<Epoch> Outgoing::highest_epoch(const std::string& uuid) {
  const auto here = [&, &ledger = *agent_->ledger](Epoch most) {
    return std::max(ledger.highest_epoch(request_.vm, {}, most), ledger.highest_epoch(request_.vm, uuid, most));
  };
  if (!agent_->config.arbiter) co_return here(Ledger::any_epoch);
  const Epoch anywhere =
      co_await platform::with_deadline(agent_->platform, cluster_answers_within, "a majority of the cluster",
                                       agent_->config.arbiter->highest(uuid.empty() ? request_.vm.text : uuid));
  // Hosts that lie may have raised those of a namesake so far that the cluster would not believe the next one.
  co_return std::max(here(Epoch(most_after(anywhere).value - 1)), anywhere);
}

// Between two who move the same guest the cluster decides now.
Task<void> Outgoing::intend() {
  intended_ = true;
  const TimePoint before = agent_->platform.now();
  co_await platform::with_deadline(agent_->platform, cluster_answers_within, "a majority of the cluster",
                                   agent_->config.arbiter->intend(agent_->move_of(entry_)));
  agent_->learn_of_cluster(agent_->platform.now() - before);
}

// The destination asks no cluster. This one is to forget the guest before it can run there: else it could start it
// elsewhere when this host dies. When that is not known to have happened, the guest stays.
Task<void> Outgoing::give_away() {
  given_away_ = true;
  const TimePoint before = agent_->platform.now();
  co_await platform::with_deadline(agent_->platform, cluster_answers_within, "a majority of the cluster",
                                   agent_->config.arbiter->forget(agent_->move_of(entry_)));
  report_.deciding = agent_->platform.now() - before;
  agent_->learn_of_cluster(report_.deciding);
}

// From the durable `asking` on the guest runs nowhere before the cluster has said where: whatever fails, neither host
// goes by what it believes.
Task<void> Outgoing::ask_cluster() {
  DWCP_ASSERT(agent_->config.arbiter != nullptr, request_.vm, entry_.epoch, entry_.step);
  platform::Platform& platform = agent_->platform;
  Entry asking = entry_;
  asking.step = Step::asking;
  asking.whole = guest_->shares_no_disk() && !watched_->pages_follow;
  const TimePoint before = platform.now();
  co_await agent_->ledger->record(asking);
  entry_ = asking;
  platform.record("migration.asking", {{"vm", request_.vm.text}, {"epoch", entry_.epoch.value}});
  const TimePoint asked = platform.now();
  std::optional<Verdict> verdict;
  bool answered = false;
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    scope.spawn(hear_running(verdict, scope));
    scope.spawn(tell_of_waiting());
    std::function<Verdict()> wish = [this] { return wanted(); };
    verdict = co_await agent_->verdict_on(entry_, std::move(wish));
    answered = true;
    scope.cancel();
  };
  co_await platform::in_scope(platform, std::move(body));
  if (!verdict && answered) throw Error(Errc::ownership_conflict, "another host has the guest by now");
  if (!verdict) throw Error(Errc::cancelled, "the agent ends");
  agent_->learn_of_cluster(platform.now() - asked);
  report_.deciding = platform.now() - before;
  if (*verdict == Verdict::called_off) {
    co_await agent_->ledger->withdraw(entry_);
    entry_.step = Step::aborted;
    intended_ = false;  // it is called off
    throw Error(Errc::refused, "the cluster has called the hand-over off, since the destination was out of reach");
  }
  entry_.step = Step::committed;
  platform.record("migration.decided", {{"vm", request_.vm.text}, {"epoch", entry_.epoch.value}});
}

// A destination that cannot be reached is not worth the guest's waiting for it, if the guest can still run here.
Verdict Outgoing::wanted() const {
  if (agent_->config.arbiter->is_dead(entry_.partner)) return Verdict::called_off;
  const bool there = session_->state() == amst::State::connected;
  return there || watched_->pages_follow ? Verdict::handed_over : Verdict::called_off;
}

// Says that the cluster is being asked, and listens: a destination that runs the guest does so by the same verdict,
// which it may have heard when this host cannot.
Task<void> Outgoing::hear_running(std::optional<Verdict>& verdict, platform::Scope& asking) {
  const auto self = shared_from_this();
  try {
    Message word = Asking{request_.vm, entry_.epoch};
    co_await send(*session_, std::move(word));
    for (;;) {
      const Message message = co_await receive(*session_);
      const auto* running = std::get_if<Running>(&message);
      if (running && running->epoch == entry_.epoch) break;
    }
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    co_return;  // the session is over, and the cluster's word awaited
  }
  verdict = Verdict::handed_over;
  asking.cancel();
}

Task<void> Outgoing::tell_of_waiting() {
  const auto self = shared_from_this();
  const TimePoint since = agent_->platform.now();
  for (;;) {
    co_await platform::sleep_for(agent_->platform, tell_every);
    told_.phase = Phase::switching_over;
    told_.note = "waits for a majority of the cluster since " + to_string(agent_->platform.now() - since);
    if (agent_->on_progress) agent_->on_progress(told_);
  }
}

// The cluster has it: what the journal says of it spares the next life of this agent a question, and no more.
Task<void> Outgoing::write_verdict() {
  if (std::exchange(verdict_written_, true)) co_return;
  try {
    co_await agent_->ledger->record(entry_);
  } catch (const Error& error) {
    agent_->platform.record("migration.verdict_not_written", {{"vm", request_.vm.text}, {"failure", error.what()}});
  }
}

// No guest is stopped for a decision that cannot be made.
bool Outgoing::may_stop_guest() {
  const Arbiter* const arbiter = agent_->config.arbiter;
  const bool may = !arbiter || arbiter->can_decide_about(agent_->move_of(entry_).guest);
  if (!may && !waits_to_stop_) tell("the guest runs on here until a majority of the cluster can be reached");
  waits_to_stop_ = !may;
  return may;
}

}  // namespace dwcp::migration
