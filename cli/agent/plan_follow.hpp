// What commands that move several guests have in common: they ask for a plan, show it, have it carried out, and follow
// it to the end.
#pragma once

#include "cli/agent/api_client.hpp"
#include "cli/agent/plan_scenario.hpp"
#include "cli/exit_codes.hpp"

namespace dwcp::cli {

struct PlanOrder {
  std::string socket = default_control_socket;
  bool dry_run = false, detach = false, json = false;
  std::string within = {}, by = {};  // as people type them; empty: it takes as long as it takes
  std::string keep = {};             // of a dry run: a file for the cluster and the plan as a scenario; empty: none
  bool simulate = false;             // and it is run
  bool try_path = false;             // those of the plan that nobody knows, before it is made
};

// Passed when all that were to go have arrived; of a dry run, when it is not known that they would be late.
ExitCode carry_out(const PlanOrder& order, v1::PlanOrder wanted);
// Prints the news of a running plan until it has ended, or with `until_staged` until it awaits its switchover.
ExitCode follow_plan(ApiClient& client, Answer<node::Plan> plan, bool json, bool until_staged);

// Throws Error(already_exists) if `order.keep` names an existing file.
void require_new_scenario_file(const PlanOrder& order);
// Completes `live`, which has the plan, and saves its scenario.
// With `order.simulate`, `dwcp run` then replaces this process.
void keep_and_simulate(ApiClient& client, const PlanOrder& order, LiveCluster live);

}  // namespace dwcp::cli
