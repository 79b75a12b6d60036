// Trial migrations. The first hosts of a stage are timed: the same guest makes the same round trip before and after the
// hook, so that differences between hosts and between guests cancel out. Other hosts get a guest that must move anyway.
#pragma once

#include "engine/node/rollout/context.hpp"

namespace dwcp::node {

// `member` is an index into the batch. Both open the host for the trial only, and throw Error if a migration fails for
// a reason that cannot be attributed to the release.

// Does nothing unless the host is to be timed and has no baseline yet.
Task<void> measure_baseline(StepContext& context, std::size_t member);
// Stores the result, or rejects the release.
Task<void> run_trial(StepContext& context, std::size_t member);

}  // namespace dwcp::node
