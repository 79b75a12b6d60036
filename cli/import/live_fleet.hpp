// The hosts, guests and paths of a running cluster.
#pragma once

#include "scenarios/import/fleet.hpp"

namespace dwcp::cli {

struct LiveMeasurements {
  bool guests = true;  // reads a sample of each guest's memory, and observes its writes for a second
  bool paths = false;  // sends probe traffic
};

// Asks the agent at `socket`. Throws Error.
importer::Fleet read_live_fleet(const std::string& socket, LiveMeasurements measure, const importer::Options& options);

}  // namespace dwcp::cli
