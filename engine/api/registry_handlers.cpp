// What the routes of the registry do. Each host answers for itself: who is asked about the majority may not have it.
#include <algorithm>

#include "engine/acp/domain/domain.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/json_text.hpp"
#include "engine/node/assembly/registry.hpp"

namespace dwcp::api {
namespace {

node::Registry& registry_of(Service& service) { return service.cluster.node().registry(); }

Json text_or_null(const std::string& text) { return text.empty() ? Json() : Json(text); }

Response registry_response(Service& service, unsigned status = 200) {
  const node::Registry& registry = registry_of(service);
  const acp::ServiceStatus now = registry.status();
  Json hosts = Json::array();
  for (const acp::HostStatus& host : now.hosts)
    hosts.push_back({{"name", host.host.text},
                     {"part", acp::name_of(host.part)},
                     {"witness", host.witness},
                     {"durable", host.durable},
                     {"silent_s", to_seconds(host.silent_for)},
                     {"domain", text_or_null(host.domain)}});
  Json lost = Json::array();
  for (const NodeId& host : registry.known().dead()) lost.push_back(host.text);
  Json plans = Json::array();
  for (const node::KeptPlan& plan : service.plans.kept())
    plans.push_back({{"id", plan.id},
                     {"host", plan.host},
                     {"subject", node::subject_of(plan.wish)},
                     {"by", text_or_null(plan.by)},
                     {"asked_by", plan.asked_by},
                     {"asked_at", plan.asked_at}});
  Json waiting = Json::array();
  for (const node::Restarts::Waiting& guest : registry.restarts().waiting())
    waiting.push_back({{"name", guest.name},
                       {"uuid", guest.guest},
                       {"host", guest.owner.text},
                       {"next", text_or_null(guest.next.text)},
                       {"text", guest.text()}});
  const TimePoint time = service.cluster.node().platform().now();
  Json groups = Json::array();
  for (const acp::GroupStatus& group : registry.groups()) {
    Json names = Json::array();
    for (const NodeId& host : group.hosts) names.push_back(host.text);
    const auto& away = group.status.no_majority_since;
    groups.push_back({{"domain", group.domain},
                      {"hosts", std::move(names)},
                      {"guests", group.guests},
                      {"here", group.is_own},
                      {"leader", text_or_null(group.status.leader.text)},
                      {"no_majority_s", away ? Json(to_seconds(time - *away)) : Json()},
                      {"trouble", group.status.trouble}});
  }
  const node::Fence* fence = registry.fence();
  const std::vector<acp::Guest> guests = registry.known().guests();
  return text_response(
      to_text({{"part", acp::name_of(now.part)},
               {"leader", text_or_null(now.leader.text)},
               {"term", now.term},
               {"decided", now.decided},
               {"commit_s", now.commit == Duration(0) ? Json() : Json(to_seconds(now.commit))},
               {"no_majority_s", now.no_majority_since ? Json(to_seconds(time - *now.no_majority_since)) : Json()},
               {"trouble", now.trouble},
               {"guests", guests.size()},
               {"protected", std::ranges::count(guests, true, &acp::Guest::restart)},
               {"fence", fence ? Json(fence->program()) : Json()},
               {"fence_trouble", fence ? fence->trouble() : ""},
               {"protocol", now.protocol},
               {"may_lie", now.may_lie},
               {"passes_on", now.passes_on},
               {"groups", std::move(groups)},
               {"lost", std::move(lost)},
               {"hosts", std::move(hosts)},
               {"plans", std::move(plans)},
               {"waiting", std::move(waiting)}}),
      status);
}

}  // namespace

Task<Response> get_registry(Service& service, const Call&) { co_return registry_response(service); }

Task<Response> begin_registry(Service& service, const Call&) {
  co_await registry_of(service).begin();
  co_return registry_response(service, 201);
}

Task<Response> leave_registry(Service& service, const Call&) {
  co_await registry_of(service).leave();
  co_return registry_response(service);
}

Task<Response> recover_registry(Service& service, const Call&) {
  co_await registry_of(service).recover();
  co_return registry_response(service);
}

Task<Response> lose_host(Service& service, const Call& call) {
  const std::string& host = call.names.at("name");
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  for (const node::ClusterHost& known : *state->hosts)
    if (known.name == host && known.presence == node::Presence::alive)
      throw Error(Errc::ownership_conflict, "host '" + host + "' answers, so it is not lost; stop it first");
  co_await registry_of(service).bury(host);
  co_return registry_response(service);
}

Task<Response> return_host(Service& service, const Call& call) {
  co_await registry_of(service).revive(call.names.at("name"));
  co_return registry_response(service);
}

}  // namespace dwcp::api
