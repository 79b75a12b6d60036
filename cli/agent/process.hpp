// The life of an agent's process.
#pragma once

#include "agent/settings.hpp"
#include "cli/agent/control_server.hpp"
#include "cli/agent_names.hpp"
#include "cli/exit_codes.hpp"

namespace dwcp::cli {

// Serves until SIGTERM or SIGINT (status 0), or until it fails. What runs then is rolled back first, unless it
// is decided; a second signal leaves at once, and the journal decides at the next start. Never returns.
// SIGHUP reloads `config`.
[[noreturn]] void run_agent(const Settings& settings, const std::filesystem::path& config = {});

}  // namespace dwcp::cli
