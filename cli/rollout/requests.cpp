#include "cli/rollout/requests.hpp"

#include <unistd.h>

#include <iomanip>
#include <iostream>
#include <sstream>

#include "cli/rollout/view.hpp"
#include "engine/node/rollout/window.hpp"

namespace dwcp::cli {
namespace {

constexpr Duration rollout_poll = std::chrono::milliseconds(500), agent_restart_max = std::chrono::minutes(30);

void print_rollout(const PlanOrder& order, const OrderedJson& rollout) {
  if (order.json)
    std::cout << rollout.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) << '\n';
  else
    std::cout << render_rollout_state(rollout, reports::style_of(STDOUT_FILENO));
  std::cout << std::flush;
}

// The rollout also restarts the agent that this command talks to. Returns nothing if the user interrupts.
std::optional<OrderedJson> poll_rollout(ApiClient& client) {
  for (Duration waited{0}; client.sleep(rollout_poll); waited += rollout_poll) {
    try {
      return client.ask("GET", "/v1/rollout");
    } catch (const Error& error) {
      if (error.code() == Errc::cancelled) break;
      if (waited >= agent_restart_max) throw;
      if (waited == Duration(0)) std::cerr << "dwcp: waiting for this host's agent; the rollout continues\n";
    }
  }
  return std::nullopt;
}

bool is_rolling(const OrderedJson& rollout) {
  return text_of(rollout, "state") == "running" || text_of(rollout, "state") == "rolling_back";
}

ExitCode follow_rollout(ApiClient& client, const PlanOrder& order, OrderedJson rollout) {
  const bool wants_rollback = text_of(rollout, "state") == "rolling_back" && order.wanted.contains("action");
  if (!order.json) print_rollout(order, rollout);
  while (is_rolling(rollout) && !order.detach) {
    std::optional<OrderedJson> next = poll_rollout(client);
    if (!next) {
      std::cerr << "dwcp: the rollout continues; 'dwcp rollout --watch' follows it, and --pause stops it\n";
      return ExitCode::aborted;
    }
    const OrderedJson before = std::exchange(rollout, std::move(*next));
    if (order.json) continue;
    std::cout << render_rollout_hosts(rollout, before) << std::flush;
    if (render_rollout_state(rollout, {}) != render_rollout_state(before, {})) print_rollout(order, rollout);
  }
  if (order.json) print_rollout(order, rollout);
  const std::string state = text_of(rollout, "state");
  const bool succeeded = wants_rollback ? state == "rolled_back" : state == "completed" || state == "finalized";
  return succeeded || order.detach ? ExitCode::passed : ExitCode::failed;
}

// The request as a scenario's event. Virtual time has no relation to the window, so that is left out.
OrderedJson rollout_event(const OrderedJson& request) {
  OrderedJson event{{"release", {{"reboot", "2min"}, {"speed", "100%"}, {"breaks", "nothing"}}}};
  std::string stages = exact_text(request, "stages");
  std::ranges::replace_if(
      stages, [](char letter) { return letter < '0' || letter > '9'; }, ' ');
  std::istringstream numbers(stages);
  for (unsigned percentage = 0; numbers >> percentage;) event["stages"].push_back(percentage);
  for (const char* key : {"hosts", "max_slowdown_percent", "allow_degraded"})
    if (request.contains(key)) event[key] = request[key];
  if (request.contains("at_once")) event["hosts_at_once"] = request["at_once"];
  if (request.contains("trial_guest")) event["trial_vm"] = request["trial_guest"];
  if (request.contains("soak_s")) event["soak"] = std::to_string(number_of(request, "soak_s")) + "s";
  event["rollback"] = request.contains("rollback_hook");
  return event;
}

void simulate_rollout(ApiClient& client, const PlanOrder& order, const OrderedJson& rollout) {
  const OrderedJson plan{{"kind", "rollout"},
                         {"subject", "of " + text_of(rollout, "hook")},
                         {"asked_at", text_of(rollout, "started_at")},
                         {"moves", part_of(rollout, "moves")},
                         {"rollout", rollout_event(order.wanted)}};
  keep_and_simulate(client, order, plan, 0);
}

}  // namespace

std::string local_window(const std::string& text) {
  if (node::parse_window(text).value().utc_offset) return text;
  const std::time_t now = std::time(nullptr);
  std::tm local{};
  ::localtime_r(&now, &local);
  std::ostringstream offset;
  offset << std::put_time(&local, "%z");
  return text + " " + offset.str().insert(3, ":");
}

ExitCode request_rollout(const PlanOrder& order) {
  require_new_scenario_file(order);
  ApiClient client(order.socket);
  const OrderedJson rollout = client.ask("POST", "/v1/rollout", order.wanted);
  if (!order.json) std::cout << render_rollout_plan(rollout);
  if (!order.dry_run) return follow_rollout(client, order, rollout);
  if (!order.keep.empty()) simulate_rollout(client, order, rollout);
  if (order.json) print_rollout(order, rollout);
  return text_of(rollout, "reason").empty() ? ExitCode::passed : ExitCode::failed;
}

ExitCode control_rollout(const PlanOrder& order) {
  ApiClient client(order.socket);
  const OrderedJson rollout = client.ask("POST", "/v1/rollout/actions", order.wanted);
  if (is_rolling(rollout)) return follow_rollout(client, order, rollout);
  print_rollout(order, rollout);
  return ExitCode::passed;
}

ExitCode show_rollout(const PlanOrder& order, bool watch) {
  ApiClient client(order.socket);
  const OrderedJson rollout = client.ask("GET", "/v1/rollout");
  if (!order.json) std::cout << render_rollout_hosts(rollout);
  if (watch) return follow_rollout(client, order, rollout);
  print_rollout(order, rollout);
  return ExitCode::passed;
}

}  // namespace dwcp::cli
