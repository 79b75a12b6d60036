// Whether replicated guests would survive the loss of their site.
#pragma once

#include "engine/node/state/finding.hpp"
#include "engine/node/view/replications.hpp"

namespace dwcp::node {

Findings check_replication(Node& node, const ClusterState& cluster);

}  // namespace dwcp::node
