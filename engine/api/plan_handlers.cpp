// What the routes of plans do. A plan is its host's: others pass on what is asked of it.
#include <algorithm>

#include "engine/api/edge_service.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/json_text.hpp"
#include "engine/api/plan_request.hpp"
#include "engine/api/reading.hpp"
#include "engine/base/percent.hpp"
#include "engine/node/control/control_request.hpp"
#include "engine/node/plans/plans.hpp"

namespace dwcp::api {
namespace {

Response plan_response(const node::Plan& plan, unsigned status) {
  Response response = text_response(text_of(plan), status);
  response.headers.emplace_back("Location", "/v1/plans/" + percent_encoded(plan.id));
  return response;
}

}  // namespace

bool is_here(const Service& service, const Call& call, const std::string& host) {
  return call.here || host == service.cluster.name();
}

// To the host whose matter it is.
Task<Response> pass_on(Service& service, const Call& call, std::string host) {
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  if (std::ranges::find(*state->hosts, host, &node::ClusterHost::name) == state->hosts->end())
    throw Error(Errc::not_found, "the cluster has no host '" + host + "'");
  Answer answer = co_await service.peers.pass_on(host, call.request, call.caller.name);
  if (answer.status == 404)
    if (const Failure failure = failure_in(answer, host); failure.code == Errc::refused)  // it lacks the route
      throw Error(Errc::not_found, failure.detail);
  if (call.request.method != "GET") service.cluster.has_moved(host);
  Response response =
      text_response(std::move(answer.body), answer.status, std::string(find(answer.headers, "Content-Type")));
  for (const char* name : {"Location", "Retry-After", "Idempotent-Replayed"})
    if (const std::string_view value = find(answer.headers, name); !value.empty())
      response.headers.emplace_back(name, value);
  co_return response;
}

Task<Response> handle_on_chosen_host(Service& service, const Call& call, Handler handler) {
  const auto host = call.request.query.find("host");
  if (host == call.request.query.end() || host->second == service.cluster.name())
    co_return co_await handler(service, call);
  Request request = call.request;  // older agents do not know the parameter
  request.target.erase(request.target.find('?'));
  request.query.clear();
  const Call forwarded{request, call.caller, call.names};
  co_return co_await pass_on(service, forwarded, host->second);
}

namespace {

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
  const Duration delay = node::parse_switchover(call.request.body);
  if (const std::string host = node::host_in(id); !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  const node::PlanPtr plan = co_await service.plans.switch_over(id, delay);
  co_return plan_response(*plan, 202);
}

}  // namespace

Task<Response> switch_over_plan(Service& service, const Call& call) {
  return of_heir(service, call, schedule_switchover, "/switchover");
}
Task<Response> get_plan(Service& service, const Call& call) { return of_heir(service, call, look_at_plan); }
Task<Response> delete_plan(Service& service, const Call& call) { return of_heir(service, call, call_off); }

Task<Response> post_plan(Service& service, const Call& call) {
  const PlanRequest wanted = parse_plan_request(call.request.body);
  std::string host = service.cluster.name();  // others' guests are moved from here, too
  if (wanted.wish.what == node::PlanWish::What::host) host = wanted.wish.name;
  if (wanted.wish.what == node::PlanWish::What::guest) {
    const node::ClusterStatePtr state = co_await service.cluster.whole();
    host = node::find_guest(*state, wanted.wish.name).host;
  }
  if (is_managed_edge(service.cluster.node(), host)) host = service.cluster.name();  // it sees only its own site
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  co_await service.cluster.recheck();
  const node::PlanPtr plan = co_await service.plans.make(wanted.wish, call.caller.name, wanted.within);
  service.tracer.plan_created(plan->id, find(call.request.headers, "traceparent"));
  co_return plan_response(*plan, 201);
}

Task<Response> run_plan(Service& service, const Call& call) {
  const std::string& id = call.names.at("id");
  if (const std::string host = node::host_in(id); !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  const TimePoint requested = service.cluster.node().platform().now();
  const node::PlanPtr plan = co_await service.plans.begin(id);
  service.tracer.plan_started(*plan, find(call.request.headers, "traceparent"), requested);
  co_return plan_response(*plan, 202);
}

namespace {

Task<Response> take_guests(Service& service, const Call& call, bool yes) {
  const std::string& host = call.names.at("name");
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  if (host != service.cluster.name())
    throw Error(Errc::not_found, "this host is '" + service.cluster.name() + "', not '" + host + "'; omit '?here'");
  co_await service.cluster.take_guests(service.cluster.name(), yes, call.caller.name);
  const node::ClusterStatePtr state = co_await service.cluster.here();
  co_return text_response(text_of(state->hosts->front(), service.cluster.node().platform().now()));
}

}  // namespace

Task<Response> release_host(Service& service, const Call& call) { return take_guests(service, call, true); }
Task<Response> close_host(Service& service, const Call& call) { return take_guests(service, call, false); }

}  // namespace dwcp::api
