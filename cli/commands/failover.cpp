// dwcp failover: starts guests from their replicas.
#include "cli/actions.hpp"
#include "cli/commands/recovery_options.hpp"

namespace dwcp::cli {

Run setup_failover(CLI::App& app) {
  const auto options = add_recovery_options(app);
  app.add_flag("--confirm-lost", options->confirm_lost,
               "confirm that the guests' hosts are powered off; if one is not, its guests run twice");
  app.add_flag("--accept-damage", options->accept_damage, "start the guest even if its replica is damaged");
  app.add_flag("--no-undo", options->no_undo, "do not keep the other recovery points; saves a copy of the images");
  app.add_flag("--power-off", options->power_off, "undo a failover: power the running guest off, and use --point");
  add_action(app, "commit",
             app.add_flag("--commit", options->commit, "delete the recovery points that an earlier failover has kept"));
  app.add_option("--timeout", options->timeout, "how long to wait for the guests to start")->capture_default_str();
  app.footer(
      "Writes after the recovery point are lost. If the guest's host is up, use dwcp migrate instead.\n"
      "To replace a wrong point, fail over again with --point and --power-off.");
  return [options] { return run_failover(*options); };
}

}  // namespace dwcp::cli
