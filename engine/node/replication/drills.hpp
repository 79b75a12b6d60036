// Boots a replica on throwaway overlays and checks it. New recovery points are spooled meanwhile.
#pragma once

#include "engine/node/replication/context.hpp"

namespace dwcp::node {

// Runs the drill that `hosted->drill` announces, and stores its result in the index.
Task<void> run_drill(ReplicationContext& context, HostedReplicaPtr hosted, DrillRequest request);
// Returns what was checked. Throws if the guest is not healthy.
Task<std::string> boot_and_check(ReplicationContext& context, replication::DrillGuest& guest,
                                 replication::Manifest point, DrillRequest request);

}  // namespace dwcp::node
