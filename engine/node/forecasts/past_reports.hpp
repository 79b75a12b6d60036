// What a finished migration's report tells of its guest's memory, also if another host wrote it.
#pragma once

#include "engine/node/forecasts/past_moves.hpp"
#include "engine/node/state/cluster_state.hpp"

namespace dwcp::node {

// Nothing if it encoded no memory, or has no valid report.
std::optional<PastMove> past_move_in(const ClusterMigration& migration);

}  // namespace dwcp::node
