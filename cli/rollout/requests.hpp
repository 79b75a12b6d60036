// What `dwcp rollout` asks of the agent.
#pragma once

#include "cli/agent/plan_follow.hpp"

namespace dwcp::cli {

// Adds this machine's UTC offset to a window that has none. Throws Error(bad_value).
std::string local_window(const std::string& text);

ExitCode request_rollout(const PlanOrder& order, const v1::RolloutRequest& request);
ExitCode control_rollout(const PlanOrder& order, const v1::RolloutAction& action);
ExitCode show_rollout(const PlanOrder& order, bool watch);

}  // namespace dwcp::cli
