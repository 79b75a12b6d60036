#include "engine/api/handlers.hpp"

#include <algorithm>

#include "engine/api/messages/cluster.hpp"
#include "engine/node/health/cluster_health.hpp"
#include "engine/node/rollout/store.hpp"

namespace dwcp::api {
namespace {

// "{"guests":[...]}" without its braces.
std::string inside(const SharedText& object) { return object->substr(1, object->size() - 2); }

std::optional<v1::You> you_are(const Caller& caller) {
  if (!caller.role) return {};
  const std::string role(security::name_of(*caller.role));
  return v1::You{caller.name, role.empty() ? "host" : role};  // a certificate that says none is a host's
}

}  // namespace

Response text_response(std::string text, unsigned status, std::string type) {
  Response response;
  response.status = status;
  response.type = std::move(type);
  response.body = std::make_shared<const std::string>(std::move(text));
  return response;
}

Response list_response(SharedText text) {
  Response response;
  response.body = std::move(text);
  return response;
}

Task<node::ClusterStatePtr> state_for(Service& service, const Call& call) {
  return call.here ? service.cluster.here() : service.cluster.whole();
}

Task<node::ClusterStatePtr> state_for_guest(Service& service, const Call& call) {
  return call.here ? service.cluster.here() : service.cluster.current_for(call.names.at("guest"));
}

Documents& documents_for(Service& service, const Call& call) { return call.here ? service.here : service.whole; }

std::string cluster_text(Service& service, const node::ClusterState& state, const Caller& caller) {
  const node::NodeConfig& config = service.cluster.node().config();
  const auto alive = std::ranges::count(*state.hosts, node::Presence::alive, &node::ClusterHost::presence);
  const auto running = std::ranges::count(*state.migrations, node::JobState::running, &node::ClusterMigration::state);
  node::Node& node = service.cluster.node();
  const auto rollout = node.has_registry() ? node::rollout_revision(node).value : 0;
  return fields::encode(v1::ClusterSummary{config.agent.cluster, config.agent.node.text, config.version,
                                           you_are(caller), node::to_text(service.cluster.time_of_day()),
                                           state.hosts->size(), static_cast<std::size_t>(alive), state.guests->size(),
                                           static_cast<std::size_t>(running), rollout});
}

std::string state_text(Service& service, Documents& documents, const node::ClusterState& state, const Caller& caller) {
  const TimePoint now = service.cluster.node().platform().now();
  return "{\"cluster\":" + cluster_text(service, state, caller) + "," + inside(documents.hosts(state.hosts, now)) +
         "," + inside(documents.guests(state.guests)) + "," + inside(documents.paths(state.paths)) + "," +
         inside(documents.migrations(state.migrations)) + "," + inside(documents.plans(state.plans)) + "," +
         inside(documents.replications(state.replications)) + "}";
}

namespace {

Task<Response> get_cluster(Service& service, CallTo<v1::get_cluster> call) {
  const node::ClusterStatePtr state = co_await state_for(service, call);
  Response response = text_response(cluster_text(service, *state, call.caller));
  response.headers.emplace_back("Dwcp-Features", "idempotency-keys");  // older agents ignore the keys
  co_return response;
}

Task<Response> get_state(Service& service, CallTo<v1::get_state> call) {
  const node::ClusterStatePtr state = co_await state_for(service, call);
  if (!call.here) co_return text_response(state_text(service, service.whole, *state, call.caller));
  const std::string tag = "\"" + service.cluster.life() + "-" + std::to_string(service.tag.of(*state)) + "\"";
  Response response;
  response.status = 304;
  if (find(call.request.headers, "If-None-Match") != tag)
    response = text_response(state_text(service, service.here, *state, call.caller));
  response.headers.emplace_back("ETag", tag);
  co_return response;
}

Task<Response> get_host(Service& service, CallTo<v1::get_host> call) {
  const node::ClusterStatePtr state = co_await state_for(service, call);
  const std::string& name = call.names.at("name");
  const auto found = std::ranges::find(*state->hosts, name, &node::ClusterHost::name);
  if (found == state->hosts->end()) throw Error(Errc::not_found, "the cluster has no host '" + name + "'");
  co_return call.reply(v1::host_message(*found, service.cluster.node().platform().now()));
}

Task<Response> get_guest(Service& service, CallTo<v1::get_guest> call) {
  const node::ClusterStatePtr state = co_await state_for_guest(service, call);
  co_return call.reply(node::find_guest(*state, call.names.at("guest")));
}

Task<Response> get_events(Service& /*service*/, CallTo<v1::stream_events> /*call*/) {
  Response response;
  response.type = "text/event-stream";
  response.events = true;
  co_return response;
}

Task<Response> get_openapi(Service& service, CallTo<v1::get_openapi> /*call*/) {
  co_return text_response(openapi(service.cluster.node().config().version));
}

Task<Response> get_metrics(Service& service, CallTo<v1::get_metrics> /*call*/) {
  const node::ClusterStatePtr whole = co_await service.cluster.whole(), here = co_await service.cluster.here();
  std::optional<ProcessFigures> process;
  if (service.process) process = service.process();
  node::Findings findings = co_await local_findings(service);
  std::ranges::move(node::check_cluster(service.cluster.node(), *whole), std::back_inserter(findings));
  co_return text_response(service.metrics.text(*here, *whole, process ? &*process : nullptr) +
                              service.metrics.health_text(findings) + slo_metrics(service),
                          200, "text/plain; version=0.0.4; charset=utf-8");
}

Task<Response> get_livez(Service& /*service*/, CallTo<v1::get_liveness> /*call*/) {
  co_return text_response("alive\n", 200, "text/plain");
}

Task<Response> get_readyz(Service& service, CallTo<v1::get_readiness> /*call*/) {
  const bool ready = service.cluster.node().ready();
  co_return text_response(ready ? "ready\n" : "not ready: recovering the state of the previous run\n",
                          ready ? 200 : 503, "text/plain");
}

}  // namespace

std::vector<Route> cluster_routes() {
  return {route<get_cluster>(), route<get_state>(),   route<get_host>(),  route<get_guest>(), route<get_events>(),
          route<get_openapi>(), route<get_metrics>(), route<get_livez>(), route<get_readyz>()};
}

}  // namespace dwcp::api
