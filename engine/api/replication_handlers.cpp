#include "engine/api/replication_handlers.hpp"

#include <algorithm>

#include "engine/api/problem.hpp"
#include "engine/archive/url.hpp"
#include "engine/node/plans/replica_placement.hpp"
#include "engine/node/recovery/service.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/rollout/cluster_version.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::api {
namespace {

using node::ClusterReplication;
using GuestNames = std::map<std::string, std::string>;  // by UUID

std::string replicated_uuid(const GuestNames& names, const std::string& guest) {
  if (names.contains(guest)) return guest;
  std::string found;
  for (const auto& [uuid, name] : names) {
    if (name != guest) continue;
    if (!found.empty())
      throw Error(ErrorKind::ambiguous,
                  "several guests are named '" + guest + "', such as " + found + " and " + uuid + "; specify the UUID");
    found = uuid;
  }
  if (found.empty())
    throw Error(Errc::not_found,
                "no guest '" + guest + "' is replicated; start with 'dwcp replicate " + guest + " --to HOST|SITE'");
  return found;
}

ClusterReplication replication_named(const std::vector<ClusterReplication>& all, const std::string& guest) {
  GuestNames names;
  for (const ClusterReplication& one : all) names[one.uuid] = one.guest;
  return *std::ranges::find(all, replicated_uuid(names, guest), &ClusterReplication::uuid);
}

// Also finds a guest of which only disks are left.
Task<ClusterReplication> find_replication(Service& service, std::string guest) {
  co_await refresh_policies(service);
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  std::vector<ClusterReplication> all = *state->replications;
  std::ranges::move(node::merge_replications(service.cluster.node().replication().policies(), {}),
                    std::back_inserter(all));
  co_return replication_named(all, guest);
}

Task<void> fetch_report(Service& service, std::string uuid, node::HostPart& part, bool insist) {
  node::Node& node = service.cluster.node();
  std::vector<ClusterReplication> reports;
  try {
    if (part.host == service.cluster.name()) {
      reports = node::local_replications(node, uuid);
    } else {
      const v1::HttpCall query = v1::get_replication(uuid).here();
      auto response = insist ? ask_busy_host(service, part.host, query)
                             : platform::with_deadline(node.platform(), HttpPeers::patience, "a response",
                                                       send_to(service.peers, part.host, query));
      const std::string body = co_await std::move(response);
      reports.push_back(fields::decode_response<ClusterReplication>(body));
    }
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) {
      part.presence = node::Presence::suspect;
      co_return;
    }
  }
  auto said = std::make_shared<node::ClusterState>();
  said->replications = node::share(std::move(reports));
  part.said = std::move(said);
  part.presence = node::Presence::alive;
}

Task<Response> replication_response(Service& service, std::string uuid, std::string name, unsigned status = 200) {
  const ClusterReplication result = co_await current_replication(service, std::move(uuid), std::move(name));
  co_return text_response(fields::encode(result), status);
}

// Why the replica may be the guest's only copy; empty if the guest's host has the guest.
Task<std::string> only_copy_reason(Service& service, node::ReplicationPolicy policy) {
  const bool is_up = co_await host_answers(service, policy.primary.text);
  if (!is_up) co_return "host '" + policy.primary.text + "' is unreachable";
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  if (std::ranges::contains(*state->guests, policy.guest, &node::ClusterGuest::uuid)) co_return "";
  co_return "host '" + policy.primary.text + "' does not report the guest";
}

std::string replica_host(Service& service, const node::ClusterState& state, const node::ClusterGuest& guest,
                         const std::string& to) {
  if (std::ranges::contains(*state.hosts, to, &node::ClusterHost::name)) return to;
  node::Node& node = service.cluster.node();
  const node::PolicyTable& policies = node.replication().policies();
  // Another host of the same site would cost a full copy and all recovery points.
  if (const auto* current = policies.active(guest.uuid);
      current && (to.empty() || node::host_sites(node, state)[current->replica.text] == to))
    return current->replica.text;
  if (to.empty())
    throw Error(Errc::bad_value, "guest '" + guest.name + "' has no replica yet; name a host or site with 'to' (--to)");
  node::PolicyTable::Policies others = policies.all();
  for (const auto& entry : service.pending_replicas)
    if (const auto pending = entry.lock()) others[pending->guest] = *pending;
  std::erase_if(others, [&](const auto& entry) { return entry.second.stopped || entry.first == guest.uuid; });
  return node::place_replica(state, node::rules_in(node.registry().known()), others, guest, to);
}

// The policy names the guest's host even if that host is down.
node::ClusterGuest guest_to_replicate(Service& service, const node::ClusterState& state, const std::string& name) {
  try {
    return node::find_guest(state, name);
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
    for (const auto& [uuid, policy] : service.cluster.node().replication().policies().all())
      if (!policy.stopped && (uuid == name || policy.vm.text == name))
        throw Error(Errc::unreachable, "host '" + policy.primary.text + "' does not report guest '" + name +
                                           "'; bring it back, or run 'dwcp failover " + name + "' first");
    throw;
  }
}

}  // namespace

Task<ClusterReplication> current_replication(Service& service, std::string uuid, std::string name, bool insist) {
  node::Node& node = service.cluster.node();
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  std::set<std::string> involved;
  if (const auto* policy = node.replication().policies().active(uuid))
    involved = {policy->primary.text, policy->replica.text};
  if (const auto cached = std::ranges::find(*state->replications, uuid, &ClusterReplication::uuid);
      cached != state->replications->end()) {
    involved.insert({cached->to, cached->previous_replica});
    for (const node::ClusterPreserved& disks : cached->preserved) involved.insert(disks.host);
  }
  std::vector<node::HostPart> parts;
  for (const node::ClusterHost& host : *state->hosts)
    if (involved.contains(host.name))
      parts.push_back({.host = host.name, .presence = host.presence, .text = {}, .said = state});
  std::function<Task<void>(platform::Scope&)> ask_all = [&](platform::Scope& scope) -> Task<void> {
    for (node::HostPart& part : parts)
      if (part.presence == node::Presence::alive || (insist && part.presence != node::Presence::dead))
        scope.spawn(fetch_report(service, uuid, part, insist));
    co_return;
  };
  co_await platform::in_scope(node.platform(), std::move(ask_all));
  ClusterReplication result;
  result.uuid = uuid;
  result.guest = name;
  for (ClusterReplication& one : node::merge_replications(node.replication().policies(), parts))
    if (one.uuid == uuid) result = std::move(one);
  co_return result;
}

Task<void> refresh_policies(Service& service) {
  node::Node& node = service.cluster.node();
  if (!node.registry().arbiter().can_decide()) co_return;
  try {
    co_await platform::with_deadline(node.platform(), std::chrono::seconds(1), "the registry",
                                     node.registry().refresh());
  } catch (const Error&) {
    // Status stays available. A change fails when it reaches the registry.
  }
}

node::ReplicationPolicy policy_named(Service& service, const std::string& guest) {
  const node::PolicyTable& policies = service.cluster.node().replication().policies();
  GuestNames names;
  for (const auto& [uuid, policy] : policies.all())
    if (!policy.stopped) names[uuid] = policy.vm.text;
  return policies.all().at(replicated_uuid(names, guest));
}

Task<std::string> delegate(Service& service, const Call& call, std::string host, std::string body) {
  Request request = call.request;
  request.body = std::move(body);
  request.headers.clear();
  request.headers.emplace_back("traceparent", find(call.request.headers, "traceparent"));
  Answer answer = co_await service.peers.pass_on(host, request, call.caller.name);
  service.cluster.has_moved(host);
  if (answer.status >= 400) throw Error(failure_in(answer, host));
  co_return std::move(answer.body);
}

Task<Response> pass_on_with(Service& service, const Call& call, std::string host, std::string body) {
  Request request = call.request;
  request.body = std::move(body);
  const Call changed{request, call.caller, call.names};
  co_return co_await pass_on(service, changed, std::move(host));
}

namespace {

Task<Response> get_replication(Service& service, CallTo<v1::get_replication> call) {
  const std::string& guest = call.names.at("guest");
  if (call.here) {
    try {
      node::Node& node = service.cluster.node();
      const std::string uuid = replication_named(node::local_replications(node), guest).uuid;
      co_return call.reply(replication_named(node::local_replications(node, uuid), uuid));
    } catch (const Error& error) {
      co_return api::problem(Failure(error.code(), error.detail()));  // routine between agents, so it is not logged
    }
  }
  const ClusterReplication found = co_await find_replication(service, guest);
  co_return co_await replication_response(service, found.uuid, found.guest);
}

Task<Response> put_replication(Service& service, CallTo<v1::replicate_guest> call) {
  v1::ReplicationRequest& body = call.body;
  if (archive::is_url(body.to.value_or("")))
    throw Error(Errc::bad_value, "'to' is a bucket; use PUT /v1/guests/{guest}/archive");
  node::ReplicationService& replication = service.cluster.node().replication();
  co_await refresh_policies(service);
  const node::ClusterStatePtr state = co_await service.cluster.current_for(call.names.at("guest"));
  const node::ClusterGuest guest = guest_to_replicate(service, *state, call.names.at("guest"));
  const auto wanted = std::make_shared<node::ReplicationPolicy>();
  wanted->guest = guest.uuid;
  wanted->vm = VmId(guest.name);
  wanted->memory = guest.memory;
  wanted->replica = NodeId(replica_host(service, *state, guest, body.to.value_or("")));
  std::erase_if(service.pending_replicas, [](const auto& entry) { return entry.expired(); });
  service.pending_replicas.emplace_back(wanted);
  if (!is_here(service, call, guest.host)) {
    if (body.to) body.to = wanted->replica.text;
    Response response = co_await pass_on_with(service, call, guest.host, fields::encode(body));
    co_await refresh_policies(service);
    co_return response;
  }
  if (const auto* current = replication.policies().active(guest.uuid)) wanted->settings = current->settings;
  body.apply_to(wanted->settings);
  co_await node::require_cluster_version(service.cluster, node::replication_release, "replication");
  co_await replication.replicate(wanted->vm, wanted->replica, wanted->settings);
  co_return co_await replication_response(service, guest.uuid, guest.name);
}

Task<Response> delete_replication(Service& service, CallTo<v1::stop_replication> call) {
  co_await refresh_policies(service);
  const node::ReplicationPolicy policy = policy_named(service, call.names.at("guest"));
  if (!call.query.force) {
    const std::string reason = co_await only_copy_reason(service, policy);
    if (!reason.empty())
      throw Error(ErrorKind::unsafe, reason + ", so the replica may be the only copy of '" + policy.vm.text +
                                         "'; fail over first, or delete it with 'force' (--force)");
  }
  co_await service.cluster.node().replication().stop(policy.guest);
  co_return co_await replication_response(service, policy.guest, policy.vm.text);
}

Task<Response> verify_replica(Service& service, CallTo<v1::verify_replica> call) {
  co_await refresh_policies(service);
  const node::ReplicationPolicy policy = policy_named(service, call.names.at("guest"));
  if (!is_here(service, call, policy.primary.text)) co_return co_await pass_on(service, call, policy.primary.text);
  service.cluster.node().replication().verify(policy.guest);
  co_return co_await replication_response(service, policy.guest, policy.vm.text, 202);
}

Task<Response> scrub_replica(Service& service, CallTo<v1::scrub_replica> call) {
  co_await refresh_policies(service);
  const node::ReplicationPolicy policy = policy_named(service, call.names.at("guest"));
  if (!is_here(service, call, policy.replica.text)) co_return co_await pass_on(service, call, policy.replica.text);
  co_await service.cluster.node().replication().scrub(policy.guest);
  co_return co_await replication_response(service, policy.guest, policy.vm.text, 202);
}

Task<Response> commit_failover(Service& service, CallTo<v1::commit_failover> call) {
  co_await refresh_policies(service);
  const node::ReplicationPolicy policy = policy_named(service, call.names.at("guest"));
  if (!is_here(service, call, policy.primary.text)) co_return co_await pass_on(service, call, policy.primary.text);
  co_await service.cluster.node().replication().commit_failover(policy.guest);
  co_return co_await replication_response(service, policy.guest, policy.vm.text);
}

Task<Response> discard_preserved(Service& service, CallTo<v1::discard_preserved_disks> call) {
  ClusterReplication found = co_await find_replication(service, call.names.at("guest"));
  // The cluster's view may be from before the disks were preserved.
  if (found.preserved.empty() && !call.here)
    found = co_await current_replication(service, found.uuid, found.guest, true);
  std::set<std::string> hosts;
  for (const node::ClusterPreserved& disks : found.preserved) hosts.insert(disks.host);
  if (found.state == ClusterReplication::State::stopped && !found.to.empty()) hosts.insert(found.to);
  if (call.here) hosts = {service.cluster.name()};
  if (hosts.empty())
    throw Error(Errc::not_found, "no reachable host has preserved disks of guest '" + found.guest + "'");
  for (const std::string& host : hosts) {
    if (host == service.cluster.name())
      co_await service.cluster.node().replication().discard(found.uuid);
    else
      co_await delegate(service, call, host, "");
  }
  co_return co_await replication_response(service, found.uuid, found.guest);
}

}  // namespace

std::vector<Route> replication_routes() {
  return {route<get_replication>(), route<put_replication>(), route<delete_replication>(), route<verify_replica>(),
          route<scrub_replica>(),   route<commit_failover>(), route<discard_preserved>()};
}

}  // namespace dwcp::api
