// The end of a drain: finds the guests that are still on the drained hosts, and plans those that can move.
#include <algorithm>

#include "engine/node/plans/plan_holds.hpp"
#include "engine/node/plans/plans.hpp"
#include "engine/node/state/inventory.hpp"

namespace dwcp::node {
namespace {

constexpr Duration drain_poll_interval = std::chrono::seconds(1);

// Evacuated hosts that may run guests which the cluster view does not show.
std::vector<std::string> unverified_hosts(const ClusterState& cluster, const Plan& plan) {
  std::vector<std::string> names;
  for (const ClusterHost& host : *cluster.hosts)
    if (!has_current_inventory(host) && std::ranges::contains(plan.emptied, host.name)) names.push_back(host.name);
  return names;
}

bool are_all_dead(const ClusterState& cluster, const std::vector<std::string>& names) {
  return std::ranges::all_of(*cluster.hosts, [&names](const ClusterHost& host) {
    return host.presence == Presence::dead || !std::ranges::contains(names, host.name);
  });
}

void leave_behind(Plan& plan, const ClusterState& cluster, const std::string& name) {
  for (const ClusterGuest& guest : *cluster.guests)
    if (guest.name == name && std::ranges::contains(plan.emptied, guest.host))
      plan.stay.push_back({guest.name, guest.uuid, "it arrived too late; evacuate the host again", guest.host});
}

// A guest that no host lists may still be there.
void forget_departed(Plan& plan, const ClusterState& cluster) {
  std::erase_if(plan.stay, [&](const StayingGuest& staying) {
    const auto guest = std::ranges::find(*cluster.guests, staying.uuid, &ClusterGuest::uuid);
    return guest != cluster.guests->end() && guest->duplicates.empty() &&
           std::ranges::contains(plan.emptied, staying.host) && !std::ranges::contains(plan.emptied, guest->host);
  });
}

// Empty if the new plan moves no guest that the old one left on a host that is still held.
std::string first_unblocked(const ClusterState& cluster, const Plan& plan, const Plan& rest) {
  for (const PlannedMove& move : rest.moves) {
    const auto host = std::ranges::find(*cluster.hosts, move.from, &ClusterHost::name);
    const bool is_held = host != cluster.hosts->end() && host->figures && !host->figures->takes_guests;
    if (is_held && std::ranges::contains(plan.emptied, move.from) &&
        std::ranges::contains(plan.stay, move.uuid, &StayingGuest::uuid))
      return move.guest;
  }
  return "";
}

}  // namespace

// A migration that started before a host was closed still arrives there. Returns false if the hosts are drained.
Task<bool> Plans::include_late_arrivals(RunPtr run) {
  const PlanPtr plan = find(run->id);
  if (plan->emptied.empty()) co_return false;
  // A move that failed has already waited for its host.
  const bool has_failed = std::ranges::contains(plan->moves, MoveState::failed, &PlannedMove::state);
  const TimePoint deadline = node_.platform().now() + (has_failed ? Duration(0) : host_outage_max);
  ClusterStatePtr state;
  for (;;) {
    for (const std::string& host : plan->emptied)
      if (host != cluster_.name()) cluster_.has_moved(host);
    state = co_await cluster_.whole();
    if (find(run->id)->state != PlanState::running) co_return false;
    const std::vector<std::string> unverified = unverified_hosts(*state, *plan);
    if (unverified.empty()) break;
    if (node_.platform().now() >= deadline || are_all_dead(*state, unverified)) {
      change(run->id, [&unverified](Plan& its) { leave_out(its, unverified); });
      break;
    }
    co_await changed_.wait_until(node_.platform().now() + drain_poll_interval);
  }
  const LateArrivals late = late_arrivals(*state, *find(run->id));
  if (late.pending)
    co_await changed_.wait_until(node_.platform().now() + drain_poll_interval);
  else if (!late.guest.empty() && plan->earlier.size() > planned_again_max)
    change(run->id, [&](Plan& its) { leave_behind(its, *state, late.guest); });
  else if (!late.guest.empty())
    co_await plan_again(run, late.guest + " arrived during the evacuation");
  else
    co_return co_await reconsider_staying(run, state);
  co_return true;
}

// The reason for which a guest was left out may have passed. Returns true if the plan has new moves.
Task<bool> Plans::reconsider_staying(RunPtr run, ClusterStatePtr state) {
  if (find(run->id)->stay.empty()) co_return false;
  const PlanPtr plan = change(run->id, [&state](Plan& its) { forget_departed(its, *state); });
  if (plan->stay.empty() || plan->earlier.size() > planned_again_max) co_return false;
  const std::shared_ptr<Replanned> replanned = co_await replan(run);
  const std::string guest = first_unblocked(*replanned->state, *plan, replanned->rest);
  if (!guest.empty()) co_await plan_again(run, guest + " can move now");
  co_return !guest.empty();
}

}  // namespace dwcp::node
