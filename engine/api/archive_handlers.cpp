#include "engine/api/archive_handlers.hpp"

#include "engine/api/archive_documents.hpp"
#include "engine/api/archive_maintenance.hpp"
#include "engine/api/operation_schemas.hpp"
#include "engine/api/replication_documents.hpp"
#include "engine/api/replication_handlers.hpp"
#include "engine/archive/parallel.hpp"
#include "engine/base/percent.hpp"

namespace dwcp::api {
namespace {

node::ArchiveUploads& uploads_of(Service& service) { return service.cluster.node().replication().archives(); }
node::MaintenanceJobs& maintenance_of(Service& service) {
  return service.cluster.node().replication().recoveries().maintenance();
}

std::string uploading_host(Service& service, const std::string& uuid) {
  const acp::Guest* entry = service.cluster.node().registry().known().guest(uuid);
  return entry ? entry->owner.text : "";
}

// What this host knows: the policy, and the status if the guest is here.
Json local_archive(Service& service, const node::ReplicationPolicy& policy) {
  const std::string host = uploading_host(service, policy.guest);
  Json json = archive_json(policy, host, uploads_of(service).status(policy.guest));
  if (host != service.cluster.name()) json["state"] = "source_unreachable";
  return json;
}

// Null if the host does not answer; its guests then show as source_unreachable.
Task<Json> ask_uploading_host(Service& service, std::string host, std::string target) {
  if (host.empty() || host == service.cluster.name() ||
      service.cluster.node().registry().members().is_silent(NodeId(host)))
    co_return Json();
  try {
    const std::string body = co_await service.peers.request(host, "GET", target);
    Json json = parse_shallow(body);
    if (json.is_object()) co_return json;
  } catch (const Error& error) {
    service.cluster.node().platform().record("api.archives_unknown", {{"host", host}, {"reason", error.detail()}});
  }
  co_return Json();
}

}  // namespace

node::ReplicationPolicy archive_named(Service& service, const std::string& guest) {
  std::vector<node::ReplicationPolicy> found;
  for (const auto& [uuid, policy] : uploads_of(service).policies().all())
    if (uuid == guest || policy.vm.text == guest) found.push_back(policy);
  if (found.empty())
    throw Error(Errc::not_found, "no guest '" + guest + "' is replicated to a bucket; start with 'dwcp replicate " +
                                     guest + " --to URL'");
  if (found.size() > 1)
    throw Error(Errc::ownership_conflict, "several guests are named '" + guest + "'; specify the UUID");
  return found.front();
}

Task<Response> get_archives(Service& service, const Call& call) {
  node::Node& node = service.cluster.node();
  std::map<std::string, Json> by_uuid;
  std::vector<std::string> hosts;
  if (node.has_registry()) {
    co_await refresh_policies(service);
    for (const auto& [uuid, policy] : uploads_of(service).policies().all()) {
      const std::string host = uploading_host(service, uuid);
      if (call.here && host != service.cluster.name()) continue;
      by_uuid[uuid] = local_archive(service, policy);
      by_uuid[uuid]["points"].clear();
      if (std::ranges::count(hosts, host) == 0) hosts.push_back(host);
    }
  }
  const archive::IndexedTask ask = [&](std::size_t i) -> Task<void> {
    Json theirs = co_await ask_uploading_host(service, hosts[i], "/v1/archives?here");
    for (Json& one : theirs["archives"]) {
      if (!one.is_object() || !one["uuid"].is_string()) continue;
      const auto known = by_uuid.find(one["uuid"].get<std::string>());
      if (known != by_uuid.end() && known->second["from"] == hosts[i]) known->second = std::move(one);
    }
  };
  co_await archive::for_each_index(node.platform(), hosts.size(), archive::small_requests_at_once, ask);
  Json list{{"archives", Json::array()}};
  for (auto& [uuid, one] : by_uuid) list["archives"].push_back(std::move(one));
  co_return text_response(to_text(list));
}

Task<Response> get_archive(Service& service, const Call& call) {
  co_await refresh_policies(service);
  const node::ReplicationPolicy policy = archive_named(service, call.names.at("guest"));
  const std::string target = "/v1/guests/" + percent_encoded(policy.guest) + "/archive?here";
  Json json;
  if (!call.here) json = co_await ask_uploading_host(service, uploading_host(service, policy.guest), target);
  if (json.is_null()) json = local_archive(service, policy);
  co_return text_response(to_text(json));
}

Task<Response> put_archive(Service& service, const Call& call) {
  const Json body = parse_body(call.request.body, "ArchiveRequest");
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  const node::ClusterGuest guest = node::find_guest(*state, call.names.at("guest"));
  if (!is_here(service, call, guest.host)) co_return co_await pass_on(service, call, guest.host);
  co_await refresh_policies(service);
  const node::ReplicationPolicy* current = uploads_of(service).policies().active(guest.uuid);
  if (!current && !body.contains("to"))
    throw Error(Errc::bad_value, "guest '" + guest.name + "' has no bucket yet; name its URL with 'to' (--to)");
  const std::string url = body.value("to", current ? current->replica.text : "");
  node::ReplicationSettings settings = current ? current->settings : node::default_archive_settings();
  read_settings(body, settings);
  const VmId vm(guest.name);
  co_await service.cluster.node().replication().replicate_to_bucket(vm, url, settings);
  co_return text_response(to_text(local_archive(service, archive_named(service, guest.uuid))));
}

Task<Response> delete_archive(Service& service, const Call& call) {
  co_await refresh_policies(service);
  const node::ReplicationPolicy policy = archive_named(service, call.names.at("guest"));
  co_await uploads_of(service).stop(policy.guest);
  Json json = local_archive(service, policy);
  json["state"] = "stopped";
  co_return text_response(to_text(json));
}

Task<Response> get_bucket(Service& service, const Call& call) {
  node::Node& node = service.cluster.node();
  auto query = call.request.query;
  const std::string host = query["host"], guest = query["guest"];
  if (!host.empty() && !is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  const archive::Client client(node.platform(),
                               archive::find_bucket(node.config().buckets, query["url"], node.config().agent.node),
                               archive::Client::interactive_attempts);
  const std::vector<archive::Summary> guests = co_await archive::list_guests(client, guest);
  co_return text_response(to_text(bucket_json(guests, !guest.empty())));
}

Task<Response> post_bucket_recovery(Service& service, const Call& call) {
  const Json body = parse_body(call.request.body, "BucketRecoveryRequest");
  const node::BucketRecoveryRequest request = read_bucket_recovery(body);
  if (request.intent.confirm_lost && !may(call.caller, security::Role::admin))
    throw Error(Errc::untrusted, "confirming that a host is lost needs the role admin");
  const std::string host = body.value("host", service.cluster.name());
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  const node::BucketRecoveryPtr job = co_await service.cluster.node().replication().recoveries().start(request);
  co_return text_response(to_text(bucket_recovery_json(*job, service.cluster.name())), 202);
}

Task<Response> get_bucket_recovery(Service& service, const Call& call) {
  const std::string &id = call.names.at("id"), host = id.substr(0, id.rfind('-'));
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  co_return text_response(
      to_text(bucket_recovery_json(*service.cluster.node().replication().recoveries().find(id), host)));
}

Task<Response> post_bucket_maintenance(Service& service, const Call& call) {
  const Json body = parse_body(call.request.body, "BucketMaintenanceRequest");
  const archive::MaintenanceRequest request = read_maintenance(body);
  if (request.action == archive::MaintenanceRequest::Action::prune && !may(call.caller, security::Role::admin))
    throw Error(Errc::untrusted, "pruning a bucket needs the role admin");
  const std::string host = body.value("host", service.cluster.name()), url = body.value("url", "");
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  const node::MaintenanceJobPtr job = co_await maintenance_of(service).start(url, request);
  co_return text_response(to_text(maintenance_json(*job, service.cluster.name())), 202);
}

Task<Response> get_bucket_maintenance(Service& service, const Call& call) {
  const std::string &id = call.names.at("id"), host = id.substr(0, id.rfind('-'));
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  co_return text_response(to_text(maintenance_json(*maintenance_of(service).find(id), host)));
}

}  // namespace dwcp::api
