// Options that all commands have which move several guests.
#pragma once

#include "cli/agent/plan_follow.hpp"
#include "cli/command.hpp"

namespace dwcp::cli {

inline void add_plan_options(CLI::App& app, PlanOrder& order) {
  const auto dry_run =
      app.add_flag("--dry-run", order.dry_run, "say who would go where, who stays, and when it is over; move nobody");
  const auto keep = app.add_option("--keep", order.keep,
                                   "a new file for the cluster and the plan as a scenario, which 'dwcp run' takes")
                        ->needs(dry_run);
  app.add_flag("--simulate", order.simulate,
               "run that scenario at once, and show its report; with --json its result instead of the plan")
      ->needs(keep);
  app.add_flag("--try-path", order.try_path,
               "send data for some seconds over each path of the plan that is not known, to see what it carries")
      ->needs(dry_run);
  const auto within = app.add_option("--within", order.within,
                                     "such as 10min: all are to have arrived by then, and get what they need for that "
                                     "of lines that several share; says whether they will");
  app.add_option("--by", order.by, "the same as a time of day, such as 22:30")->excludes(within);
  app.add_flag("--detach", order.detach, "end when it has begun");
  app.add_flag("--json", order.json, "print the plan as one object, and nothing else");
  app.add_option("--socket", order.socket, "of this host's agent")->capture_default_str();
}

}  // namespace dwcp::cli
