// Chooses the host for a guest's replica. Pure.
#pragma once

#include "engine/node/state/cluster_state.hpp"
#include "engine/node/state/guest_rules.hpp"
#include "engine/node/state/policy.hpp"

namespace dwcp::node {

// The host of `site` with the most memory left if all its replicas started, among those where the rules would hold
// after the loss of the guest's site. `others` are the other guests' policies. Throws Error: not_found, refused.
std::string place_replica(const ClusterState& cluster, const GuestRules& rules, const PolicyTable::Policies& others,
                          const ClusterGuest& guest, const std::string& site);

}  // namespace dwcp::node
