#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/messages/bucket_jobs.hpp"
#include "engine/api/replication_handlers.hpp"
#include "engine/archive/parallel.hpp"
#include "engine/node/archives/recoveries.hpp"
#include "engine/node/recovery/service.hpp"

namespace dwcp::api {
namespace {

node::ArchiveUploads& uploads_of(Service& service) { return service.cluster.node().replication().archives(); }

std::string uploading_host(Service& service, const std::string& uuid) {
  const acp::Guest* entry = service.cluster.node().registry().known().guest(uuid);
  return entry ? entry->owner.text : "";
}

// What this host knows: the policy, and the status if the guest is here.
v1::Archive local_archive(Service& service, const node::ReplicationPolicy& policy) {
  using State = node::ClusterReplication::State;
  const std::string host = uploading_host(service, policy.guest);
  const node::ArchiveStatus status = uploads_of(service).status(policy.guest);
  const State state = host == service.cluster.name() ? static_cast<State>(status.state) : State::source_unreachable;
  v1::Archive message{.uuid = policy.guest,
                      .guest = policy.vm.text,
                      .to = policy.replica.text,
                      .rpo = policy.settings.rpo,
                      .keep = policy.settings.keep,
                      .quiesce = policy.settings.quiesce,
                      .from = host,
                      .state = fields::word(state),
                      .problem = status.problem,
                      .warning = status.warning,
                      .stale = status.stale,
                      .lag = status.lag,
                      .rpo_missed = status.rpo_missed,
                      .sent = status.sent,
                      .backlog = status.backlog,
                      .stored = status.stored};
  v1::add_points(message, status.points);
  return message;
}

// Nothing if the host does not answer; its guests then show as source_unreachable.
template <class Invocation>
Task<std::optional<typename Invocation::Reply>> ask_uploading_host(Service& service, std::string host,
                                                                   Invocation call) {
  if (host.empty() || host == service.cluster.name() ||
      service.cluster.node().registry().members().is_silent(NodeId(host)))
    co_return std::nullopt;
  try {
    const std::string body = co_await send_to(service.peers, host, call);
    co_return fields::decode_response<typename Invocation::Reply>(body);
  } catch (const Error& error) {
    service.cluster.node().platform().record("api.archives_unknown", {{"host", host}, {"reason", error.detail()}});
  }
  co_return std::nullopt;
}

}  // namespace

node::ReplicationPolicy archive_named(Service& service, const std::string& guest) {
  std::vector<node::ReplicationPolicy> found;
  for (const auto& [uuid, policy] : uploads_of(service).policies().all())
    if (uuid == guest || policy.vm.text == guest) found.push_back(policy);
  if (found.empty())
    throw Error(Errc::not_found, "no guest '" + guest + "' is replicated to a bucket; start with 'dwcp replicate " +
                                     guest + " --to URL'");
  if (found.size() > 1) throw Error(ErrorKind::ambiguous, "several guests are named '" + guest + "'; specify the UUID");
  return found.front();
}

namespace {

Task<Response> get_archives(Service& service, CallTo<v1::list_archives> call) {
  node::Node& node = service.cluster.node();
  std::map<std::string, v1::Archive> by_uuid;
  std::vector<std::string> hosts;
  if (node.has_registry()) {
    co_await refresh_policies(service);
    for (const auto& [uuid, policy] : uploads_of(service).policies().all()) {
      const std::string host = uploading_host(service, uuid);
      if (call.here && host != service.cluster.name()) continue;
      by_uuid[uuid] = local_archive(service, policy);
      by_uuid[uuid].points.clear();
      if (!std::ranges::contains(hosts, host)) hosts.push_back(host);
    }
  }
  const archive::IndexedTask ask = [&](std::size_t i) -> Task<void> {
    const auto request = v1::list_archives().here();
    auto theirs = co_await ask_uploading_host(service, hosts[i], request);
    if (!theirs) co_return;
    for (v1::Archive& one : theirs->items)
      if (const auto known = by_uuid.find(one.uuid); known != by_uuid.end() && known->second.from == hosts[i])
        known->second = std::move(one);
  };
  co_await archive::for_each_index(node.platform(), hosts.size(), archive::small_requests_at_once, ask);
  v1::List<v1::Archive> list;
  for (auto& [uuid, one] : by_uuid) list.items.push_back(std::move(one));
  co_return call.reply(list);
}

Task<Response> get_archive(Service& service, CallTo<v1::get_archive> call) {
  co_await refresh_policies(service);
  const node::ReplicationPolicy policy = archive_named(service, call.names.at("guest"));
  const auto request = v1::get_archive(policy.guest).here();
  std::optional<v1::Archive> theirs;
  if (!call.here) theirs = co_await ask_uploading_host(service, uploading_host(service, policy.guest), request);
  co_return call.reply(theirs ? *theirs : local_archive(service, policy));
}

Task<Response> put_archive(Service& service, CallTo<v1::archive_guest> call) {
  const v1::ArchiveRequest& body = call.body;
  const node::ClusterStatePtr state = co_await service.cluster.current_for(call.names.at("guest"));
  const node::ClusterGuest guest = node::find_guest(*state, call.names.at("guest"));
  if (!is_here(service, call, guest.host)) co_return co_await pass_on(service, call, guest.host);
  co_await refresh_policies(service);
  const node::ReplicationPolicy* current = uploads_of(service).policies().active(guest.uuid);
  if (!current && !body.to)
    throw Error(Errc::bad_value, "guest '" + guest.name + "' has no bucket yet; name its URL with 'to' (--to)");
  const std::string url = body.to ? *body.to : current->replica.text;
  node::ReplicationSettings settings = current ? current->settings : node::default_archive_settings();
  v1::ReplicationRequest{.rpo = body.rpo, .keep = body.keep, .quiesce = body.quiesce}.apply_to(settings);
  const VmId vm(guest.name);
  co_await service.cluster.node().replication().replicate_to_bucket(vm, url, settings);
  co_return call.reply(local_archive(service, archive_named(service, guest.uuid)));
}

Task<Response> delete_archive(Service& service, CallTo<v1::stop_archive> call) {
  co_await refresh_policies(service);
  const node::ReplicationPolicy policy = archive_named(service, call.names.at("guest"));
  co_await uploads_of(service).stop(policy.guest);
  v1::Archive stopped = local_archive(service, policy);
  stopped.state = fields::word(node::ClusterReplication::State::stopped);
  co_return call.reply(stopped);
}

Task<Response> get_bucket(Service& service, CallTo<v1::get_bucket> call) {
  node::Node& node = service.cluster.node();
  const std::string &host = call.query.host, &guest = call.query.guest;
  if (!host.empty() && !is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  const archive::Client client(node.platform(),
                               archive::find_bucket(node.config().buckets, call.query.url, node.config().agent.node),
                               archive::Client::interactive_attempts);
  const std::vector<archive::Summary> guests = co_await archive::list_guests(client, guest);
  co_return call.reply(v1::bucket_message(guests, !guest.empty()));
}

}  // namespace

std::vector<Route> archive_routes() {
  return {route<get_archives>(), route<get_archive>(), route<put_archive>(), route<delete_archive>(),
          route<get_bucket>()};
}

}  // namespace dwcp::api
