// Applies a request's PlanOptions. Pure.
#pragma once

#include "engine/node/state/cluster_state.hpp"

namespace dwcp::node {

// Throws Error(not_found) for a host or guest in `options` that the cluster does not have.
void check_names(const ClusterState& cluster, const PlanOptions& options);

// The same cluster, in which only the `allowed` hosts accept guests. An empty list allows all.
ClusterState with_destinations(ClusterState cluster, const std::vector<std::string>& allowed);
// Where a move of `plan` may be redirected. A consolidation keeps to its destinations, so that idle hosts stay idle.
std::vector<std::string> fallback_hosts(const Plan& plan, const PlanOptions& options);
// For a move of an explicit plan: only its destination is allowed, and later waves reserve nothing.
ClusterState for_given_move(ClusterState cluster, const std::string& plan_id, const PlannedMove& move);

// The plan for PlanWish::What::moves. Capacity and rules are checked when each move starts.
Plan plan_given_moves(const ClusterState& cluster, const PlanWish& wish);

// The request that carries out `move`.
Order order_for(const PlannedMove& move, const PlanOptions& options);

// The same request as an ordinary migration.
Order without_staging(Order order);

// With the option `offline`, the shut-off guests of `hosts` are planned like paused ones that need no memory.
ClusterState with_offline_guests(ClusterState cluster, const PlanOptions& options,
                                 const std::vector<std::string>& hosts);

}  // namespace dwcp::node
