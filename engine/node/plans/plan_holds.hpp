// Puts the hosts that a plan drains into maintenance mode.
#pragma once

#include "engine/node/view/cluster.hpp"

namespace dwcp::node {

// Returns those of `plan->emptied` that did not answer. The registry keeps the hold for them, and for `plan->silent`.
// Throws Error, and holds none, if a host refuses or if none answers.
Task<std::vector<std::string>> close_hosts(Cluster& cluster, std::shared_ptr<const Plan> plan);

// The guests of `silent` hosts stay, and the plan names these hosts. Pure.
void leave_out(Plan& plan, const std::vector<std::string>& silent);

}  // namespace dwcp::node
