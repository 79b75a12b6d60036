// What control_reply.hpp wrote of a migration's progress and end, read again: also what other hosts wrote.
#pragma once

#include "engine/node/state/cluster_state.hpp"

namespace dwcp::node {

// Of one that is under way.
struct MoveLeft {
  std::optional<Duration> time = {};  // at its present pace; none: it has none
  Duration silent_for{0};             // since its destination was reached last
  Bytes sent{0};                      // on the wire
};
MoveLeft left_of(const ClusterMigration& migration);
// The name of its migration::StagingState; empty unless it runs and awaits its switchover.
std::string staging_of(const ClusterMigration& migration);

}  // namespace dwcp::node
