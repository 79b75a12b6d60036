// What migrations, rollouts and failovers need from the host: its hook programs and time zones.
#pragma once

#include "agent/edge_role.hpp"

namespace dwcp::agent {

// `system` outlives `node`.
void configure_hooks(const AgentFile& file, node::NodeConfig& node, System& system, const ReportProblem& problem);

}  // namespace dwcp::agent
