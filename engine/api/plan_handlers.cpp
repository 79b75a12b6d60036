// What the routes of plans do. A plan is its host's: others pass on what is asked of it.
#include <algorithm>

#include "engine/api/edge_service.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/api/messages/plans.hpp"
#include "engine/base/percent.hpp"
#include "engine/node/plans/plans.hpp"

namespace dwcp::api {
namespace {

Response plan_response(const node::Plan& plan, unsigned status) {
  Response response = text_response(text_of(plan), status);
  response.headers.emplace_back("Location", "/v1/plans/" + percent_encoded(plan.id));
  return response;
}

// What is asked of a plan that another agent goes on with, because its own died, is asked of that one.
Task<Response> of_heir(Service& service, const Call& call, Handler handler, std::string_view action = {}) {
  const std::string& id = call.names.at("id");
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  const auto heir = std::ranges::find(*state->plans, id, &node::Plan::instead_of);
  if (call.here || heir == state->plans->end()) co_return co_await handler(service, call);
  Request request = call.request;
  request.target = "/v1/plans/" + percent_encoded(heir->id) + std::string(action);
  request.query.clear();
  const Call other{request, call.caller, {{"id", heir->id}}};
  co_return co_await handler(service, other);
}

// Its host knows best: others hear of it a moment later.
Task<Response> look_at_plan(Service& service, const Call& call) {
  const std::string& id = call.names.at("id");
  if (const std::string host = node::host_in(id); !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  const node::ClusterStatePtr state = co_await service.cluster.here();
  const auto found = std::ranges::find(*state->plans, id, &node::Plan::id);
  if (found == state->plans->end())
    throw Error(Errc::not_found, "there is no plan '" + id + "': the ID is unknown or has expired");
  co_return text_response(text_of(*found));
}

Task<Response> call_off(Service& service, const Call& call) {
  const std::string& id = call.names.at("id");
  if (const std::string host = node::host_in(id); !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  co_return plan_response(*service.plans.cancel(id), 202);
}

Task<Response> schedule_switchover(Service& service, const Call& call) {
  const std::string& id = call.names.at("id");
  const v1::SwitchoverRequest request = CallTo<v1::switch_over_plan>(call).body;
  if (const std::string host = node::host_in(id); !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  node::PlanPtr plan;
  if (const auto at = time_of_day_in(request))
    plan = co_await service.plans.switch_over(id, *at);
  else
    plan = co_await service.plans.switch_over(id, request.delay);
  co_return plan_response(*plan, 202);
}

Task<Response> get_plan(Service& service, CallTo<v1::get_plan> call) {
  co_return co_await of_heir(service, call, look_at_plan);
}

Task<Response> post_plan(Service& service, CallTo<v1::create_plan> call) {
  const node::PlanWish wish = v1::wish_of(call.body);
  std::string host = service.cluster.name();  // others' guests are moved from here, too
  if (wish.what == node::PlanWish::What::host) host = wish.name;
  if (wish.what == node::PlanWish::What::guest) {
    const node::ClusterStatePtr state = co_await service.cluster.current_for(wish.name);
    host = node::find_guest(*state, wish.name).host;
  }
  if (is_managed_edge(service.cluster.node(), host)) host = service.cluster.name();  // it sees only its own site
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  co_await service.cluster.recheck();
  const node::PlanPtr plan = co_await service.plans.make(wish, call.caller.name, call.body.within);
  service.tracer.plan_created(plan->id, find(call.request.headers, "traceparent"));
  co_return plan_response(*plan, 201);
}

Task<Response> run_plan(Service& service, CallTo<v1::run_plan> call) {
  const std::string& id = call.names.at("id");
  if (const std::string host = node::host_in(id); !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  const TimePoint requested = service.cluster.node().platform().now();
  const node::PlanPtr plan = co_await service.plans.begin(id);
  service.tracer.plan_started(*plan, find(call.request.headers, "traceparent"), requested);
  co_return plan_response(*plan, 202);
}

Task<Response> switch_over_plan(Service& service, CallTo<v1::switch_over_plan> call) {
  co_return co_await of_heir(service, call, schedule_switchover, "/switchover");
}

Task<Response> delete_plan(Service& service, CallTo<v1::cancel_plan> call) {
  co_return co_await of_heir(service, call, call_off);
}

}  // namespace

std::vector<Route> plan_routes() {
  return {route<get_plan>(), route<post_plan>(), route<run_plan>(), route<switch_over_plan>(), route<delete_plan>()};
}

}  // namespace dwcp::api
