// What the routes of the registry do. Each host answers for itself: who is asked about the majority may not have it.
#include <algorithm>

#include "engine/acp/domain/domain.hpp"
#include "engine/api/edge_service.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/json_text.hpp"
#include "engine/node/assembly/registry.hpp"
#include "engine/node/view/edge_hosts.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::api {
namespace {

node::Registry& registry_of(Service& service) { return service.cluster.node().registry(); }

Json text_or_null(const std::string& text) { return text.empty() ? Json() : Json(text); }

Response registry_response(Service& service, unsigned status = 200, const std::vector<std::string>& discarded = {}) {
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
               {"waiting", std::move(waiting)},
               {"discarded", discarded}}),
      status);
}

Task<std::vector<std::string>> discarded_by_recovery(Service& service) {
  const acp::ServiceStatus own = registry_of(service).status();
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  std::vector<std::string> lines;
  for (const node::ClusterHost& host : *state->hosts) {
    if (host.name == service.cluster.name() || node::is_edge(host)) continue;
    const auto member = std::ranges::find(own.hosts, NodeId(host.name), &acp::HostStatus::host);
    const bool known = member != own.hosts.end();
    std::uint64_t theirs = known ? member->durable : 0;
    try {
      if (host.presence != node::Presence::alive) throw Error(Errc::unreachable, host.text);
      const std::string body = co_await service.peers.request(host.name, "GET", "/v1/registry");
      theirs = Json::parse(body).value("decided", theirs);
    } catch (const Error&) {
      if (!known || member->part != acp::Part::asks)
        lines.push_back("the vote of " + host.name + ", and any decision after number " + std::to_string(own.decided) +
                        " that only it has");
    }
    if (theirs > own.decided)
      lines.push_back("up to " + std::to_string(theirs - own.decided) + " decisions that " + host.name +
                      " has and this host lacks");
  }
  for (const node::ClusterGuest& guest : *state->guests) {
    const acp::Guest* entry = registry_of(service).known().guest(guest.uuid);
    if (guest.restarts && !(entry && entry->restart)) lines.push_back("the protection of " + guest.name);
  }
  co_return lines;
}

}  // namespace

// By a request of its own: the cached view may predate the host's return.
Task<bool> host_answers(Service& service, std::string host) {
  try {
    if (host != service.cluster.name())
      co_await platform::with_deadline(service.cluster.node().platform(), HttpPeers::patience, "a response",
                                       service.peers.request(host, "GET", "/livez"));
  } catch (const Error&) {
    co_return false;
  }
  co_return true;
}

Task<void> require_unreachable(Service& service, std::string host) {
  const bool is_up = co_await host_answers(service, host);
  if (is_up) throw Error(Errc::ownership_conflict, "host '" + host + "' answers, so it is not lost; stop it first");
}

Task<Response> get_registry(Service& service, const Call&) {
  co_await registry_of(service).check_alarms();
  co_return registry_response(service);
}

Task<Response> begin_registry(Service& service, const Call&) {
  co_await registry_of(service).begin();
  co_return registry_response(service, 201);
}

Task<Response> leave_registry(Service& service, const Call&) {
  co_await registry_of(service).leave();
  co_return registry_response(service);
}

Task<Response> recover_registry(Service& service, const Call&) {
  const std::vector<std::string> discarded = co_await discarded_by_recovery(service);
  co_await registry_of(service).recover();
  co_return registry_response(service, 200, discarded);
}

Task<Response> lose_host(Service& service, const Call& call) {
  const std::string& host = call.names.at("name");
  if (is_managed_edge(service.cluster.node(), host))
    throw Error(Errc::refused,
                "'" + host + "' is an edge host, whose guests never fail over; 'dwcp cluster remove' revokes it");
  co_await require_unreachable(service, host);
  co_await registry_of(service).bury(host);
  co_return registry_response(service);
}

Task<Response> remove_host(Service& service, const Call& call) {
  const std::string& host = call.names.at("name");
  if (is_managed_edge(service.cluster.node(), host)) {
    co_await remove_edge(service, host);
    co_return registry_response(service);
  }
  co_await require_unreachable(service, host);
  co_await registry_of(service).remove(host);
  if (service.cluster.node().config().agent.credentials) co_await revoke_name(service, host);
  co_return registry_response(service);
}

Task<Response> return_host(Service& service, const Call& call) {
  co_await registry_of(service).revive(call.names.at("name"));
  co_return registry_response(service);
}

}  // namespace dwcp::api
