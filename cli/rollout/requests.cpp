#include "cli/rollout/requests.hpp"

#include <unistd.h>

#include <iomanip>
#include <iostream>
#include <sstream>

#include "cli/rollout/view.hpp"
#include "engine/base/printable.hpp"
#include "engine/node/rollout/window.hpp"

namespace dwcp::cli {
namespace {

constexpr Duration rollout_poll = std::chrono::milliseconds(500), agent_restart_max = std::chrono::minutes(30);

void print_rollout(const PlanOrder& order, const Answer<v1::Rollout>& rollout) {
  if (order.json)
    std::cout << rollout.json << '\n';
  else
    std::cout << render_rollout_state(rollout, reports::style_of(STDOUT_FILENO));
  std::cout << std::flush;
}

// The rollout also restarts the agent that this command talks to. Returns nothing if the user interrupts.
std::optional<Answer<v1::Rollout>> poll_rollout(ApiClient& client) {
  for (Duration waited{0}; client.sleep(rollout_poll); waited += rollout_poll) {
    try {
      return client.ask(v1::get_rollout());
    } catch (const Error& error) {
      if (error.code() == Errc::cancelled) break;
      if (waited >= agent_restart_max) throw;
      if (waited == Duration(0)) std::cerr << "dwcp: waiting for this host's agent; the rollout continues\n";
    }
  }
  return std::nullopt;
}

ExitCode follow_rollout(ApiClient& client, const PlanOrder& order, Answer<v1::Rollout> rollout,
                        bool wants_rollback = false) {
  if (!order.json) print_rollout(order, rollout);
  while (rollout.is_moving() && !order.detach) {
    std::optional<Answer<v1::Rollout>> next = poll_rollout(client);
    if (!next) {
      std::cerr << "dwcp: the rollout continues; 'dwcp rollout watch' follows it, and 'dwcp rollout pause' stops it\n";
      return ExitCode::aborted;
    }
    const auto before = std::exchange(rollout, std::move(*next));
    if (order.json) continue;
    std::cout << render_rollout_hosts(rollout, before) << std::flush;
    if (render_rollout_state(rollout, {}) != render_rollout_state(before, {})) print_rollout(order, rollout);
  }
  if (order.json) print_rollout(order, rollout);
  const bool succeeded = wants_rollback ? rollout.state == node::Rollout::State::rolled_back : rollout.is_done();
  return succeeded || order.detach ? ExitCode::passed : ExitCode::failed;
}

void simulate_rollout(ApiClient& client, const PlanOrder& order, const v1::RolloutRequest& request,
                      const v1::Rollout& rollout) {
  LiveCluster live{.rollout = request};
  live.plan.subject = "of " + printable(rollout.hook);
  live.plan.asked_at = printable(rollout.started_at);
  for (const v1::RolloutMove& move : rollout.moves)
    live.plan.moves.push_back({move.guest, move.uuid, move.from, move.to, Bytes(0), 0, ""});
  keep_and_simulate(client, order, std::move(live));
}

}  // namespace

std::string local_window(const std::string& text) {
  if (const auto window = node::parse_window(text).value(); window.utc_offset || !window.zone.empty()) return text;
  const std::time_t now = std::time(nullptr);
  std::tm local{};
  ::localtime_r(&now, &local);
  std::ostringstream offset;
  offset << std::put_time(&local, "%z");
  return text + " " + offset.str().insert(3, ":");
}

ExitCode request_rollout(const PlanOrder& order, const v1::RolloutRequest& request) {
  require_new_scenario_file(order);
  ApiClient client(order.socket);
  const auto rollout = client.ask(v1::create_rollout().with(request));
  if (!order.json) std::cout << render_rollout_plan(rollout);
  if (!order.dry_run) return follow_rollout(client, order, rollout);
  if (!order.keep.empty()) simulate_rollout(client, order, request, rollout);
  if (order.json) print_rollout(order, rollout);
  return rollout.reason.empty() ? ExitCode::passed : ExitCode::failed;
}

ExitCode control_rollout(const PlanOrder& order, const v1::RolloutAction& action) {
  ApiClient client(order.socket);
  const auto rollout = client.ask(v1::control_rollout().with(action));
  if (rollout.is_moving())
    return follow_rollout(client, order, rollout, rollout.state == node::Rollout::State::rolling_back);
  print_rollout(order, rollout);
  return ExitCode::passed;
}

ExitCode show_rollout(const PlanOrder& order, bool watch) {
  ApiClient client(order.socket);
  const auto rollout = client.ask(v1::get_rollout());
  if (!order.json) std::cout << render_rollout_hosts(rollout);
  if (watch) return follow_rollout(client, order, rollout);
  print_rollout(order, rollout);
  return ExitCode::passed;
}

}  // namespace dwcp::cli
