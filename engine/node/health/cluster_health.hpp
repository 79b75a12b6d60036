// The checks that any host can make on the whole cluster.
#pragma once

#include "engine/node/assembly/node.hpp"
#include "engine/node/state/cluster_state.hpp"
#include "engine/node/state/finding.hpp"

namespace dwcp::node {

// Unreachable hosts, guests that ran twice, and protected guests that are down or could not fail over.
Findings check_cluster(Node& node, const ClusterState& cluster);
// Whether quorum and capacity would survive the loss of any one host. It makes a plan for each host.
Findings check_redundancy(Node& node, const ClusterState& cluster);

}  // namespace dwcp::node
