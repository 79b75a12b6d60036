// All worlds that there are.
#include <iostream>
#include <set>

#include "scenarios/runner/live.hpp"
#include "scenarios/runner/runner.hpp"
#include "scenarios/runner/simulated.hpp"

namespace dwcp::scenarios {

RunOutcome run_scenarios(const RunOptions& options) {
  std::set<std::string> warned;
  return run_scenarios(options, {.check =
                                     [&warned](const Scenario& scenario) {
                                       if (scenario.world == WorldKind::live) check_live(scenario);
                                       for (const std::string& warning : scenario.warnings)
                                         if (warned.insert(warning).second)
                                           std::cerr << "dwcp: warning: " << warning << '\n';
                                     },
                                 .run =
                                     [](const Job& job, const OnProgress& on_progress) {
                                       return job.scenario.world == WorldKind::sim ? run_simulated(job, on_progress)
                                                                                   : run_live(job, on_progress);
                                     }});
}

}  // namespace dwcp::scenarios
