#include "engine/api/rollout_handlers.hpp"

#include "engine/api/operation_schemas.hpp"
#include "engine/api/rollout_documents.hpp"
#include "engine/node/assembly/registry.hpp"
#include "engine/node/rollout/service.hpp"

namespace dwcp::api {
namespace {

// The list under `key` in another host's response.
Task<Json> list_from_host(Service& service, std::string host, std::string target, std::string key) {
  const std::string body = co_await service.peers.request(host, "GET", target);
  const Json response = parse_shallow(body);
  if (!response.contains(key) || !response[key].is_array())
    throw Error(Errc::protocol_error, "its response has no list of " + key);
  co_return response[key];
}

node::Finding read_doctor_error(Json finding, const std::string& host) {
  node::Finding error;
  error.host = host;
  error.message = finding["message"].is_string() ? finding["message"].get<std::string>() : to_text(finding);
  for (std::size_t check = 0; check < node::Finding::check_names.size(); ++check)
    if (finding["check"] == node::Finding::check_names.at(check))
      error.check = static_cast<node::Finding::Check>(check);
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
    const Json findings = co_await list_from_host(service, host, "/v1/health?here", "findings");
    for (const Json& finding : findings)
      if (finding.contains("severity") && finding["severity"] == "error")
        errors.push_back(read_doctor_error(finding, host));
  } catch (const Error& error) {
    errors.push_back(
        {node::Finding::Check::hosts, node::Finding::Severity::error, "no answer: " + error.detail(), "", host});
  }
  co_return errors;
}

Json own_hook_names(Service& service) {
  Json names = Json::array();
  for (const auto& [name, hook] : service.cluster.node().config().hooks) names.push_back(name);
  return names;
}

// Why the host could not take part; empty if it can.
Task<std::string> missing_hook(Service& service, std::string host, const node::RolloutSpec& spec) {
  Json names = own_hook_names(service);
  try {
    if (host != service.cluster.name()) names = co_await list_from_host(service, host, "/v1/hooks", "hooks");
  } catch (const Error& error) {
    if (error.code() != Errc::refused) throw;  // an unknown route has no error code of its own
    co_return "cannot list the hooks of " + host + " (agents before 0.3 are too old for rollouts): " + error.detail();
  }
  for (const std::string* hook : std::array{&spec.hook, &spec.rollback_hook, &spec.check})
    if (!hook->empty() && std::find(names.begin(), names.end(), *hook) == names.end())
      co_return "host " + host + " has no hook '" + *hook +
          "'; add it to 'hooks' in its configuration, and restart its agent";
  co_return "";
}

Task<node::Rollout> apply_rollout_action(node::Cluster& cluster, const Json& body, const std::string& by) {
  const std::string action = body["action"];
  for (const auto& [field, owner] :
       {std::pair("skip", "resume"), std::pair("allow_degraded", "resume"), std::pair("rollback_hook", "roll_back")})
    if (body.contains(field) && action != owner)
      throw Error(Errc::bad_value, "'" + std::string(field) + "' is an option of " + owner + " only");
  if (action == "pause") return node::pause_rollout(cluster, by);
  if (action == "resume")
    return node::resume_rollout(cluster, body.value("skip", std::vector<std::string>()),
                                body.value("allow_degraded", false));
  if (action == "roll_back") return node::revert_rollout(cluster, by, body.value("rollback_hook", ""));
  if (action == "cancel") return node::cancel_rollout(cluster, by);
  if (action == "finalize") return node::finalize_rollout(cluster);
  throw Error(Errc::bad_value, "'action' is '" + action + "'; expected pause, resume, roll_back, cancel or finalize");
}

}  // namespace

Task<void> run_rollouts(Service& service, std::string boot_id) {
  return node::serve_rollouts(service.cluster, service.plans, std::bind_front(doctor_errors, std::ref(service)),
                              std::move(boot_id));
}

Task<Response> get_hooks(Service& service, const Call&) {
  const Json hooks{{"hooks", own_hook_names(service)}};
  co_return text_response(to_text(hooks));
}

Task<Response> get_rollout(Service& service, const Call& call) {
  // An agent that has just been upgraded may still know an earlier rollout.
  if (!call.here) co_await service.cluster.node().registry().refresh();
  const node::Rollout rollout = node::stored_rollout(service.cluster.node());
  if (rollout.id == 0)
    throw Error(Errc::not_found, "there has been no rollout; start one with 'dwcp rollout --hook NAME'");
  co_return text_response(to_text(rollout_json(service.cluster.node(), rollout)));
}

Task<Response> post_rollout(Service& service, const Call& call) {
  const Json body = parse_body(call.request.body, "RolloutRequest");
  node::RolloutRequest request = read_rollout_request(body);
  request.asked_by = call.caller.name;
  node::RolloutPreview preview = co_await node::plan_rollout(service.cluster, std::move(request));
  node::Rollout& rollout = preview.rollout;
  for (const node::RolloutHost& host : rollout.hosts)
    if (rollout.reason.empty()) rollout.reason = co_await missing_hook(service, host.name, rollout.spec);
  if (!body.value("dry_run", false)) rollout = co_await node::start_rollout(service.cluster, rollout);
  co_return text_response(to_text(rollout_json(service.cluster.node(), rollout, preview.batches)));
}

Task<Response> post_rollout_action(Service& service, const Call& call) {
  const Json body = parse_body(call.request.body, "RolloutAction");
  const node::Rollout rollout = co_await apply_rollout_action(service.cluster, body, call.caller.name);
  co_return text_response(to_text(rollout_json(service.cluster.node(), rollout)));
}

}  // namespace dwcp::api
