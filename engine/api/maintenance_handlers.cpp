// Maintenance mode: closing and releasing hosts.
#include <algorithm>

#include "engine/api/documents.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/api/messages/plans.hpp"
#include "engine/api/peer_calls.hpp"
#include "engine/node/plans/plans.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/rollout/store.hpp"

namespace dwcp::api {
namespace {

using node::Hold;

// The newest plan of `host` that is the plan `id`, or resumes it.
std::optional<node::Plan> newest_run(const std::vector<node::Plan>& plans, const std::string& host,
                                     const std::string& id) {
  const auto found = std::ranges::find_if(
      plans, [&](const node::Plan& plan) { return plan.host == host && (plan.id == id || plan.instead_of == id); });
  return found == plans.end() ? std::nullopt : std::optional(*found);
}

// None: the host does not answer.
Task<std::optional<std::vector<node::Plan>>> plans_of(Service& service, std::string host) {
  if (host == service.cluster.name()) {
    const node::ClusterStatePtr state = co_await service.cluster.here();
    co_return *state->plans;
  }
  try {
    const auto call = v1::list_plans().here();
    const auto list = co_await ask_host(service.peers, host, call);
    co_return list.items;
  } catch (const Error&) {
    co_return std::nullopt;
  }
}

// False if the registry cannot be read now, or if there is none.
Task<bool> refresh_registry(node::Node& node) {
  if (!node.has_registry()) co_return false;
  try {
    co_await node.registry().refresh();
    co_return true;
  } catch (const Error&) {
    co_return false;
  }
}

// The agent that runs a plan knows best. If that has restarted or does not answer, the registry says whether the plan
// will be resumed. What nobody knows counts as running.
Task<bool> may_be_running(Service& service, std::string id) {
  const bool is_current = co_await refresh_registry(service.cluster.node());
  const std::vector<node::KeptPlan> kept = service.plans.kept();
  const auto record = std::ranges::find(kept, id, &node::KeptPlan::id);
  const bool is_kept = record != kept.end();
  const std::string host = is_kept ? record->host : node::host_in(id);
  const std::optional<std::vector<node::Plan>> plans = co_await plans_of(service, host);
  if (plans) {
    const std::optional<node::Plan> plan = newest_run(*plans, host, id);
    // An agent that was cut off has left its plan to be resumed.
    co_return (plan && plan->state == node::PlanState::running) || (is_kept && !(plan && plan->outlives));
  }
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  const std::optional<node::Plan> last_seen = newest_run(*state->plans, host, id);
  if (is_kept) co_return true;
  if (last_seen && (last_seen->state == node::PlanState::ended || last_seen->state == node::PlanState::cancelled))
    co_return false;
  if (!is_current) co_return std::ranges::contains(*state->hosts, host, &node::ClusterHost::name);
  // The registry does not keep every plan.
  co_return last_seen && !last_seen->outlives && !service.cluster.node().registry().known().is_dead(NodeId(host));
}

// From its trial on, a host has passed its checks.
bool is_held_by_rollout(node::Node& node, const std::string& host) {
  if (!node.has_registry()) return false;
  node::Rollout rollout = node::stored_rollout(node);
  return rollout.is_active() && rollout.in_batch(host) && rollout.step < node::Rollout::Step::trial;
}

// Ends the holds of operators, and those that a plan or a rollout has left behind.
Task<void> release_as_operator(Service& service) {
  node::Node& node = service.cluster.node();
  const std::string self = service.cluster.name();
  std::vector<Hold> ending;
  const std::vector<Hold> holds = node.holds();
  for (const Hold& hold : holds) {
    bool stays = false;
    if (hold.owner.starts_with(Hold::plan_prefix)) {
      stays = co_await may_be_running(service, hold.owner.substr(Hold::plan_prefix.size()));
    } else if (hold.owner == Hold::by_rollout || hold.owner == Hold::by_hook) {
      if (node.has_registry()) co_await node.registry().refresh();
      stays = is_held_by_rollout(node, self);
    }
    if (!stays) ending.push_back(hold);
  }
  std::function<bool(const Hold&)> ends = [ending](const Hold& hold) { return std::ranges::contains(ending, hold); };
  const auto deferred = node.has_registry() ? node.registry().deferred_hold(self) : std::nullopt;
  if (deferred && ends(*deferred)) co_await node.registry().defer_hold(self, std::nullopt);
  co_await node.door().release(std::move(ends));
}

Task<Response> change_hold(Service& service, const Call& call, v1::HoldOptions options, bool held) {
  const std::string& host = call.names.at("name");
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  if (host != service.cluster.name())
    throw Error(Errc::not_found, "this host is '" + service.cluster.name() + "', not '" + host + "'; omit '?here'");
  const bool of_operator = options.owner.empty();
  if (!of_operator && options.owner != Hold::by_rollout && !options.owner.starts_with(Hold::plan_prefix))
    fields::reject("owner", options.owner, "'rollout' or 'plan ID'");
  Hold hold{of_operator ? Hold::by_operator : options.owner, call.caller.name, options.reason};
  if (of_operator && !held)
    co_await release_as_operator(service);
  else
    co_await service.cluster.hold(host, held, std::move(hold));
  const node::ClusterStatePtr state = co_await service.cluster.here();
  co_return text_response(text_of(state->hosts->front(), service.cluster.node().platform().now()));
}

Task<Response> release_host(Service& service, CallTo<v1::release_host> call) {
  co_return co_await change_hold(service, call, call.query, false);
}

Task<Response> close_host(Service& service, CallTo<v1::close_host> call) {
  co_return co_await change_hold(service, call, call.query, true);
}

}  // namespace

std::vector<Route> maintenance_routes() { return {route<release_host>(), route<close_host>()}; }

}  // namespace dwcp::api
