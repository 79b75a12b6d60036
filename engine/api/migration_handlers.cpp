// Starts, changes and shows migrations.
#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/http_peers.hpp"
#include "engine/api/messages/migrations.hpp"
#include "engine/base/percent.hpp"
#include "engine/node/messages/control_request.hpp"
#include "engine/node/plans/rule_book.hpp"

namespace dwcp::api {
namespace {

// The host that forwards a request starts its own timeout before it connects.
constexpr Duration forwarded_request_lifetime = HttpPeers::order_patience - std::chrono::seconds(1);

Response migration_response(const node::ClusterMigration& migration) {
  Response response = text_response(text_of(migration), 202);
  response.headers.emplace_back("Location", "/v1/migrations/" + percent_encoded(migration.id));
  return response;
}

}  // namespace

Task<std::string> best_place(Service& service, std::string guest) {
  co_await service.cluster.recheck();
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  node::RuleBook book(service.cluster.node());
  const node::GuestRules rules = co_await book.rules();
  const node::Plan plan = node::plan_placement(*state, guest, rules);
  if (plan.moves.empty())
    throw Error(ErrorKind::no_destination, "guest '" + guest + "' stays: " + plan.stay.front().reason);
  if (plan.moves.size() > 1)
    throw Error(ErrorKind::no_destination,
                "guest '" + guest +
                    "' can only migrate if other guests do too: " + std::to_string(plan.moves.size() - 1) +
                    " of them; use a plan (POST /v1/plans) to migrate all, or set 'to' to migrate only this guest");
  co_return plan.moves.front().to;
}

namespace {

Task<Response> get_migration(Service& service, CallTo<v1::get_migration> call) {
  const node::ClusterStatePtr state = co_await state_for(service, call);
  const std::string& id = call.names.at("id");
  const auto found = std::ranges::find(*state->migrations, id, &node::ClusterMigration::id);
  if (found != state->migrations->end()) co_return call.reply(*found);
  // One that has just begun elsewhere is not heard of yet.
  if (const std::string host = node::host_in(id); !host.empty() && !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  throw Error(Errc::not_found, "there is no migration '" + id + "': the ID is unknown or has expired");
}

Task<Response> post_migration(Service& service, CallTo<v1::create_migration> call) {
  node::Order order = static_cast<const node::Order&>(call.body);
  node::messages::check_options(order);
  if (order.to.empty()) order.to = co_await best_place(service, order.vm.text);
  order.asked_by = call.caller.name;
  if (call.here && is_host(call.caller))
    order.accept_by = service.cluster.node().platform().now() + forwarded_request_lifetime;
  order.traceparent = find(call.request.headers, "traceparent");
  // The source must store the idempotency key too, in case this agent fails.
  if (!call.here && !find(call.request.headers, forwarded_key_header).empty()) {
    const node::ClusterStatePtr state = co_await service.cluster.current_for(order.vm.text);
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

Task<Response> delete_migration(Service& service, CallTo<v1::cancel_migration> call) {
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

Task<Response> tune_migration(Service& service, CallTo<v1::tune_migration> call) {
  const std::string& id = call.names.at("id");
  check_tuning(call.body);
  if (const std::string host = node::host_in(id); !host.empty() && !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  co_return migration_response(service.cluster.tune_here(id, call.body));
}

Task<Response> switch_over_migration(Service& service, CallTo<v1::switch_over_migration> call) {
  const std::string& id = call.names.at("id");
  if (const std::string host = node::host_in(id); !host.empty() && !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  node::ClusterMigration migration;
  if (const auto at = time_of_day_in(call.body))
    migration = co_await service.cluster.switch_over_here(id, *at);
  else
    migration = co_await service.cluster.switch_over_here(id, call.body.delay);
  co_return migration_response(migration);
}

}  // namespace

std::vector<Route> migration_routes() {
  return {route<get_migration>(), route<post_migration>(), route<delete_migration>(), route<tune_migration>(),
          route<switch_over_migration>()};
}

}  // namespace dwcp::api
