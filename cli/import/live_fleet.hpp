// The hosts, guests and paths of a running cluster.
#pragma once

#include "scenarios/import/fleet.hpp"

namespace dwcp::cli {

// Asks the agent at `socket`. With `measure` it also probes paths and samples each guest. Throws Error.
importer::Fleet read_live_fleet(const std::string& socket, bool measure, const importer::Options& options);

}  // namespace dwcp::cli
