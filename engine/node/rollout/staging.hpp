// Stages the guests of the next batch while the current one is patched. Only the cluster's state remembers them.
#pragma once

#include "engine/node/rollout/context.hpp"

namespace dwcp::node {

// The options for the rollout's ordinary migrations, as PlanOptions::migration.
std::string unstaged_options(const RolloutSpec& spec);
// `view` as it will be once the migrations that the rollout has staged are complete.
RolloutView after_switchovers(RolloutView view, const Rollout& rollout);

// Does nothing unless the rollout has the option `stage`. A guest that cannot be staged migrates when it is drained.
Task<void> stage_next_batch(StepContext& context);
// Switches over those that leave the batch, and cancels all others.
Task<void> release_staged(StepContext& context);

}  // namespace dwcp::node
