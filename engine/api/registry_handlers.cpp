// What the routes of the registry do. Each host answers for itself: who is asked about the majority may not have it.
#include <algorithm>

#include "engine/acp/domain/domain.hpp"
#include "engine/api/edge_service.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/api/messages/registry.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::api {
namespace {

node::Registry& registry_of(Service& service) { return service.cluster.node().registry(); }

v1::Registry registry_message(Service& service) {
  const node::Registry& registry = registry_of(service);
  const acp::ServiceStatus status = registry.status();
  const auto age_of = [now = service.cluster.node().platform().now()](const std::optional<TimePoint>& since) {
    return since ? std::optional(now - *since) : std::nullopt;
  };
  const node::Fence* fence = registry.fence();
  const std::vector<acp::Guest> guests = registry.known().guests();
  v1::Registry message{
      .part = std::string(acp::name_of(status.part)),
      .leader = status.leader.text,
      .term = status.term,
      .decided = status.decided,
      .commit = status.commit == Duration(0) ? std::nullopt : std::optional(status.commit),
      .no_majority = age_of(status.no_majority_since),
      .trouble = status.trouble,
      .guests = guests.size(),
      .protected_guests = static_cast<std::size_t>(std::ranges::count(guests, true, &acp::Guest::restart)),
      .fence = fence ? fence->program() : "",
      .fence_trouble = fence ? fence->trouble() : "",
      .protocol = std::string(status.protocol),
      .may_lie = status.may_lie,
      .passes_on = status.passes_on};
  for (const acp::GroupStatus& group : registry.groups()) {
    std::vector<std::string> names;
    std::ranges::transform(group.hosts, std::back_inserter(names), &NodeId::text);
    message.groups.push_back({group.domain, names, group.guests, group.is_own, group.status.leader.text,
                              age_of(group.status.no_majority_since), group.status.trouble});
  }
  for (const NodeId& host : registry.known().dead()) message.lost.push_back(host.text);
  for (const acp::HostStatus& host : status.hosts)
    message.hosts.push_back({host.host.text, std::string(acp::name_of(host.part)), host.witness, host.durable,
                             host.silent_for, host.domain});
  for (const node::KeptPlan& plan : service.plans.kept())
    message.plans.push_back({plan.id, plan.host, node::subject_of(plan.wish), plan.by, plan.asked_by, plan.asked_at});
  for (const node::Restarts::Waiting& guest : registry.restarts().waiting())
    message.waiting.push_back({guest.name, guest.guest, guest.owner.text, guest.next.text, guest.text()});
  return message;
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
      const v1::Registry reported = co_await ask_host(service.peers, host.name, v1::get_registry());
      theirs = reported.decided;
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

Task<std::string> ask_busy_host(Service& service, std::string host, v1::HttpCall query) {
  node::Node& node = service.cluster.node();
  for (Duration limit = HttpPeers::patience;; limit *= 2) {
    try {
      co_return co_await platform::with_deadline(node.platform(), limit, "a response",
                                                 send_to(service.peers, host, query));
    } catch (const Error& error) {
      const auto member = node.neighbours().member(host);
      const bool is_dead = member && member->state == ass::State::dead;
      if (error.code() != Errc::timed_out || is_dead || limit > HttpPeers::patience) throw;
    }
  }
}

// By a request of its own: the cached view may predate the host's return.
Task<bool> host_answers(Service& service, std::string host) {
  if (host == service.cluster.name()) co_return true;
  try {
    v1::HttpCall query = v1::get_liveness();
    co_await ask_busy_host(service, std::move(host), std::move(query));
    co_return true;
  } catch (const Error&) {
    co_return false;
  }
}

Task<void> require_unreachable(Service& service, std::string host) {
  const bool is_up = co_await host_answers(service, host);
  if (is_up) throw Error(ErrorKind::still_active, "host '" + host + "' answers, so it is not lost; stop it first");
}

namespace {

Task<Response> get_registry(Service& service, CallTo<v1::get_registry> call) {
  co_await registry_of(service).check_alarms();
  co_return call.reply(registry_message(service));
}

Task<Response> begin_registry(Service& service, CallTo<v1::begin_registry> call) {
  co_await registry_of(service).begin();
  co_return call.reply(registry_message(service));
}

Task<Response> leave_registry(Service& service, CallTo<v1::leave_registry> call) {
  co_await registry_of(service).leave();
  co_return call.reply(registry_message(service));
}

Task<Response> recover_registry(Service& service, CallTo<v1::recover_registry> call) {
  const std::vector<std::string> discarded = co_await discarded_by_recovery(service);
  co_await registry_of(service).recover();
  v1::Registry message = registry_message(service);
  message.discarded = discarded;
  co_return call.reply(message);
}

Task<Response> lose_host(Service& service, CallTo<v1::mark_host_lost> call) {
  const std::string& host = call.names.at("name");
  if (is_managed_edge(service.cluster.node(), host))
    throw Error(ErrorKind::not_supported,
                "'" + host + "' is an edge host, whose guests never fail over; 'dwcp cluster remove' revokes it");
  co_await require_unreachable(service, host);
  co_await registry_of(service).bury(host);
  co_return call.reply(registry_message(service));
}

Task<Response> return_host(Service& service, CallTo<v1::mark_host_back> call) {
  co_await registry_of(service).revive(call.names.at("name"));
  co_return call.reply(registry_message(service));
}

Task<Response> remove_host(Service& service, CallTo<v1::remove_host> call) {
  const std::string& host = call.names.at("name");
  if (is_managed_edge(service.cluster.node(), host)) {
    co_await remove_edge(service, host);
    co_return call.reply(registry_message(service));
  }
  co_await require_unreachable(service, host);
  co_await registry_of(service).remove(host);
  if (service.cluster.node().config().agent.credentials) co_await revoke_name(service, host);
  co_return call.reply(registry_message(service));
}

}  // namespace

std::vector<Route> registry_routes() {
  return {route<get_registry>(), route<begin_registry>(), route<leave_registry>(), route<recover_registry>(),
          route<lose_host>(),    route<return_host>(),    route<remove_host>()};
}

}  // namespace dwcp::api
