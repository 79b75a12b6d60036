// The API's Rollout object as text.
#pragma once

#include "engine/api/messages/rollouts.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {

// The stages and expected migrations of a new rollout.
std::string render_rollout_plan(const api::v1::Rollout& rollout);
// One line for each host that differs from `before`.
std::string render_rollout_hosts(const api::v1::Rollout& rollout, const api::v1::Rollout& before = {});
// The state, its reason, and what the operator can do next.
std::string render_rollout_state(const api::v1::Rollout& rollout, const reports::Style& style);

}  // namespace dwcp::cli
