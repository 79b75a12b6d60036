// On how few hosts guests find room.
#pragma once

#include "bench/peers/placement/cluster.hpp"
#include "engine/itp/search.hpp"

namespace dwcp::bench::placement {

std::size_t hosts_in_use(const Places& places);

// Places that use few hosts, by engine/itp's search from places that are known.
Places fewest_hosts(const Cluster& cluster, Places places, std::size_t least, Random random, const itp::Passed& passed);

}  // namespace dwcp::bench::placement
