// What the cluster is asked of hand-overs, and what it is told.
#include <algorithm>

#include "engine/base/backoff.hpp"
#include "engine/migration/agent_state.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration ask_anew_after = std::chrono::seconds(5);  // with what is wanted then
constexpr Duration ask_again_first = std::chrono::milliseconds(200);
constexpr Duration ask_again_longest = std::chrono::seconds(2);
constexpr Duration look_for_source_every = std::chrono::milliseconds(250);
constexpr unsigned looks_per_question = 4;
constexpr Duration cluster_takes_most = std::chrono::seconds(1);
// A source that has asked, and neither dies nor is cut off, says the verdict before.
constexpr Duration source_goes_first = std::chrono::seconds(1);
// One that has not asked, as far as is known here, may have its guest back by now. It is given time to come and say so,
// or to be confirmed dead.
constexpr Duration source_may_return = std::chrono::minutes(2);

bool is_promised(const std::optional<Entry>& entry) {
  return entry && (entry->step == Step::prepared || entry->step == Step::asked);
}

// Until the cluster has answered, however long it has no majority. What it may refuse is thrown.
template <class T>
Task<T> until_answered(std::shared_ptr<Agent::State> agent, Entry entry, std::function<Task<T>()> ask) {
  const std::pair hand_over(entry.vm, entry.epoch);
  const auto waiting =
      std::shared_ptr<void>(nullptr, [agent, hand_over](void*) { agent->cluster_asked.erase(hand_over); });
  agent->cluster_asked.emplace(hand_over, agent->platform.now());
  for (Backoff backoff(ask_again_first, ask_again_longest);; backoff.grow()) {
    std::string failure;
    try {
      co_return co_await platform::with_deadline(agent->platform, ask_anew_after, "the cluster's answer", ask());
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted || error.code() == Errc::ownership_conflict) throw;
      failure = error.what();
    }
    agent->platform.record(
        "migration.no_majority",
        {{"vm", entry.vm.text}, {"epoch", entry.epoch.value}, {"failure", failure}, {"retry_in_ns", backoff.pause()}});
    co_await platform::sleep_for(agent->platform, backoff.pause());
  }
}

}  // namespace

Move Agent::State::move_of(const Entry& entry) const {
  const bool leaves = entry.role == Role::source;
  return {.guest = entry.uuid.empty() ? entry.vm.text : entry.uuid,
          .vm = entry.vm,
          .epoch = entry.epoch,
          .from = leaves ? config.node : entry.partner,
          .to = leaves ? entry.partner : config.node};
}

Task<std::optional<Verdict>> Agent::State::verdict_on(Entry entry, std::function<Verdict()> wanted) {
  const auto self = shared_from_this();
  std::function<Task<Verdict>()> ask = [this, entry, wanted] {
    return config.arbiter->settle(move_of(entry), entry.role == Role::source, wanted());
  };
  try {
    const Verdict verdict = co_await until_answered(self, entry, std::move(ask));
    co_return verdict;
  } catch (const Error& error) {
    if (error.code() != Errc::ownership_conflict) throw;
    tell_of_owner(entry, error);
  }
  co_return std::nullopt;
}

void Agent::State::tell_of_owner(const Entry& entry, const Error& conflict) {
  platform.record("migration.owned_elsewhere",
                  {{"vm", entry.vm.text}, {"epoch", entry.epoch.value}, {"reason", conflict.detail()}});
}

Task<void> Agent::State::call_off(Entry entry) {
  const auto self = shared_from_this();
  std::function<Verdict()> wanted = [] { return Verdict::called_off; };
  const auto verdict = co_await verdict_on(entry, std::move(wanted));
  // Only where this host was confirmed dead, and was not.
  if (verdict && *verdict == Verdict::handed_over)
    platform.record(
        "migration.overruled",
        {{"vm", entry.vm.text},
         {"epoch", entry.epoch.value},
         {"reason", "the cluster declared this host dead and reassigned its guest to '" + entry.partner.text + "'"}});
}

Task<bool> Agent::State::is_granted(Entry entry, std::function<Task<void>()> ask) {
  const auto self = shared_from_this();
  try {
    co_await until_answered(self, entry, std::move(ask));
    co_return true;
  } catch (const Error& error) {
    if (error.code() != Errc::ownership_conflict) throw;
    tell_of_owner(entry, error);
  }
  co_return false;
}

Task<bool> Agent::State::take_back(Entry entry) {
  return is_granted(entry, [this, entry] { return config.arbiter->take_back(move_of(entry)); });
}

Task<bool> Agent::State::claim(Entry entry) {
  return is_granted(entry, [this, entry] {
    Move move = move_of(entry);
    move.to = config.node;
    return config.arbiter->claim(std::move(move));
  });
}

void Agent::State::claim_later(Entry entry) {
  scope.spawn([](std::shared_ptr<State> self, Entry come) -> Task<void> { co_await self->claim(std::move(come)); }(
                                                              shared_from_this(), std::move(entry)));
}

// A majority that was away says nothing of the next decision.
void Agent::State::learn_of_cluster(Duration took) {
  const Duration counted = std::min(took, cluster_takes_most);
  cluster_takes = cluster_takes == Duration(0) ? counted : (cluster_takes + counted) / 2;
}

Task<void> Agent::State::on_asking(Asking asking, NodeId from) {
  const auto turn = co_await deciding.take(asking.vm);
  auto known = ledger->find_incoming(asking.vm, asking.epoch, from);
  if (!known || known->step != Step::prepared) co_return;  // it was settled before, or heard already
  if (!known->by_cluster)
    throw Error(Errc::protocol_error,
                "VM '" + asking.vm.text + "' was not offered for a hand-over through the cluster registry");
  known->step = Step::asked;
  co_await ledger->record(*known);
  platform.record("migration.asked", {{"vm", asking.vm.text}, {"epoch", asking.epoch.value}});
}

void Agent::State::look_after_orphan(VmId vm, Epoch epoch, NodeId from, std::shared_ptr<amst::Session> session) {
  const auto known = ledger->find_incoming(vm, epoch, from);
  if (!is_promised(known) || !known->by_cluster) return;
  if (!config.arbiter) {
    platform.record("migration.without_cluster", {{"vm", vm.text}, {"waits_for", from.text}});
    return;
  }
  scope.spawn(settle_orphan(*known, std::move(session)));
}

// The source may have asked without being heard here.
Task<bool> Agent::State::is_settled_by_cluster(Entry entry) {
  try {
    const auto verdict = co_await platform::with_deadline(platform, ask_anew_after, "the cluster's answer",
                                                          config.arbiter->settled(move_of(entry), false));
    co_return verdict.has_value();
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
  }
  co_return false;
}

// What the destination promised is its own again when the source does not end it. It looks for the source's word until
// then, since that may come at any time.
Task<void> Agent::State::settle_orphan(Entry entry, std::shared_ptr<amst::Session> session) {
  const auto self = shared_from_this();
  const auto look = [this, &entry] {
    const auto known = ledger->find_incoming(entry.vm, entry.epoch, entry.partner);
    if (known) entry = *known;
    return is_promised(known);
  };
  const auto source_is_dead = [this, &entry] { return config.arbiter->is_dead(entry.partner); };
  TimePoint there = platform.now();  // the source was
  std::optional<TimePoint> asked_since;
  for (unsigned looks = 1;; ++looks) {
    if (!look()) co_return;
    const TimePoint now = platform.now();
    if (session && session->state() == amst::State::connected) there = now;
    if (entry.step == Step::asked && !asked_since) asked_since = now;
    if (source_is_dead() || (asked_since ? now - *asked_since >= source_goes_first : now - there >= source_may_return))
      break;
    if (!asked_since && looks % looks_per_question == 0 && co_await is_settled_by_cluster(entry)) break;
    co_await platform::sleep_for(platform, look_for_source_every);
  }
  bool here = true;
  Act find = [this, &entry, &here]() -> Task<void> {
    const GuestInfo guest = co_await look_at(entry);
    here = guest.state != GuestState::absent;
  };
  co_await until_done(entry.vm, "look at", std::move(find));
  // Before the source asked it may have let its guest run on: what came is an older life of it, and worth something
  // only where it is all that is left, with disks of its own.
  std::function<Verdict()> wanted = [&] {
    const bool ours = look() && (entry.step == Step::asked || (entry.whole && source_is_dead()));
    return here && ours ? Verdict::handed_over : Verdict::called_off;
  };
  const auto verdict = co_await verdict_on(entry, std::move(wanted));
  if (!look()) co_return;
  const bool ours = verdict && *verdict == Verdict::handed_over;
  platform.record(
      "migration.orphan",
      {{"vm", entry.vm.text}, {"epoch", entry.epoch.value}, {"source", entry.partner.text}, {"handed_over", ours}});
  Act act = [this, &entry, ours, session]() -> Task<void> {
    if (!ours) {
      Abort word{entry.vm, entry.epoch};
      co_await on_abort(std::move(word), entry.partner);
      co_return;
    }
    Commit word{entry.vm, entry.epoch};
    Message answer = co_await on_commit(std::move(word), entry.partner);
    // A source that is there, and does not reach the cluster, learns the verdict so.
    if (!session || session->state() != amst::State::connected || !std::holds_alternative<Running>(answer)) co_return;
    try {
      co_await send(*session, std::move(answer));
    } catch (const Error&) {
      // It will ask.
    }
  };
  co_await until_done(entry.vm, "settle", std::move(act));
}

}  // namespace dwcp::migration
