#include "engine/node/plans/plan_options.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "engine/node/host/edge_hosts.hpp"
#include "engine/node/messages/control_request.hpp"
#include "engine/node/plans/fleet_view.hpp"
#include "engine/node/plans/plan_book.hpp"
#include "engine/node/state/merge.hpp"

namespace dwcp::node {

void check_names(const ClusterState& cluster, const PlanOptions& options) {
  const auto check_host = [&](const std::string& host) {
    if (!std::ranges::contains(*cluster.hosts, host, &ClusterHost::name))
      throw Error(Errc::not_found, "the cluster has no host '" + host + "'; 'dwcp cluster status' lists its hosts");
  };
  std::ranges::for_each(options.hosts, check_host);
  std::ranges::for_each(options.to, check_host);
  std::ranges::for_each(options.moves, check_host, &PlanOptions::Move::to);
  for (const std::string& guest : options.first) find_guest(cluster, guest);
}

ClusterState with_destinations(ClusterState cluster, const std::vector<std::string>& allowed) {
  if (allowed.empty()) return cluster;
  const std::set<std::string_view> names(allowed.begin(), allowed.end());
  std::vector<ClusterHost> hosts = *cluster.hosts;
  for (ClusterHost& host : hosts) {
    if (!host.figures) continue;
    if (names.contains(host.name))
      std::erase(host.figures->place.has, edge_label);  // a named edge host takes part like any other
    else
      host.figures->takes_guests = false;
  }
  cluster.hosts = share(std::move(hosts));
  return cluster;
}

std::vector<std::string> fallback_hosts(const Plan& plan, const PlanOptions& options) {
  if (!options.consolidate && !plan.consolidate) return options.to;
  std::set<std::string> hosts;
  for (const PlannedMove& move : plan.moves) hosts.insert(move.to);
  return {hosts.begin(), hosts.end()};
}

ClusterState for_given_move(ClusterState cluster, const std::string& plan_id, const PlannedMove& move) {
  std::vector<Plan> plans = *cluster.plans;
  for (Plan& plan : plans)
    if (plan.id == plan_id) std::erase_if(plan.moves, [&](const PlannedMove& other) { return other.wave > move.wave; });
  cluster.plans = share(std::move(plans));
  return with_destinations(std::move(cluster), {move.to});
}

Plan plan_given_moves(const ClusterState& cluster, const PlanWish& wish) {
  Plan plan;
  plan.kind = PlanKind::rebalance;
  plan.subject = subject_of(wish);
  std::vector<PlanOptions::Move> moves = wish.options.moves;
  std::ranges::stable_sort(moves, {}, &PlanOptions::Move::wave);
  std::map<std::string, std::string> location;  // by UUID, after the moves so far
  for (const PlanOptions::Move& move : moves) {
    const ClusterGuest& guest = find_guest(cluster, move.guest);
    std::string& from = location.try_emplace(guest.uuid, guest.host).first->second;
    if (from == move.to) continue;
    if (std::string reason = why_it_stays(guest); !reason.empty()) {
      plan.stay.push_back({guest.name, guest.uuid, std::move(reason), guest.host});
      continue;
    }
    plan.moves.push_back({.guest = guest.name,
                          .uuid = guest.uuid,
                          .from = from,
                          .to = move.to,
                          .memory = guest.memory,
                          .vcpus = guest.vcpus,
                          .why = "as requested",
                          .wave = move.wave});
    from = move.to;
  }
  return plan;
}

Order order_for(const PlannedMove& move, const PlanOptions& options) {
  Order order = options.migration.empty() ? Order() : parse_order(options.migration).value();
  order.vm = VmId(move.uuid);
  order.to = move.to;
  return order;
}

Order without_staging(Order order) {
  order.stage = false;
  order.stage_limit.reset();
  order.switchover_in.reset();
  order.switchover_at.clear();
  return order;
}

ClusterState with_offline_guests(ClusterState cluster, const PlanOptions& options,
                                 const std::vector<std::string>& hosts) {
  if (!order_for({}, options).offline) return cluster;
  std::vector<ClusterGuest> guests = *cluster.guests;
  for (ClusterGuest& guest : guests)
    if (guest.state == Running::off && std::ranges::contains(hosts, guest.host)) guest.state = Running::paused;
  cluster.guests = share(std::move(guests));
  return cluster;
}

}  // namespace dwcp::node
