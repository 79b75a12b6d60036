// The groups of hosts among which a scenario's VMs may move, as the planner sees them.
#pragma once

#include "engine/itp/fleet.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::capacity {

struct Pool {
  std::string name;
  itp::Fleet fleet;         // its own hosts come first; the others have no pool, and accept VMs from all
  std::size_t members = 0;  // the number of its own
};

// By the hosts' `pool`, or if none has one, `by_site`. Hosts in `without` are left out, and have no VMs.
std::vector<Pool> pools_of(const scenarios::Scenario& scenario, bool by_site, const std::set<std::string>& without);

}  // namespace dwcp::capacity
