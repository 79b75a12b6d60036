// One guest of a plan: its migration is begun and followed, and another host is tried when one does not take it.
#include <algorithm>

#include "engine/node/control/control_reply.hpp"
#include "engine/node/plans/plans.hpp"

namespace dwcp::node {
namespace {

constexpr Duration until_next_look = std::chrono::milliseconds(500);
constexpr Duration silence_max = std::chrono::minutes(2);  // of a host about a migration that it began

}  // namespace

PlannedMove Plans::move_of(const Run& run, const std::string& guest) const {
  return find(run.id)->moves[run.going.at(guest)];
}

void Plans::change_move(const Run& run, const std::string& guest, const std::function<void(PlannedMove&)>& how) {
  change(run.id, [&](Plan& its) { how(its.moves[run.going.at(guest)]); });
}

Task<void> Plans::move(RunPtr run, std::string guest) {
  std::vector<std::string> tried;
  if (const PlannedMove known = move_of(*run, guest); known.state == MoveState::running) {  // by an agent that died
    if (co_await follow(run, guest) != Arrival::elsewhere_maybe) co_return;
    tried.push_back(known.to);
  }
  do {
    const GuestRules rules = co_await rules_.rules();  // and what else the registry has by now
    const ClusterStatePtr state = co_await cluster_.whole();
    if (find(run->id)->state != PlanState::running) co_return;
    if (!is_ours(*find(run->id))) co_return leave_to_heir(run->id);
    const PlannedMove move = move_of(*run, guest);
    const NextHost next = next_host(*state, rules, move, tried);
    if (next.to.empty()) {
      if (tried.empty()) end_move(*run, guest, MoveState::failed, next.why);
      co_return;
    }
    if (next.to != move.to)
      change_move(*run, guest, [&](PlannedMove& its) {
        its.to = next.to;
        its.why = next.why + "; " + move.to +
                  (tried.empty() ? " has no place for it any more" : " did not take it: " + move.reason);
      });
    if (co_await try_move(run, guest) != Arrival::elsewhere_maybe) co_return;
    tried.push_back(next.to);
  } while (tried.size() < hosts_tried_max && find(run->id)->state == PlanState::running);
}

Task<Plans::Arrival> Plans::try_move(RunPtr run, std::string guest) {
  const PlanPtr plan = find(run->id);
  const PlannedMove move = move_of(*run, guest);
  Order order;
  order.vm = VmId(guest);
  order.to = move.to;
  order.asked_by = plan->asked_by;
  order.within = left(*plan);
  Failure failure;
  std::string migration;
  try {
    migration = (co_await cluster_.migrate_from(move.from, std::move(order))).id;
  } catch (const Error& error) {
    failure = Failure(error.code(), error.detail());
  }
  if (failure.code) {
    end_move(*run, guest, MoveState::failed, failure.message());
    co_return Arrival::stays;
  }
  change_move(*run, guest, [&](PlannedMove& its) {
    its.state = MoveState::running;
    its.migration = migration;
    its.reason.clear();
    its.took.reset();
  });
  co_return co_await follow(std::move(run), std::move(guest));
}

void Plans::end_move(const Run& run, const std::string& guest, MoveState state, std::string reason) {
  change_move(run, guest, [&](PlannedMove& its) {
    its.state = state;
    its.reason = std::move(reason);
    its.took = node_.platform().now() - run.began;
  });
}

Task<Plans::Arrival> Plans::follow(RunPtr run, std::string guest) {
  const ClusterMigration ended = co_await until_ended(run, guest);
  if (ended.outcome == "completed") {
    end_move(*run, guest, MoveState::completed, {});
    co_return Arrival::there;
  }
  if (ended.outcome == "cancelled" && run->turned.contains(guest) && find(run->id)->state == PlanState::running) {
    change_move(*run, guest, [](PlannedMove& its) { its.state = MoveState::planned; });
    co_return Arrival::stays;
  }
  run->turned.erase(guest);  // nobody waits while another host is tried
  changed_.notify_all();
  end_move(*run, guest, ended.outcome == "cancelled" ? MoveState::cancelled : MoveState::failed, ended.reason);
  const bool is_settled = ended.outcome != "cancelled" && ended.outcome != "undecided";
  co_return is_settled&& never_left(ended.report) ? Arrival::elsewhere_maybe : Arrival::stays;
}

Task<ClusterMigration> Plans::until_ended(RunPtr run, std::string guest) {
  const std::string migration = move_of(*run, guest).migration, host = host_in(migration);
  TimePoint told = node_.platform().now();
  for (bool called_off = false;;) {
    if (!called_off && (find(run->id)->state == PlanState::cancelled || run->turned.contains(guest))) {
      called_off = true;
      try {
        co_await cluster_.cancel(migration, find(run->id)->asked_by);
      } catch (const Error&) {
        // It has ended, or is decided: it arrives.
        if (run->turned.erase(guest) > 0) called_off = false;
        changed_.notify_all();
      }
    }
    ClusterStatePtr state;
    if (host == cluster_.name())
      state = co_await cluster_.here();
    else
      state = co_await cluster_.whole();
    const auto found = std::ranges::find(*state->migrations, migration, &ClusterMigration::id);
    const bool is_there = found != state->migrations->end();
    if (is_there && found->state == JobState::ended) co_return *found;
    const TimePoint now = node_.platform().now();
    const auto source = std::ranges::find(*state->hosts, host, &ClusterHost::name);
    if (is_there && source != state->hosts->end() && source->presence == Presence::alive) told = now;
    if (now - told > silence_max) {
      ClusterMigration lost;
      lost.id = migration;
      lost.outcome = "undecided";
      lost.reason = "host '" + host + "' says nothing of it any more; 'dwcp status' tells where the guest is";
      co_return lost;
    }
    co_await changed_.wait_until(now + until_next_look);
  }
}

}  // namespace dwcp::node
