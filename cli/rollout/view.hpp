// The API's Rollout object as text.
#pragma once

#include "cli/agent/foreign_json.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {

// The stages and expected migrations of a new rollout.
std::string render_rollout_plan(const OrderedJson& rollout);
// One line for each host that differs from `before`.
std::string render_rollout_hosts(const OrderedJson& rollout, const OrderedJson& before = {});
// The state, its reason, and what the operator can do next.
std::string render_rollout_state(const OrderedJson& rollout, const reports::Style& style);

}  // namespace dwcp::cli
