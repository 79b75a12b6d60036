// dwcp advise: simulates the plausible changes to a scenario, and ranks them.
#pragma once

#include <functional>

#include "scenarios/advise/changes.hpp"

namespace dwcp::advice {

struct Trial {
  Change change;
  reports::Alternative outcome;  // its `problem` also says why a change could not be simulated
  double gain = 0;               // the share of the time that it saves
  bool usable = false;           // it moved at least the VMs that the scenario itself did
};

struct Advice {
  reports::Result base;
  std::vector<Trial> trials;  // the usable ones first, by gain
  std::optional<Duration> deadline;
  bool meets_deadline = false;  // without a change
  // The least effort that meets the deadline; and, if that is staging, the least that needs no advance notice.
  std::optional<Trial> smallest, smallest_unstaged;
};

// One result for each scenario. Scenario::overrides tells them apart.
using Simulate = std::function<std::vector<reports::Result>(const std::vector<scenarios::Scenario>&)>;

// Precondition: the scenario is from load_sweep(). Throws Error(bad_value) if no migration of it completes.
Advice advise(const scenarios::Scenario& scenario, std::optional<Duration> deadline, const Simulate& simulate);

}  // namespace dwcp::advice
