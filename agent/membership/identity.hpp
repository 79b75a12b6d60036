// Detects a renamed or cloned host. The state file "identity" holds three texts: the host's name, its machine's id and
// its first address.
#pragma once

#include "agent/settings.hpp"

namespace dwcp::agent {

// Before the agent listens. Throws Error(bad_configuration) if the state directory belongs to another host.
Task<void> check_identity(platform::Platform& platform, const node::NodeConfig& config, std::filesystem::path state,
                          std::string machine);

}  // namespace dwcp::agent
