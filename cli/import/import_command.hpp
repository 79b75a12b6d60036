// dwcp scenario import
#pragma once

#include "cli/command.hpp"

namespace dwcp::cli {

Run setup_scenario_import(CLI::App& app);

}  // namespace dwcp::cli
