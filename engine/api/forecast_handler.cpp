// What moving a guest would take, asked of any host: the one that has it answers.
#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/messages/migrations.hpp"
#include "engine/node/forecasts/forecast.hpp"

namespace dwcp::api {
namespace {

node::Order order_of(const Call& call, const v1::ForecastOptions& options) {
  if (call.request.query.contains("try_path"))
    throw Error(Errc::bad_value, "'try_path' is deprecated; leave it out, and use POST to measure the path first");
  node::Order order = options.order;
  order.vm = VmId(call.names.at("guest"));
  node::messages::check_options(order);
  return order;
}

template <const auto& operation>
Task<Response> disk_index(Service& service, CallTo<operation> call) {
  node::Order order = order_of(call, call.query);
  if (order.to.empty()) throw Error(Errc::bad_value, "'to' is missing; name the destination of the migration");
  if (!call.here) {
    const node::ClusterStatePtr state = co_await service.cluster.current_for(order.vm.text);
    const std::string host = node::find_guest(*state, order.vm.text).host;
    if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  }
  const node::ClusterStatePtr own = co_await service.cluster.here();
  order.vm = VmId(node::find_guest(*own, order.vm.text).name);
  const lookup::IndexRequest request{call.request.method == "POST"};
  const migration::Precheck checked = co_await service.cluster.node().precheck(order, request);
  if (!checked.refusal.empty()) throw Error(Errc::refused, checked.refusal);
  if (!checked.skipped.empty())
    throw Error(Errc::unreachable, "host '" + order.to + "' was not asked: " + checked.skipped);
  const lookup::IndexStatus& index = checked.index;
  v1::DiskIndex message{order.vm.text,
                        order.to,
                        index.state,
                        index.allocated,
                        index.state == lookup::IndexState::ready ? index.allocated : index.indexed,
                        index.problem};
  if (index.state == lookup::IndexState::unusable)
    message.problem =
        "the guest has no shared disk that is unencrypted and raw or qcow2, or one of the agents is older or has "
        "encoding.disk_lookups off; disks that a migration copies need no index";
  co_return call.reply(message);
}

template <const auto& operation>
Task<Response> forecast_migration(Service& service, CallTo<operation> call) {
  node::Order order = order_of(call, call.query);
  if (!call.here) {
    const node::ClusterStatePtr state = co_await service.cluster.current_for(order.vm.text);
    const std::string host = node::find_guest(*state, order.vm.text).host;
    if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  }
  if (order.to.empty()) order.to = co_await best_place(service, order.vm.text);
  // What sends that much is an order, and no question.
  if (call.request.method == "POST") co_await service.cluster.node().forecaster().try_path(order.to);
  const node::Foretold said =
      co_await node::forecast(service.cluster, std::move(order), node::Look::measure, call.query.beside);
  co_return call.reply(v1::forecast_message(said));
}

}  // namespace

std::vector<Route> forecast_routes() {
  return {route<forecast_migration<v1::get_forecast>>(), route<forecast_migration<v1::probe_forecast>>(),
          route<disk_index<v1::get_disk_index>>(), route<disk_index<v1::build_disk_index>>()};
}

}  // namespace dwcp::api
