#include "engine/api/handlers.hpp"

#include <algorithm>

#include "engine/api/history_handlers.hpp"
#include "engine/api/json_text.hpp"
#include "engine/base/percent.hpp"
#include "engine/node/control/control_request.hpp"
#include "engine/node/health/cluster_health.hpp"
#include "engine/node/plans/rule_book.hpp"

namespace dwcp::api {
namespace {

Response migration_response(const node::ClusterMigration& migration) {
  Response response = text_response(text_of(migration), 202);
  response.headers.emplace_back("Location", "/v1/migrations/" + percent_encoded(migration.id));
  return response;
}

// "{"guests":[...]}" without its braces.
std::string inside(const SharedText& object) { return object->substr(1, object->size() - 2); }

Json you_are(const Caller& caller) {
  if (!caller.role) return {};
  const std::string_view role = security::name_of(*caller.role);
  return {{"name", caller.name}, {"role", role.empty() ? "host" : role}};  // a certificate that says none is a host's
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

Documents& documents_for(Service& service, const Call& call) { return call.here ? service.here : service.whole; }

std::string cluster_text(Service& service, const node::ClusterState& state, const Caller& caller) {
  const node::NodeConfig& config = service.cluster.node().config();
  const auto alive = std::ranges::count(*state.hosts, node::Presence::alive, &node::ClusterHost::presence);
  const auto running = std::ranges::count(*state.migrations, node::JobState::running, &node::ClusterMigration::state);
  return to_text({{"cluster", config.agent.cluster},
                  {"answered_by", config.agent.node.text},
                  {"version", config.version},
                  {"you", you_are(caller)},
                  {"time", node::to_text(service.cluster.time_of_day())},
                  {"hosts", state.hosts->size()},
                  {"hosts_alive", alive},
                  {"guests", state.guests->size()},
                  {"migrations_running", running}});
}

Task<Response> get_cluster(Service& service, const Call& call) {
  const node::ClusterStatePtr state = co_await state_for(service, call);
  Response response = text_response(cluster_text(service, *state, call.caller));
  response.headers.emplace_back("Dwcp-Features", "idempotency-keys");  // older agents ignore the keys
  co_return response;
}

std::string state_text(Service& service, Documents& documents, const node::ClusterState& state, const Caller& caller) {
  const TimePoint now = service.cluster.node().platform().now();
  return "{\"cluster\":" + cluster_text(service, state, caller) + "," + inside(documents.hosts(state.hosts, now)) +
         "," + inside(documents.guests(state.guests)) + "," + inside(documents.paths(state.paths)) + "," +
         inside(documents.migrations(state.migrations)) + "," + inside(documents.plans(state.plans)) + "," +
         inside(documents.replications(state.replications)) + "}";
}

Task<Response> get_state(Service& service, const Call& call) {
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

Task<Response> get_host(Service& service, const Call& call) {
  const node::ClusterStatePtr state = co_await state_for(service, call);
  const std::string& name = call.names.at("name");
  const auto found = std::ranges::find(*state->hosts, name, &node::ClusterHost::name);
  if (found == state->hosts->end()) throw Error(Errc::not_found, "the cluster has no host '" + name + "'");
  co_return text_response(text_of(*found, service.cluster.node().platform().now()));
}

Task<Response> get_guest(Service& service, const Call& call) {
  const node::ClusterStatePtr state = co_await state_for(service, call);
  co_return text_response(text_of(node::find_guest(*state, call.names.at("guest"))));
}

Task<Response> get_migration(Service& service, const Call& call) {
  const node::ClusterStatePtr state = co_await state_for(service, call);
  const std::string& id = call.names.at("id");
  const auto found = std::ranges::find(*state->migrations, id, &node::ClusterMigration::id);
  if (found != state->migrations->end()) co_return text_response(text_of(*found));
  // One that has just begun elsewhere is not heard of yet.
  if (const std::string host = node::host_in(id); !host.empty() && !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  throw Error(Errc::not_found, "there is no migration '" + id + "': the ID is unknown or has expired");
}

Task<std::string> best_place(Service& service, std::string guest) {
  co_await service.cluster.recheck();
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  node::RuleBook book(service.cluster.node());
  const node::GuestRules rules = co_await book.rules();
  const node::Plan plan = node::plan_placement(*state, guest, rules);
  if (plan.moves.empty()) throw Error(Errc::refused, "guest '" + guest + "' stays: " + plan.stay.front().reason);
  if (plan.moves.size() > 1)
    throw Error(Errc::refused,
                "guest '" + guest +
                    "' can only migrate if other guests do too: " + std::to_string(plan.moves.size() - 1) +
                    " of them; use a plan (POST /v1/plans) to migrate all, or set 'to' to migrate only this guest");
  co_return plan.moves.front().to;
}

Task<Response> post_migration(Service& service, const Call& call) {
  node::Order order = node::parse_order(call.request.body).value();
  if (order.to.empty()) order.to = co_await best_place(service, order.vm.text);
  order.asked_by = call.caller.name;
  order.traceparent = find(call.request.headers, "traceparent");
  // The source must store the idempotency key too, in case this agent fails.
  if (!call.here && !find(call.request.headers, forwarded_key_header).empty()) {
    const node::ClusterStatePtr state = co_await service.cluster.whole();
    const node::ClusterGuest& guest = node::find_guest(*state, order.vm.text);
    order.vm = VmId(guest.uuid);
    Request request = call.request;
    request.body = node::order_text(order);
    const Call resolved{request, call.caller, call.names};
    co_await service.peers.authorize(guest.host, order);
    if (!is_here(service, call, guest.host)) co_return co_await pass_on(service, resolved, guest.host);
  }
  node::ClusterMigration migration;
  if (call.here)
    migration = co_await service.cluster.migrate_here(std::move(order));
  else
    migration = co_await service.cluster.migrate(std::move(order));
  co_return migration_response(migration);
}

Task<Response> delete_migration(Service& service, const Call& call) {
  const std::string& id = call.names.at("id");
  const bool has_key = !find(call.request.headers, forwarded_key_header).empty();
  if (const std::string host = node::host_in(id); has_key && !host.empty() && !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  node::ClusterMigration migration;
  if (call.here)
    migration = co_await service.cluster.cancel_here(id);
  else
    migration = co_await service.cluster.cancel(id, call.caller.name);
  co_return migration_response(migration);
}

Task<Response> tune_migration(Service& service, const Call& call) {
  const std::string& id = call.names.at("id");
  const migration::Tuning tuning = node::parse_tuning(call.request.body);
  if (const std::string host = node::host_in(id); !host.empty() && !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  co_return migration_response(service.cluster.tune_here(id, tuning));
}

Task<Response> switch_over_migration(Service& service, const Call& call) {
  const std::string& id = call.names.at("id");
  const Duration delay = node::parse_switchover(call.request.body);
  if (const std::string host = node::host_in(id); !host.empty() && !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  const node::ClusterMigration migration = co_await service.cluster.switch_over_here(id, delay);
  co_return migration_response(migration);
}

Task<Response> get_events(Service&, const Call&) {
  Response response;
  response.type = "text/event-stream";
  response.events = true;
  co_return response;
}

Task<Response> get_openapi(Service& service, const Call&) {
  co_return text_response(openapi(service.cluster.node().config().version));
}

Task<Response> get_metrics(Service& service, const Call&) {
  const node::ClusterStatePtr whole = co_await service.cluster.whole(), here = co_await service.cluster.here();
  std::optional<ProcessFigures> process;
  if (service.process) process = service.process();
  node::Findings findings = co_await local_findings(service);
  std::ranges::move(node::check_cluster(service.cluster.node(), *whole), std::back_inserter(findings));
  co_return text_response(service.metrics.text(*here, *whole, process ? &*process : nullptr) +
                              service.metrics.health_text(findings) + slo_metrics(service),
                          200, "text/plain; version=0.0.4; charset=utf-8");
}

Task<Response> get_livez(Service&, const Call&) { co_return text_response("alive\n", 200, "text/plain"); }

Task<Response> get_readyz(Service& service, const Call&) {
  const bool ready = service.cluster.node().ready();
  co_return text_response(ready ? "ready\n" : "not ready: recovering the state of the previous run\n",
                          ready ? 200 : 503, "text/plain");
}

}  // namespace dwcp::api
