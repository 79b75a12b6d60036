// Staged rollouts.
#include <algorithm>
#include <charconv>
#include <sstream>

#include "engine/api/handlers.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/api/messages/rollouts.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/rollout/cluster_version.hpp"
#include "engine/node/rollout/commands.hpp"
#include "engine/node/rollout/service.hpp"
#include "engine/node/rollout/window.hpp"

namespace dwcp::api {
namespace {

std::vector<unsigned> read_stages(const std::string& text) {
  std::string compact = text;
  std::erase(compact, '%');
  std::ranges::replace(compact, ',', ' ');
  std::istringstream words(compact);
  std::vector<unsigned> stages;
  bool valid = true;
  for (std::string word; words >> word;) {
    unsigned value = 0;
    const char* const end = word.data() + word.size();
    valid =
        valid && std::from_chars(word.data(), end, value).ptr == end && value > (stages.empty() ? 0 : stages.back());
    stages.push_back(value);
  }
  if (valid && !stages.empty() && stages.size() <= node::Rollout::stages_max && stages.back() == 100) return stages;
  throw Error(Errc::bad_value,
              "'stages' is '" + text + "'; expected up to 16 rising percentages that end with 100, such as 10,50,100");
}

node::RolloutRequest rollout_request_of(const v1::RolloutRequest& message) {
  node::RolloutRequest request;
  if (message.stages) request.stages = read_stages(*message.stages);
  request.hosts = message.hosts;
  if (!message.window.empty()) node::parse_window(message.window).value();
  const v1::MigrationOptions migration = message.migration.value_or(v1::MigrationOptions());
  if (migration.offline)
    throw Error(Errc::bad_value, "a rollout leaves guests that are shut off on their hosts; remove 'offline'");
  if (migration.switchover_in || !migration.switchover_at.empty())
    throw Error(Errc::bad_value, std::string("a rollout switches guests over when it drains their host; remove ") +
                                     (migration.switchover_in ? "'switchover_in_s'" : "'switchover_at'"));
  const node::RolloutSpec usual;
  request.spec = {.hook = message.hook,
                  .rollback_hook = message.rollback_hook,
                  .check = message.check,
                  .window = message.window,
                  .trial_guest = message.trial_guest,
                  .migration = options_text(migration),
                  .wait_for = message.wait_for.value_or(usual.wait_for),
                  .at_once = message.at_once.value_or(usual.at_once),
                  .max_slowdown_percent = message.max_slowdown_percent.value_or(usual.max_slowdown_percent),
                  .soak = message.soak.value_or(usual.soak),
                  .timeout = message.timeout.value_or(usual.timeout),
                  .allow_degraded = message.allow_degraded};
  constexpr std::size_t options_size_max = 1024;
  if (request.spec.migration.size() > options_size_max)
    throw Error(Errc::bad_value, "'migration' is longer than the limit of 1024 bytes");
  return request;
}

v1::Rollout rollout_message(node::Node& node, node::Rollout rollout, const std::vector<node::Drain>& batches = {}) {
  v1::Rollout message{.id = rollout.id,
                      .state = rollout.state,
                      .reason = rollout.reason,
                      .rollback_cause = rollout.cause,
                      .stage = std::min(rollout.stage + 1U, rollout.stages()),
                      .stages = rollout.stages(),
                      .hook = rollout.spec.hook,
                      .rollback_hook = rollout.spec.rollback_hook,
                      .window = rollout.spec.window,
                      .asked_by = rollout.asked_by,
                      .started_at = rollout.started_at,
                      .coordinator = rollout.coordinator,
                      .cluster_version = node::cluster_version(node).text()};
  const auto step = static_cast<v1::RolloutStep>(static_cast<unsigned>(rollout.step) + 1);
  for (const node::RolloutHost& host : rollout.hosts)
    message.hosts.push_back({host.name, host.stage + 1U, host.state,
                             rollout.in_batch(host.name) ? step : v1::RolloutStep::none, host.trial,
                             host.slowdown_percent});
  for (const node::Drain& batch : batches)
    for (const node::PlannedMove& move : batch.moves)
      message.moves.push_back({move.guest, move.uuid, move.from, move.to});
  return message;
}

node::Finding doctor_error(const v1::Finding& finding, const std::string& host) {
  node::Finding error{.message = finding.message, .remedy = {}, .host = host};
  for (std::size_t check = 0; check < node::Finding::check_names.size(); ++check)
    if (finding.check == node::Finding::check_names.at(check)) error.check = static_cast<node::Finding::Check>(check);
  return error;
}

Task<node::Findings> doctor_errors(Service& service, std::string host) {
  node::Findings errors;
  if (host == service.cluster.name()) {
    errors = co_await local_findings(service);
    std::erase_if(errors, [](const node::Finding& one) { return one.severity != node::Finding::Severity::error; });
    co_return errors;
  }
  try {
    const v1::Health health = co_await ask_host(service.peers, host, v1::get_health().here());
    for (const v1::Finding& finding : health.findings)
      if (finding.severity == v1::Severity::error) errors.push_back(doctor_error(finding, host));
  } catch (const Error& error) {
    errors.push_back(
        {node::Finding::Check::hosts, node::Finding::Severity::error, "no answer: " + error.detail(), "", host});
  }
  co_return errors;
}

v1::Hooks own_hooks(Service& service) {
  v1::Hooks own;
  for (const auto& [name, hook] : service.cluster.node().config().hooks) own.hooks.push_back(name);
  return own;
}

// Why the host could not take part; empty if it can.
Task<std::string> missing_hook(Service& service, std::string host, const node::RolloutSpec& spec) {
  v1::Hooks known = own_hooks(service);
  try {
    if (host != service.cluster.name()) known = co_await ask_host(service.peers, host, v1::get_hooks());
  } catch (const Error& error) {
    if (error.code() != Errc::refused) throw;  // an unknown route has no error code of its own
    co_return "cannot list the hooks of " + host + " (agents before 0.3 are too old for rollouts): " + error.detail();
  }
  for (const std::string* hook : std::array{&spec.hook, &spec.rollback_hook, &spec.check})
    if (!hook->empty() && !std::ranges::contains(known.hooks, *hook))
      co_return "host " + host + " has no hook '" + *hook +
          "'; add it to 'hooks' in its configuration, and restart its agent";
  co_return "";
}

Task<node::Rollout> apply_rollout_action(node::Cluster& cluster, const v1::RolloutAction& body, const std::string& by) {
  using v1::RolloutCommand;
  if ((!body.skip.empty() || body.allow_degraded) && body.action != RolloutCommand::resume)
    throw Error(Errc::bad_value, "'skip' and 'allow_degraded' are options of resume only");
  if (!body.rollback_hook.empty() && body.action != RolloutCommand::roll_back)
    throw Error(Errc::bad_value, "'rollback_hook' is an option of roll_back only");
  switch (body.action) {
    case RolloutCommand::pause:
      return node::pause_rollout(cluster, by);
    case RolloutCommand::resume:
      return node::resume_rollout(cluster, body.skip, body.allow_degraded);
    case RolloutCommand::roll_back:
      return node::revert_rollout(cluster, by, body.rollback_hook);
    case RolloutCommand::cancel:
      return node::cancel_rollout(cluster, by);
    case RolloutCommand::finalize:
      break;
  }
  return node::finalize_rollout(cluster);
}

}  // namespace

Task<void> run_rollouts(Service& service, std::string boot_id) {
  return node::serve_rollouts(service.cluster, service.plans, std::bind_front(doctor_errors, std::ref(service)),
                              std::move(boot_id));
}

namespace {

Task<Response> get_rollout(Service& service, CallTo<v1::get_rollout> call) {
  // An agent that has just been upgraded may still know an earlier rollout.
  if (!call.here) co_await service.cluster.node().registry().refresh();
  const node::Rollout rollout = node::stored_rollout(service.cluster.node());
  if (rollout.id == 0)
    throw Error(Errc::not_found, "there has been no rollout; start one with 'dwcp rollout --hook NAME'");
  co_return call.reply(rollout_message(service.cluster.node(), rollout));
}

Task<Response> post_rollout(Service& service, CallTo<v1::create_rollout> call) {
  node::RolloutRequest request = rollout_request_of(call.body);
  request.asked_by = call.caller.name;
  node::RolloutPreview preview = co_await node::plan_rollout(service.cluster, std::move(request));
  node::Rollout& rollout = preview.rollout;
  for (const node::RolloutHost& host : rollout.hosts)
    if (rollout.reason.empty()) rollout.reason = co_await missing_hook(service, host.name, rollout.spec);
  if (!call.body.dry_run) rollout = co_await node::start_rollout(service.cluster, rollout);
  co_return call.reply(rollout_message(service.cluster.node(), rollout, preview.batches));
}

Task<Response> post_rollout_action(Service& service, CallTo<v1::control_rollout> call) {
  const node::Rollout rollout = co_await apply_rollout_action(service.cluster, call.body, call.caller.name);
  co_return call.reply(rollout_message(service.cluster.node(), rollout));
}

Task<Response> get_hooks(Service& service, CallTo<v1::get_hooks> call) { co_return call.reply(own_hooks(service)); }

}  // namespace

std::vector<Route> rollout_routes() {
  return {route<get_rollout>(), route<post_rollout>(), route<post_rollout_action>(), route<get_hooks>()};
}

}  // namespace dwcp::api
