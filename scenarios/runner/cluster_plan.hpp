// A scenario's hosts, link rates, guests and rules at the start of a run, in the terms of engine/itp.
#pragma once

#include "engine/itp/fleet.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

// Hosts and guests are sorted by name.
itp::Fleet fleet_of(const Scenario& scenario);

}  // namespace dwcp::scenarios
