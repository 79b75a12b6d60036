// The cluster as engine/itp plans with it: hosts with the reason why they take nobody, guests that are under way or
// promised a place, and rules with the guests that they mean. Pure.
#pragma once

#include <map>

#include "engine/itp/fleet.hpp"
#include "engine/node/state/cluster_state.hpp"
#include "engine/node/state/guest_rules.hpp"

namespace dwcp::node {

// The fleet's rows and the cluster's lists have the same order; guests that are shut off have no row.
struct FleetView {
  itp::Fleet fleet;
  std::vector<const ClusterGuest*> guests;  // of the cluster's list, by row

  itp::Index host(const std::string& name) const;                // Precondition: there is one
  std::optional<itp::Index> row(const std::string& uuid) const;  // of a guest
};

// `without`: hosts that did not take a guest.
FleetView fleet_view(const ClusterState& cluster, const GuestRules& rules,
                     const std::vector<std::string>& without = {});

// Why a guest cannot be moved; empty: it can.
std::string why_it_stays(const ClusterGuest& guest);

// What breaks each rule now; empty: it holds.
std::vector<std::string> broken_rules(const ClusterState& cluster, const GuestRules& rules);

}  // namespace dwcp::node
