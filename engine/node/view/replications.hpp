// Replicated guests as operators see them: the policy, combined with the reports of source and replica.
#pragma once

#include "engine/node/state/cluster_replication.hpp"
#include "engine/node/state/merge.hpp"

namespace dwcp::replication {
struct DrillResult;
}

namespace dwcp::node {

class Node;

ClusterDrill drill_view(const replication::DrillResult& drill);

// This host's reports, by UUID. Only the guest with the UUID `detailed` has all its points and drills.
std::vector<ClusterReplication> local_replications(Node& node, std::string_view detailed = {});
// By UUID. A host without a live part counts as unreachable.
std::vector<ClusterReplication> merge_replications(const PolicyTable& policies, const std::vector<HostPart>& parts);
// By host. The registry also knows hosts that failed before this agent asked them.
std::map<std::string, std::string> host_sites(Node& node, const ClusterState& cluster);

}  // namespace dwcp::node
