#include "cli/agent/plan_follow.hpp"

#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <iostream>
#include <set>

#include "agent/native/written_files.hpp"
#include "cli/agent/clock.hpp"
#include "cli/agent/plan_scenario.hpp"
#include "cli/agent/plan_view.hpp"
#include "cli/agent/staging.hpp"
#include "cli/agent_names.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

constexpr Duration look_interval = std::chrono::milliseconds(300);

void print_plan(const OrderedJson& plan) {
  std::cout << plan.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) << std::endl;
}

// An agent that died is missed after some seconds; then another one plans anew.
constexpr Duration heir_patience = std::chrono::seconds(60), heir_interval = std::chrono::seconds(1);

// The plan as it is now; none: interrupted.
std::optional<OrderedJson> look(ApiClient& client, const std::string& at, const OrderedJson& plan) {
  const std::string host = printable(plan.value("host", std::string()));
  for (Duration waited{0};; waited += heir_interval) {
    Failure failure;
    try {
      return client.ask("GET", at);
    } catch (const Error& error) {
      if (error.code() == make_error_code(Errc::cancelled)) return {};
      failure = Failure(error.code(), error.detail());
    }
    const std::string silent = "the agent of " + host + ", which runs the plan, does not answer";
    if (!plan.value("outlives", false) || waited >= heir_patience)
      throw Error(Failure(failure.code, silent + " (" + failure.detail +
                                            "). Guests keep running; migrations in progress are resolved when the "
                                            "agent is back. Then repeat the command"));
    if (waited == Duration(0))
      std::cerr << "dwcp: " << silent << "; another agent will resume the plan shortly" << std::endl;
    if (!client.sleep(heir_interval)) return {};
  }
}

std::string forecast_of(const OrderedJson& move) {
  return "/v1/guests/" + segment(move.value("uuid", std::string())) +
         "/forecast?to=" + segment(move.value("to", std::string()));
}

// Of the planned guests, from what their hosts measured for the plan.
std::map<std::string, OrderedJson> forecasts_of(ApiClient& client, const OrderedJson& plan) {
  std::map<std::string, OrderedJson> forecasts;
  for (const OrderedJson& move : plan.at("moves")) {
    try {
      OrderedJson said = client.ask("GET", forecast_of(move));
      forecasts[move.value("uuid", std::string())] = std::move(said);
    } catch (const Error& error) {
      if (error.code() == make_error_code(Errc::cancelled)) throw;
      // The scenario says that it is not known.
    }
  }
  return forecasts;
}

// One after the other: paths that share a line would each seem slower than they are.
void try_paths(ApiClient& client, const OrderedJson& plan) {
  std::set<std::pair<std::string, std::string>> asked;
  for (const OrderedJson& move : plan.at("moves")) {
    const std::string from = move.value("from", std::string()), to = move.value("to", std::string());
    if (!asked.emplace(from, to).second) continue;
    if (!client.ask("GET", forecast_of(move)).value("ends", OrderedJson()).is_null()) continue;
    std::cerr << "dwcp: probing the path from " << printable(from) << " to " << printable(to) << std::endl;
    client.ask("POST", forecast_of(move));
  }
}

void keep_scenario(ApiClient& client, const PlanOrder& o, const OrderedJson& plan, double within_s) {
  LiveCluster live;
  live.state = client.ask("GET", "/v1/state");
  live.rules = client.ask("GET", "/v1/rules").value("rules", OrderedJson::array());
  live.plan = plan;
  live.forecasts = forecasts_of(client, plan);
  live.within_s = within_s;
  write_file(o.keep, scenario_of(live), false);
  if (!o.json && !o.simulate) std::cout << "  dwcp run " << o.keep << " runs it in the simulator" << std::endl;
}

// By this very program, which knows where the simulator is, or says what is missing.
[[noreturn]] void run_scenario(const PlanOrder& o) {
  std::cout << std::flush;
  std::vector<const char*> arguments = {"dwcp", "run", o.keep.c_str()};
  if (o.json) arguments.push_back("--json");
  arguments.push_back(nullptr);
  // The client holds Ctrl-C back, and a mask outlives exec.
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  ::execv("/proc/self/exe", const_cast<char* const*>(arguments.data()));
  throw Error(Errc::internal, std::string("cannot start 'dwcp run': ") + std::strerror(errno));
}

}  // namespace

ExitCode follow_plan(ApiClient& client, OrderedJson plan, bool json, bool until_staged) {
  const std::string at = "/v1/plans/" + segment(plan.value("id", std::string()));
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  PlanNews news;
  bool interrupted = false;
  while (!interrupted) {
    if (!json) std::cout << news.of(plan, style) << std::flush;
    if (plan.value("state", std::string()) != "running") break;
    if (until_staged && is_fully_staged(plan)) return tell_staged(plan, json);
    std::optional<OrderedJson> now;
    if (client.sleep(look_interval)) now = look(client, at, plan);
    interrupted = !now;
    if (now) plan = std::move(*now);
  }
  if (interrupted) {
    std::cerr << "dwcp: the plan continues; dwcp status --watch follows it, dwcp cancel VM cancels one migration"
              << std::endl;
    return ExitCode::aborted;
  }
  if (json)
    print_plan(plan);
  else
    std::cout << render_end(plan) << std::flush;
  return all_went(plan) ? ExitCode::passed : ExitCode::failed;
}

void require_new_scenario_file(const PlanOrder& o) {
  if (!o.keep.empty() && std::filesystem::exists(o.keep))
    throw Error(Errc::already_exists, "'" + o.keep + "' already exists; choose another name");
}

void keep_and_simulate(ApiClient& client, const PlanOrder& o, const OrderedJson& plan, double within_s) {
  keep_scenario(client, o, plan, within_s);
  if (o.simulate) run_scenario(o);
}

ExitCode carry_out(const PlanOrder& o) {
  require_new_scenario_file(o);
  ApiClient client(o.socket);
  OrderedJson wanted = o.wanted;
  double within_s = 0;
  if (!o.within.empty()) within_s = to_seconds(parse_duration(o.within).value());
  if (!o.by.empty()) within_s = to_seconds(time_until(o.by, std::time(nullptr)).value());
  if (!o.within.empty() || !o.by.empty()) wanted["within_s"] = within_s;
  if (o.try_path) try_paths(client, client.ask("POST", "/v1/plans", wanted));
  OrderedJson plan = client.ask("POST", "/v1/plans", wanted);
  if (!o.json) std::cout << render_plan(plan, reports::style_of(STDOUT_FILENO)) << std::flush;
  if (o.dry_run) {
    if (plan.at("moves").empty()) {
      if (!o.keep.empty()) std::cerr << "dwcp: no guest would move, so there is nothing to simulate" << std::endl;
    } else if (!o.keep.empty()) {
      keep_and_simulate(client, o, plan, within_s);
    }
    if (o.json) print_plan(plan);
    return plan.value("keeps", OrderedJson()) == "no" ? ExitCode::failed : ExitCode::passed;
  }
  plan = client.ask("POST", "/v1/plans/" + segment(plan.value("id", std::string())) + "/run");
  if (!o.detach) return follow_plan(client, std::move(plan), o.json, true);
  if (o.json) print_plan(plan);
  if (!o.json && plan.value("staged", false))
    std::cout << "dwcp switchover --plan " << printable(plan.value("id", std::string())) << " moves the guests"
              << std::endl;
  return ExitCode::passed;
}

}  // namespace dwcp::cli
