// Changes that may make a scenario's migrations faster.
#pragma once

#include "reports/result.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::advice {

// In the order of their effort: settings, then preparation, then hardware.
enum class Lever : std::uint8_t { concurrency, downtime, post_copy, staging, replicas, cpu, ports, uplinks, links };
std::string_view name_of(Lever lever);

struct Change {
  std::vector<Lever> levers;  // ascending
  std::string title;
  std::vector<std::string> overrides;  // as for --set
  std::string caveat = {};
  unsigned step = 1;         // a higher one goes further
  bool upper_bound = false;  // the overrides stand for something that cannot be simulated in full
  Duration lead{0};          // of staging: from the start of the copy to the order to switch over
};

constexpr unsigned steps_max = 3;

// None if the lever does not apply to this scenario, or cannot go that far. Precondition: it is from load_sweep().
std::optional<Change> propose(Lever lever, unsigned step, const scenarios::Scenario& scenario,
                              const reports::Result& base);
// Precondition: not empty, and in the order of their levers.
Change combine(const std::vector<Change>& changes);

}  // namespace dwcp::advice
