#include "engine/node/plans/plan_cost.hpp"

#include <algorithm>
#include <set>

namespace dwcp::node {
namespace {

constexpr double cost_horizon_hours = 24;
constexpr std::size_t candidate_plans_max = 2000;

using PricedHosts = std::vector<const ClusterHost*>;
using EgressZone = std::pair<std::string, std::string>;  // traffic within one is free

EgressZone zone_of(const HostFigures& host) { return {host.place.site, host.price.provider}; }

double rent_of(const ClusterHost* host) { return host->figures ? host->figures->price.per_hour : 0; }
double rent_per_byte(const ClusterHost* host) {
  return rent_of(host) / static_cast<double>(host->figures->memory.value_or(Bytes(0)).value + 1);
}

std::set<std::string> hosts_with_guests(const ClusterState& cluster, const std::vector<PlannedMove>& moves = {}) {
  std::map<std::string_view, std::string_view> moved;
  for (const PlannedMove& move : moves) moved[move.uuid] = move.to;
  std::set<std::string> hosts;
  for (const ClusterGuest& guest : *cluster.guests)
    if (guest.state != Running::off) hosts.emplace(moved.contains(guest.uuid) ? moved.at(guest.uuid) : guest.host);
  return hosts;
}

// The dearest first.
PricedHosts rented_hosts(const ClusterState& cluster, bool in_use, double (*price)(const ClusterHost*)) {
  const std::set<std::string> used = hosts_with_guests(cluster);
  PricedHosts hosts;
  for (const ClusterHost& host : *cluster.hosts)
    if (rent_of(&host) > 0 && host.presence == Presence::alive && used.contains(host.name) == in_use)
      hosts.push_back(&host);
  std::ranges::stable_sort(hosts, std::greater(), price);
  return hosts;
}

ClusterState with_host_closed(ClusterState cluster, const std::string& name) {
  std::vector<ClusterHost> hosts = *cluster.hosts;
  ClusterHost& host = *std::ranges::find(hosts, name, &ClusterHost::name);
  host.figures->takes_guests = false;
  cluster.hosts = share(std::move(hosts));
  return cluster;
}

double total_cost(const ClusterState& cluster, const Plan& plan) {
  const PlanCost cost = cost_of(cluster, plan).value_or(PlanCost());
  return cost.per_hour_after * cost_horizon_hours + cost.egress;
}

// Closes the hosts that the plan's guests cannot reach without egress.
ClusterState with_egress_avoided(ClusterState cluster, const Plan& plan) {
  std::vector<ClusterHost> hosts = *cluster.hosts;
  std::set<EgressZone> sources;
  for (const ClusterHost& host : hosts)
    if (host.figures && std::ranges::contains(plan.moves, host.name, &PlannedMove::from))
      sources.insert(zone_of(*host.figures));
  for (ClusterHost& host : hosts)
    if (host.figures && !sources.contains(zone_of(*host.figures))) host.figures->takes_guests = false;
  cluster.hosts = share(std::move(hosts));
  return cluster;
}

// Closes idle rented hosts one by one while the guests still fit. Few guests suit the cheapest host, and many suit the
// cheapest memory, so both orders are tried, with and without egress.
Plan search_cheapest(const ClusterState& cluster, const std::function<Plan(const ClusterState&)>& planner,
                     std::size_t& tried) {
  Plan best = planner(cluster);
  const auto guests_fit = [&](const ClusterState& open) {
    if (++tried > candidate_plans_max) return false;
    Plan plan = planner(open);
    if (plan.stay.size() > best.stay.size()) return false;
    if (plan.stay.size() < best.stay.size() || total_cost(cluster, plan) < total_cost(cluster, best))
      best = std::move(plan);
    return true;
  };
  std::vector<ClusterState> starts{cluster};
  if (ClusterState near = with_egress_avoided(cluster, best); guests_fit(near)) starts.push_back(std::move(near));
  for (const auto price : {rent_of, rent_per_byte})
    for (ClusterState open : starts)
      for (const ClusterHost* host : rented_hosts(cluster, false, price))
        if (ClusterState fewer = with_host_closed(open, host->name); guests_fit(fewer)) open = std::move(fewer);
  // The planner takes the hosts that were closed here for hosts in maintenance.
  for (PlannedMove& move : best.moves) move.elsewhere.clear();
  return best;
}

std::string search_summary(std::size_t tried) {
  return std::string("minimises a day's rent plus egress") +
         (tried > candidate_plans_max ? "; the search reached its limit" : "");
}

}  // namespace

std::optional<PlanCost> cost_of(const ClusterState& cluster, const Plan& plan,
                                const std::map<std::size_t, Bytes>& sent) {
  const auto has_price = [](const ClusterHost& host) { return host.figures && host.figures->price != HostPrice(); };
  if (std::ranges::none_of(*cluster.hosts, has_price)) return {};
  const std::set<std::string> before = hosts_with_guests(cluster), after = hosts_with_guests(cluster, plan.moves);
  std::map<std::string_view, const HostFigures*> figures;
  PlanCost cost;
  for (const ClusterHost& host : *cluster.hosts) {
    if (host.figures) figures[host.name] = &*host.figures;
    if (before.contains(host.name)) cost.per_hour_before += rent_of(&host);
    if (after.contains(host.name)) cost.per_hour_after += rent_of(&host);
  }
  for (std::size_t i = 0; i < plan.moves.size(); ++i) {
    const HostFigures *from = figures[plan.moves[i].from], *to = figures[plan.moves[i].to];
    if (!from || !to || from->price.egress_per_gib == 0) continue;
    if (zone_of(*from) == zone_of(*to)) continue;
    const Bytes bytes = sent.contains(i) ? sent.at(i) : plan.moves[i].memory;
    cost.egress_size += bytes;
    cost.egress += from->price.egress_per_gib * static_cast<double>(bytes.value) / static_cast<double>(GiB(1).value);
    cost.memory_only = cost.memory_only || !sent.contains(i);
  }
  return cost;
}

Plan cheapest_plan(const ClusterState& cluster, const std::function<Plan(const ClusterState&)>& planner) {
  std::size_t tried = 0;
  Plan plan = search_cheapest(cluster, planner, tried);
  plan.summary = search_summary(tried);
  return plan;
}

Plan cheapest_release(const ClusterState& cluster, const DrainPlanner& planner) {
  Plan best = planner(cluster, {});
  std::size_t tried = 0;
  for (const ClusterHost* host : rented_hosts(cluster, true, rent_of)) {
    if (++tried > candidate_plans_max) break;
    std::vector<std::string> drained = best.idle_hosts;
    drained.push_back(host->name);
    Plan plan = search_cheapest(
        cluster, [&](const ClusterState& open) { return planner(open, drained); }, tried);
    // A host with a shut-off guest is not free to be returned either.
    if (!plan.stay.empty() || total_cost(cluster, plan) >= total_cost(cluster, best)) continue;
    best = std::move(plan);
    best.idle_hosts = std::move(drained);
  }
  best.kind = PlanKind::rebalance;
  best.consolidate = true;
  best.emptied.clear();
  best.silent.clear();
  best.summary = search_summary(tried);
  return best;
}

}  // namespace dwcp::node
