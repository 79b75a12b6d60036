// What `dwcp rollout` asks of the agent. `order.wanted` is the request's body.
#pragma once

#include "cli/agent/plan_follow.hpp"

namespace dwcp::cli {

// Adds this machine's UTC offset to a window that has none. Throws Error(bad_value).
std::string local_window(const std::string& text);

ExitCode request_rollout(const PlanOrder& order);
ExitCode control_rollout(const PlanOrder& order);
ExitCode show_rollout(const PlanOrder& order, bool watch);

}  // namespace dwcp::cli
