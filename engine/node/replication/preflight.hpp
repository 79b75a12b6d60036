// What a failover checks before it changes anything. A drill checks the same. Callers hold the replica's mutex.
#pragma once

#include "engine/node/replication/context.hpp"

namespace dwcp::node {

// The point's manifest, with the name that the guest has now.
Task<replication::Manifest> manifest_to_start(ReplicationContext& context, HostedReplicaPtr hosted,
                                              replication::StoredPoint point);
// Throws Error(refused) if this host could not start the point, for example without its bridge.
Task<void> require_startable(ReplicationContext& context, HostedReplicaPtr hosted, replication::StoredPoint point);

// Opens the images and applies pending points, without dropping `wanted`.
Task<void> settle_images(HostedReplicaPtr hosted, replication::Mark wanted);
// Compares the images with their digests for up to `time_limit`. The scrub goes on from there.
Task<void> check_images(ReplicationContext& context, HostedReplicaPtr hosted, Duration time_limit);
// Throws Error(refused) with the remedies.
Task<void> require_undamaged(HostedReplicaPtr hosted, replication::Mark point);

}  // namespace dwcp::node
