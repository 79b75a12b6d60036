// The coordinator's state machine. Every step can be repeated from the record alone, by any agent.
#pragma once

#include "engine/node/rollout/context.hpp"

namespace dwcp::node {

// Runs the step that is due. Throws Error if it cannot be completed now. Precondition: the rollout is moving.
Task<void> run_rollout_step(StepContext& context);

}  // namespace dwcp::node
