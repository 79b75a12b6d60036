// Who goes where, before anything moves: made by engine/itp of what is known of the cluster. Pure.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "engine/node/state/cluster_state.hpp"
#include "engine/node/state/guest_rules.hpp"

namespace dwcp::node {

using PlanPtr = std::shared_ptr<const Plan>;

// The moves and who stays, of all guests of `host`.
Plan plan_evacuation(const ClusterState& cluster, const std::string& host, const GuestRules& rules = {});
// The same of all hosts of a rack or a site. A rack is "rack", or "site/rack" where several sites have one of that
// name. Throw Error: not_found, bad_value.
Plan plan_rack_evacuation(const ClusterState& cluster, const std::string& rack, const GuestRules& rules);
Plan plan_site_evacuation(const ClusterState& cluster, const std::string& site, const GuestRules& rules);
// The same of one guest, by its name or UUID. Throws Error as find_guest().
Plan plan_placement(const ClusterState& cluster, const std::string& guest, const GuestRules& rules = {});
Plan plan_rebalancing(const ClusterState& cluster, const GuestRules& rules);

// Whichever of these is meant.
Plan plan_for(const ClusterState& cluster, const PlanWish& wish, const GuestRules& rules);
// Guests that stay because they are under way already become moves of the plan that run.
void adopt_moving(Plan& plan, const ClusterState& cluster);

// Where a guest of a running plan goes now that its time has come: its host, if that still takes it, or else the best
// one. `tried` did not. Empty `to`: nowhere, and `why` says why.
struct NextHost {
  std::string to, why;
};
NextHost next_host(const ClusterState& cluster, const GuestRules& rules, const PlannedMove& move,
                   const std::vector<std::string>& tried);

}  // namespace dwcp::node
