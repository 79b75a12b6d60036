// dwcp slo: availability, error budgets and incidents.
#include "cli/commands/period_options.hpp"

namespace dwcp::cli {

Run setup_slo(CLI::App& app) {
  auto options = std::make_shared<SloOptions>();
  app.add_option("vm", options->vm, "a guest's name or UUID, or a pattern such as 'web-*' (default: all)");
  app.add_option("--objective", options->objective,
                 "availability objective, such as 99.95% (default: history.objective)");
  app.add_flag("--timeline", options->timeline,
               "show the steps of every incident, and every period of the named guests");
  app.add_flag("--check", options->check,
               "exit with 1 if a guest misses the objective, has an alert, or was not observed");
  add_period_options(app, *options);
  return [options] { return run_slo(*options); };
}

}  // namespace dwcp::cli
