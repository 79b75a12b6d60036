// Keys of the agent's configuration file inside a scenario.
#pragma once

#include "config/binding.hpp"

namespace dwcp::scenarios {

struct AgentKeys {
  std::string json = "{}";
};

// Checks every `agent` mapping of a scenario against the agent's own table of keys.
std::vector<config::Problem> problems_of_agent_keys(const config::Document& scenario);

}  // namespace dwcp::scenarios

namespace dwcp::config {

DWCP_BINDING(scenarios::AgentKeys);

}  // namespace dwcp::config
