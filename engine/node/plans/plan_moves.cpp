// One guest of a plan: its migration is begun and followed, and another host is tried when one does not take it.
#include <algorithm>

#include "engine/node/messages/control_reply.hpp"
#include "engine/node/messages/control_report.hpp"
#include "engine/node/plans/plan_options.hpp"
#include "engine/node/plans/plans.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr Duration until_next_look = std::chrono::milliseconds(500);
constexpr Duration silence_max = std::chrono::minutes(2);  // of a host about a migration that it began
// A plan waits this long for a quorum, as during an election, before its agent takes itself for cut off.
constexpr Duration election_max = std::chrono::seconds(10);
static_assert(election_max < Plans::heirs_wait);

constexpr unsigned outages_max = 3;  // retries of one move after its destination became unreachable
constexpr Duration queued_max = std::chrono::hours(24), slot_retry_max = std::chrono::minutes(1);

// The refusal has no code of its own on the wire; all released agents send this text.
bool is_busy_refusal(const std::string& reason) { return reason.find(" migrations at once") != std::string::npos; }

}  // namespace

PlannedMove Plans::move_of(const Run& run, const std::string& guest) const {
  return find(run.id)->moves[run.going.at(guest)];
}

void Plans::change_move(const Run& run, const std::string& guest, const std::function<void(PlannedMove&)>& how) {
  change(run.id, [&](Plan& its) { how(its.moves[run.going.at(guest)]); });
}

Task<void> Plans::move(RunPtr run, std::string guest) {
  std::vector<std::string> tried;
  unsigned outages = 0;
  if (const PlannedMove known = move_of(*run, guest); known.state == MoveState::running) {  // by an agent that died
    const Arrival arrival = co_await follow(run, guest);
    if (arrival == Arrival::there || arrival == Arrival::stays) co_return;
    if (arrival == Arrival::elsewhere_maybe) tried.push_back(known.to);
  }
  do {
    const GuestRules rules = co_await rules_.rules();  // and what else the registry has by now
    ClusterStatePtr state = co_await cluster_.whole();
    for (const TimePoint deadline = node_.platform().now() + election_max;
         find(run->id)->outlives && !node_.registry().arbiter().can_decide() && node_.platform().now() < deadline;) {
      co_await platform::sleep_for(node_.platform(), until_next_look);
      state = co_await cluster_.whole();
    }
    if (find(run->id)->state != PlanState::running) co_return;
    if (!is_ours(*find(run->id))) co_return leave_to_heir(run->id);
    const PlannedMove move = move_of(*run, guest);
    const PlanWish& wish = wishes_.at(run->id);
    const ClusterState allowed = wish.what == PlanWish::What::moves
                                     ? for_given_move(*state, run->id, move)
                                     : with_destinations(*state, fallback_hosts(*find(run->id), wish.options));
    const NextHost next = next_host(with_offline_guests(allowed, wish.options, {move.from}), rules, move, tried);
    if (next.to.empty()) {
      if (!tried.empty() && move.reason.starts_with(make_error_code(Errc::unreachable).message()) &&
          ++outages <= outages_max) {
        tried.clear();
        change_move(*run, guest, [](PlannedMove& its) { its.state = MoveState::planned; });
        continue;
      }
      // An agent keeps answering while its hypervisor is down, so the age of its report does not end this wait.
      const TimePoint now = node_.platform().now();
      if (tried.empty() && waits_for_host(*state, move, now) &&
          now - run->blocked_since.try_emplace({move.from, move.to}, now).first->second < host_outage_max) {
        co_await platform::sleep_for(node_.platform(), until_next_look);
        continue;
      }
      if (!is_over(move)) end_move(*run, guest, MoveState::failed, next.why);
      co_return;
    }
    run->blocked_since.erase({move.from, move.to});
    if (next.to != move.to)
      change_move(*run, guest, [&](PlannedMove& its) {
        its.to = next.to;
        its.why =
            next.why + "; " + move.to + (tried.empty() ? " can no longer accept it" : " rejected it: " + move.reason);
      });
    const Arrival arrival = co_await try_move(run, guest);
    if (arrival == Arrival::destination_busy)
      co_await wait_for_slot(run, next.to);
    else if (arrival == Arrival::elsewhere_maybe)
      tried.push_back(next.to);
    else
      co_return;
  } while (tried.size() < hosts_tried_max && find(run->id)->state == PlanState::running);
}

// Hosts do not publish their limit: a slot is free when the host has fewer incoming migrations than when it refused.
Task<void> Plans::wait_for_slot(RunPtr run, std::string host) {
  const TimePoint until = node_.platform().now() + slot_retry_max;
  if (host != cluster_.name()) cluster_.has_moved(host);
  for (std::size_t limit = 1; node_.platform().now() < until && find(run->id)->state == PlanState::running;) {
    const ClusterStatePtr state = co_await cluster_.whole();
    const auto found = std::ranges::find(*state->hosts, host, &ClusterHost::name);
    co_await platform::sleep_for(node_.platform(), until_next_look);
    if (found == state->hosts->end() || found->presence != Presence::alive || !found->figures) co_return;
    if (found->figures->incoming < limit) co_return;
    limit = found->figures->incoming;
  }
}

Task<Plans::Arrival> Plans::try_move(RunPtr run, std::string guest) {
  const PlanPtr plan = find(run->id);
  const PlannedMove move = move_of(*run, guest);
  Order order = order_for(move, wishes_.at(run->id).options);
  if (order.stage) order.switchover_in = until_switchover(*run, guest);
  if (order.switchover_in == Duration(0)) order = without_staging(std::move(order));
  order.asked_by = plan->asked_by;
  if (tracing_) order.traceparent = tracing_->traceparent(*plan);
  if (const Within deadline = left(*plan)) order.within = deadline;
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
    its.staging.clear();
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
    change_move(*run, guest, [](PlannedMove& its) {
      its.state = MoveState::planned;
      its.staging.clear();
    });
    co_return Arrival::stays;
  }
  if (is_busy_refusal(ended.reason) && find(run->id)->state == PlanState::running &&
      node_.platform().now() - run->began < queued_max) {
    run->turned.erase(guest);
    change_move(*run, guest, [](PlannedMove& its) { its.state = MoveState::planned; });
    changed_.notify_all();
    co_return Arrival::destination_busy;
  }
  run->turned.erase(guest);  // nobody waits while another host is tried
  changed_.notify_all();
  end_move(*run, guest, ended.outcome == "cancelled" ? MoveState::cancelled : MoveState::failed, ended.reason);
  const bool is_settled = ended.outcome != "cancelled" && ended.outcome != "undecided";
  const bool is_destinations_fault = never_left(ended.report) || migration::is_maintenance_refusal(ended.reason);
  co_return is_settled&& is_destinations_fault ? Arrival::elsewhere_maybe : Arrival::stays;
}

// After a restart, the source's agent stages the guest again under a new ID. If the switchover was due, that migration
// may have completed before it is seen.
void Plans::follow_staging(const Run& run, const std::string& guest, const ClusterState& state) {
  const PlannedMove move = move_of(run, guest);
  const std::string agent_run = move.migration.substr(0, move.migration.rfind('.') + 1);
  const auto found = std::ranges::find_if(*state.migrations, [&](const ClusterMigration& one) {
    return one.uuid == move.uuid && one.from == move.from && (one.to == move.to || one.id == move.migration) &&
           (one.state != JobState::ended || (one.outcome == "completed" && !one.id.starts_with(agent_run)));
  });
  if (found == state.migrations->end()) return;
  const std::string staging = staging_of(*found);
  const std::string reason = why_deferred(*found);
  if (found->id == move.migration && found->to == move.to && staging == move.staging && reason == move.reason) return;
  change_move(run, guest, [&](PlannedMove& its) {
    its.migration = found->id;
    its.to = found->to;
    its.staging = staging;
    its.reason = reason;
  });
  changed_.notify_all();
}

Task<ClusterMigration> Plans::until_ended(RunPtr run, std::string guest) {
  std::string migration = move_of(*run, guest).migration;
  const std::string host = host_in(migration);
  const bool staged = find(run->id)->staged;
  TimePoint told = node_.platform().now();
  TimePoint uninterrupted = told;
  PassedOn switchover;
  for (bool called_off = false;;) {
    if (staged) co_await pass_on_switchover(run, guest, switchover);
    if (!is_interrupted(move_of(*run, guest))) {
      uninterrupted = node_.platform().now();
    } else if (!called_off) {
      const bool turns_elsewhere = co_await has_better_destination(run, guest, uninterrupted);
      if (turns_elsewhere) run->turned.insert(guest);
    }
    if (!called_off && (find(run->id)->state == PlanState::cancelled || run->turned.contains(guest))) {
      called_off = true;
      try {
        co_await cluster_.cancel(migration, find(run->id)->asked_by);
      } catch (const Error&) {
        // It has ended, is decided, or its source is unreachable. A cancelled plan asks again at the next poll.
        called_off = false;
        if (run->turned.erase(guest) > 0) changed_.notify_all();
      }
    }
    ClusterStatePtr state;
    if (host == cluster_.name())
      state = co_await cluster_.here();
    else
      state = co_await cluster_.whole();
    if (staged) follow_staging(*run, guest, *state);
    if (std::string id = move_of(*run, guest).migration; id != migration) {
      migration = std::move(id);
      switchover = {};
      called_off = false;
    }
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
      lost.reason = "host '" + host + "' no longer reports the migration; 'dwcp status' shows where the guest is";
      co_return lost;
    }
    co_await changed_.wait_until(now + until_next_look);
  }
}

}  // namespace dwcp::node
