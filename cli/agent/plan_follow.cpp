#include "cli/agent/plan_follow.hpp"

#include <unistd.h>

#include <iostream>
#include <set>

#include "agent/native/written_files.hpp"
#include "cli/agent/clock.hpp"
#include "cli/agent/plan_scenario.hpp"
#include "cli/agent/plan_view.hpp"
#include "cli/agent/staging.hpp"
#include "cli/agent_names.hpp"
#include "engine/base/printable.hpp"
#include "engine/platform/native/child_process.hpp"

namespace dwcp::cli {
namespace {

constexpr Duration look_interval = std::chrono::milliseconds(300);

// An agent that died is missed after some seconds; then another one plans anew.
constexpr Duration heir_patience = std::chrono::seconds(60), heir_interval = std::chrono::seconds(1);

// The plan as it is now; none: interrupted.
std::optional<Answer<node::Plan>> look(ApiClient& client, const std::string& id, const node::Plan& plan) {
  const std::string host = printable(plan.host);
  for (Duration waited{0};; waited += heir_interval) {
    Failure failure;
    try {
      return client.ask(v1::get_plan(id));
    } catch (const Error& error) {
      if (error.code() == make_error_code(Errc::cancelled)) return {};
      failure = Failure(error.code(), error.detail());
    }
    const std::string silent = "the agent of " + host + ", which runs the plan, does not answer";
    if (!plan.outlives || waited >= heir_patience)
      throw Error(Failure(failure.code, silent + " (" + failure.detail +
                                            "). Guests keep running; migrations in progress are resolved when the "
                                            "agent is back. Then repeat the command"));
    if (waited == Duration(0))
      std::cerr << "dwcp: " << silent << "; another agent will resume the plan shortly" << std::endl;
    if (!client.sleep(heir_interval)) return {};
  }
}

v1::ForecastOptions options_for(const node::PlannedMove& move) {
  v1::ForecastOptions options;
  options.order.to = move.to;
  return options;
}

// Of the planned guests, from what their hosts measured for the plan.
std::map<std::string, v1::Forecast> forecasts_of(ApiClient& client, const node::Plan& plan) {
  std::map<std::string, v1::Forecast> forecasts;
  for (const node::PlannedMove& move : plan.moves) {
    try {
      forecasts.insert_or_assign(move.uuid, client.ask(v1::get_forecast(move.uuid).where(options_for(move))));
    } catch (const Error& error) {
      if (error.code() == make_error_code(Errc::cancelled)) throw;
      // The scenario says that it is not known.
    }
  }
  return forecasts;
}

// One after the other: paths that share a line would each seem slower than they are.
void try_paths(ApiClient& client, const node::Plan& plan) {
  std::set<std::pair<std::string, std::string>> asked;
  for (const node::PlannedMove& move : plan.moves) {
    if (!asked.emplace(move.from, move.to).second) continue;
    if (client.ask(v1::get_forecast(move.uuid).where(options_for(move))).ends) continue;
    std::cerr << "dwcp: probing the path from " << printable(move.from) << " to " << printable(move.to) << std::endl;
    client.ask(v1::probe_forecast(move.uuid).where(options_for(move)));
  }
}

void keep_scenario(ApiClient& client, const PlanOrder& o, LiveCluster live) {
  live.state = client.ask(v1::get_state());
  live.rules = client.ask(v1::list_rules()).items;
  live.forecasts = forecasts_of(client, live.plan);
  write_file(o.keep, scenario_of(live), false);
  if (!o.json && !o.simulate) std::cout << "  dwcp run " << o.keep << " runs it in the simulator" << std::endl;
}

// By this very program, which knows where the simulator is, or says what is missing.
[[noreturn]] void run_scenario(const PlanOrder& o) {
  std::cout << std::flush;
  std::vector<std::string> arguments = {"dwcp", "run", o.keep};
  if (o.json) arguments.emplace_back("--json");
  platform::native::exec_program("/proc/self/exe", std::move(arguments));
}

}  // namespace

ExitCode follow_plan(ApiClient& client, Answer<node::Plan> plan, bool json, bool until_staged) {
  const std::string id = plan.id;
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  PlanNews news;
  StagingWait staging;
  const auto began = std::chrono::steady_clock::now();
  bool interrupted = false;
  while (!interrupted) {
    if (!json) std::cout << news.of(plan, style) << std::flush;
    if (plan.state != node::PlanState::running) break;
    if (until_staged && staging.is_over(plan, std::chrono::steady_clock::now() - began)) return tell_staged(plan, json);
    std::optional<Answer<node::Plan>> now;
    if (client.sleep(look_interval)) now = look(client, id, plan);
    interrupted = !now;
    if (now) plan = std::move(*now);
  }
  if (interrupted) {
    std::cerr << "dwcp: the plan continues; dwcp status --watch follows it, dwcp cancel VM cancels one migration"
              << std::endl;
    return ExitCode::aborted;
  }
  if (json)
    print_json(plan.json);
  else
    std::cout << render_end(plan) << std::flush;
  return all_went(plan) ? ExitCode::passed : ExitCode::failed;
}

void require_new_scenario_file(const PlanOrder& o) {
  if (!o.keep.empty() && std::filesystem::exists(o.keep))
    throw Error(Errc::already_exists, "'" + o.keep + "' already exists; choose another name");
}

void keep_and_simulate(ApiClient& client, const PlanOrder& o, LiveCluster live) {
  keep_scenario(client, o, std::move(live));
  if (o.simulate) run_scenario(o);
}

ExitCode carry_out(const PlanOrder& o, v1::PlanOrder wanted) {
  require_new_scenario_file(o);
  ApiClient client(o.socket);
  if (!o.within.empty()) wanted.within = parse_duration(o.within).value();
  if (!o.by.empty()) wanted.within = time_until(o.by, std::time(nullptr)).value();
  if (o.try_path) try_paths(client, client.ask(v1::create_plan().with(wanted)));
  auto plan = client.ask(v1::create_plan().with(wanted));
  if (!o.json) std::cout << render_plan(plan, reports::style_of(STDOUT_FILENO)) << std::flush;
  if (o.dry_run) {
    if (plan.moves.empty()) {
      if (!o.keep.empty()) std::cerr << "dwcp: no guest would move, so there is nothing to simulate" << std::endl;
    } else if (!o.keep.empty()) {
      keep_and_simulate(client, o, {.plan = plan, .within_s = to_seconds(wanted.within.value_or(Duration(0)))});
    }
    if (o.json) print_json(plan.json);
    return plan.keeps == node::Fits::no ? ExitCode::failed : ExitCode::passed;
  }
  plan = client.ask(v1::run_plan(plan.id));
  if (!o.detach) return follow_plan(client, std::move(plan), o.json, true);
  if (o.json) print_json(plan.json);
  if (!o.json && plan.staged)
    std::cout << "dwcp switchover --plan " << printable(plan.id) << " moves the guests" << std::endl;
  return ExitCode::passed;
}

}  // namespace dwcp::cli
