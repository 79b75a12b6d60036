// How this host names itself in the archives that it writes. The registry holds the cluster's random ID in the setting
// "archive-cluster-id". A cluster backup omits it, so a cluster that is built from one is another writer.
#pragma once

#include "engine/archive/format.hpp"
#include "engine/node/replication/context.hpp"

namespace dwcp::node {

// Creates the cluster's ID at its first use.
Task<void> ensure_cluster_id(ReplicationContext& context);
// After that. Throws Error(ownership_conflict) unless this host owns the guest.
archive::WriterId writer_id(const ReplicationContext& context, const std::string& guest);

}  // namespace dwcp::node
