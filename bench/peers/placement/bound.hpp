// On how few hosts guests could find room at best.
#pragma once

#include "bench/peers/placement/cluster.hpp"

namespace dwcp::bench::placement {

// No places use fewer: guests are divided at will (a linear programme, solved by GLPK).
double hosts_at_least(const Cluster& cluster);

}  // namespace dwcp::bench::placement
