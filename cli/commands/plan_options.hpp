// Options that all commands have which move several guests.
#pragma once

#include "cli/agent/plan_follow.hpp"
#include "cli/agent/staging.hpp"
#include "cli/command.hpp"
#include "cli/commands/migration_options.hpp"

namespace dwcp::cli {

struct PlanCommand : PlanOrder {
  MigrationOptions migration;
  v1::PlanOrder wanted;
};

inline ExitCode run_plan_command(PlanCommand o) {
  check_migration_options(o.migration);
  if (const auto options = migration_options_of(o.migration); fields::encode(options) != "{}")
    o.wanted.migration = options;
  try {
    return carry_out(o, o.wanted);
  } catch (const Error& error) {
    if (!fall_back_to_delay(error, o.migration.at)) throw;
  }
  o.wanted.migration = migration_options_of(o.migration);
  return carry_out(o, o.wanted);
}

inline void add_plan_options(CLI::App& app, PlanCommand& order) {
  app.add_option("--to", order.wanted.to, "an allowed destination host; repeatable; all by default")
      ->allow_extra_args(false);
  app.add_option("--first", order.wanted.first, "a guest that gets capacity and starts before the others; repeatable")
      ->allow_extra_args(false);
  app.add_option("--at-once", order.wanted.at_once, "maximum number of concurrent migrations")
      ->check(CLI::Range(1, 10000));
  app.add_option("--at-once-per-host", order.wanted.at_once_per_host,
                 "maximum number of concurrent migrations per source host")
      ->check(CLI::Range(1, 10000));
  app.add_flag("--minimize-cost", order.wanted.minimize_cost, "minimise the rent of the hosts in use, plus egress");
  add_migration_options(app, order.migration);
  const auto dry_run =
      app.add_flag("--dry-run", order.dry_run, "show the plan and its forecast duration; do not migrate");
  const auto keep =
      app.add_option("--save,--keep", order.keep, "save the cluster and the plan to a new scenario file for 'dwcp run'")
          ->needs(dry_run);
  app.add_flag("--simulate", order.simulate,
               "run the saved scenario and show its report; --json then prints its result instead of the plan")
      ->needs(keep);
  app.add_flag("--try-path", order.try_path,
               "measure the throughput of each unknown path in the plan for a few seconds")
      ->needs(dry_run);
  const auto within = app.add_option("--within", order.within,
                                     "deadline for all migrations, such as 10min; reserves bandwidth on shared links "
                                     "and reports whether it can be met");
  app.add_option("--by", order.by, "deadline as a time of day, such as 22:30")->excludes(within);
  app.add_flag("--detach", order.detach, "return once the plan has started");
  app.add_flag("--json", order.json, "print the plan as JSON");
  app.add_option("--socket", order.socket, "control socket of this host's agent")->capture_default_str();
}

}  // namespace dwcp::cli
