// dwcp cluster status
#pragma once

#include <string>

#include "cli/exit_codes.hpp"

namespace dwcp::cli {

// Fails if a core host does not answer, or if a health check finds an error.
ExitCode show_cluster_status(const std::string& socket, bool as_json);

}  // namespace dwcp::cli
