// dwcp rebalance: rules are kept again, and full hosts give guests to emptier ones.
#include <memory>

#include "cli/commands/plan_options.hpp"

namespace dwcp::cli {

Run setup_rebalance(CLI::App& app) {
  auto order = std::make_shared<PlanCommand>();
  order->wanted.rebalance = true;
  app.add_flag("--consolidate", order->wanted.consolidate,
               "pack the guests onto as few hosts as possible instead of balancing");
  add_plan_options(app, *order);
  return [order] { return run_plan_command(*order); };
}

}  // namespace dwcp::cli
