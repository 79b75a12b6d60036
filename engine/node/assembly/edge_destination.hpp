// Which guests may migrate to an edge host.
#pragma once

#include "engine/node/host/local_host.hpp"

namespace dwcp::node {

// Throws Error if the order's destination is an edge host that cannot take the guest.
void check_edge_destination(MigrationHost& node, const Order& order);

}  // namespace dwcp::node
