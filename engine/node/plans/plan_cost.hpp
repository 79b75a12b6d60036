// What a plan costs, and the search for a cheap one. Pure.
#pragma once

#include <functional>
#include <map>

#include "engine/node/state/cluster_state.hpp"

namespace dwcp::node {

// None if no host has a price. `sent` has the forecast bytes by move; other moves count with the guest's memory.
std::optional<PlanCost> cost_of(const ClusterState& cluster, const Plan& plan,
                                const std::map<std::size_t, Bytes>& sent = {});

// Both minimise a day's rent plus egress, and never leave a guest behind to save money. The planners get the cluster
// with some hosts closed, so capacity and rules hold as in any plan.
Plan cheapest_plan(const ClusterState& cluster, const std::function<Plan(const ClusterState&)>& planner);
// Drains the rented hosts whose guests are cheaper elsewhere, and lists them in `idle_hosts`.
using DrainPlanner = std::function<Plan(const ClusterState&, const std::vector<std::string>& hosts)>;
Plan cheapest_release(const ClusterState& cluster, const DrainPlanner& planner);

}  // namespace dwcp::node
