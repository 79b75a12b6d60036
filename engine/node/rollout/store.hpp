// The rollout record in the registry. All functions need a registry.
#pragma once

#include "engine/node/assembly/node.hpp"
#include "engine/node/rollout/record.hpp"

namespace dwcp::node {

// Rises with every write; 0 if there has been no rollout.
Version rollout_revision(Node& node);
// As this host knows it. Throws Error as decode_rollout().
Rollout stored_rollout(Node& node);

// Applies `edit` to the newest record by compare-and-set, again after each conflict. `edit` throws to write nothing.
using RolloutEdit = std::function<void(Rollout&)>;
Task<Rollout> update_rollout(Node& node, RolloutEdit edit);

}  // namespace dwcp::node
