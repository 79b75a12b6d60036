// All worlds that there are.
#include <iostream>
#include <set>

#include "scenarios/runner/alternatives.hpp"
#include "scenarios/runner/live.hpp"
#include "scenarios/runner/runner.hpp"
#include "scenarios/runner/simulated.hpp"

namespace dwcp::scenarios {

RunOutcome run_scenarios(const RunOptions& options) {
  std::set<std::string> printed;
  const auto print_once = [&printed](const std::string& line) {
    if (printed.insert(line).second) std::cerr << "dwcp: " << line << '\n';
  };
  const auto check = [&print_once](const Scenario& scenario) {
    if (scenario.world == WorldKind::live) check_live(scenario);
    for (const std::string& warning : scenario.warnings) print_once("warning: " + warning);
    if (scenario.fidelity_by_size)
      print_once("using fidelity: fleet for a large scenario; --set fidelity=flow simulates every byte");
  };
  return run_scenarios(options, {.check = check, .run = [](const Job& job, const OnProgress& on_progress) {
                                   if (job.scenario.world == WorldKind::live) return run_live(job, on_progress);
                                   return has_alternatives(job) ? run_with_alternatives(job, on_progress)
                                                                : run_simulated(job, on_progress);
                                 }});
}

}  // namespace dwcp::scenarios
