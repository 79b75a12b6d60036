// On how few hosts guests find room.
#pragma once

#include "bench/peers/placement/cluster.hpp"
#include "engine/itp/plan.hpp"

namespace dwcp::bench::placement {

std::size_t hosts_in_use(const Places& places);

// The planner's input. Hosts get the headroom that consolidation leaves free on top, so that all schedulers can fill
// the same capacity.
itp::Fleet fleet_of(const Cluster& cluster, const Places& places);
Places after(Places places, const itp::FleetPlan& plan);

}  // namespace dwcp::bench::placement
