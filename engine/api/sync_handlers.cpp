#include "engine/api/sync_handlers.hpp"

#include <charconv>

#include "engine/api/archive_handlers.hpp"
#include "engine/api/operation_schemas.hpp"
#include "engine/api/replication_handlers.hpp"
#include "engine/base/percent.hpp"
#include "engine/node/archives/uploads.hpp"
#include "engine/node/view/replications.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::api {
namespace {

// A request that another host has passed on must be answered within HttpPeers::order_patience.
constexpr Duration last_round_wait = std::chrono::seconds(4), last_round_poll = std::chrono::milliseconds(200);
constexpr std::string_view bucket_sync_prefix = "bucket-", replica_sync_prefix = "replica-";

std::string sync_target(const std::string& uuid) { return "/v1/guests/" + percent_encoded(uuid) + "/syncs"; }

std::string source_host(Service& service, const node::ReplicationPolicy& policy) {
  const acp::Guest* entry = service.cluster.node().registry().known().guest(policy.guest);
  return entry && !entry->owner.text.empty() ? entry->owner.text : policy.primary.text;
}

node::ReplicationPolicy sync_policy(Service& service, const Call& call, bool bucket) {
  return (bucket ? archive_named : policy_named)(service, call.names.at("guest"));
}

Json sync_json(const node::ReplicationWorker& worker, const std::string& id, const replication::SyncRequest& request) {
  constexpr std::array states{"running", "succeeded", "failed"};
  const replication::SourceStatus status = worker.loop.status();
  return {{"id", id},
          {"guest", worker.policy.vm.text},
          {"uuid", worker.policy.guest},
          {"to", worker.policy.replica.text},
          {"state", states.at(static_cast<std::size_t>(request.state))},
          {"problem", request.problem},
          {"remaining_bytes", (status.backlog + status.to_compare - status.compared).value}};
}

// Right after a migration or an agent restart, the worker has not started yet.
Task<void> await_worker(Service& service, std::string uuid, bool bucket) {
  node::Node& node = service.cluster.node();
  for (const TimePoint deadline = node.platform().now() + last_round_wait; !node.replication().worker(uuid, bucket);) {
    if (node.platform().now() >= deadline)
      throw Error(Errc::ownership_conflict, "host '" + service.cluster.name() +
                                                "' does not replicate the guest now; 'dwcp replicate' shows its state");
    co_await platform::sleep_for(node.platform(), last_round_poll);
  }
}

// The Sync that the guest's host reports.
Task<Json> ask_source(Service& service, std::string host, std::string method, std::string target, std::string body) {
  const std::string text = co_await service.peers.request(host, method, target + "?here", body);
  Json sync = parse_shallow(text);
  if (!sync.is_object() || !sync["id"].is_string() || !sync["state"].is_string() || !sync["problem"].is_string())
    throw Error(Errc::protocol_error, "invalid response from host '" + host + "'");
  co_return sync;
}

Task<Json> take_last_round(Service& service, std::string host, std::string uuid) {
  platform::Platform& platform = service.cluster.node().platform();
  const TimePoint deadline = platform.now() + last_round_wait;
  Json sync = co_await ask_source(service, host, "POST", sync_target(uuid), R"({"last":true})");
  const std::string target = sync_target(uuid) + "/" + percent_encoded(sync["id"].get<std::string>());
  while (sync["state"] == "running" && platform.now() < deadline) {
    co_await platform::sleep_for(platform, last_round_poll);
    sync = co_await ask_source(service, host, "GET", target, "");
  }
  co_return sync;
}

}  // namespace

std::vector<Schema> sync_schemas() {
  return {{"SyncRequest",
           "Asks for a recovery point that holds every write made before the request.",
           {{"bucket", Kind::flag, "In the guest's bucket instead of its replica."},
            {"last", Kind::flag,
             "Fail unless the guest is shut off, and accept the newest point if nothing has changed since."}},
           true},
          {"Sync",
           "A request for a recovery point. A migration or a restart of the guest's agent ends it with status 404.",
           {{"id", Kind::text, "Identifies the request."},
            {"guest", Kind::text, "Guest name."},
            {"uuid", Kind::text, "Guest UUID."},
            {"to", Kind::text, "The replica's host, or the bucket's URL."},
            {"state", Kind::text, "It fails after 30 s of failed rounds.", "running|succeeded|failed"},
            {"problem", Kind::text, "Why it makes no progress, or has failed."},
            {"remaining_bytes", Kind::whole, "What the current round has not read or compared yet."}}}};
}

Task<Response> post_sync(Service& service, const Call& call) {
  const Json body = parse_body(call.request.body.empty() ? "{}" : call.request.body, "SyncRequest");
  const bool bucket = body.value("bucket", false);
  co_await refresh_policies(service);
  const node::ReplicationPolicy policy = sync_policy(service, call, bucket);
  const std::string host = source_host(service, policy);
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  co_await await_worker(service, policy.guest, bucket);
  node::ReplicationWorker& worker = *service.cluster.node().replication().worker(policy.guest, bucket);
  const std::uint64_t number = worker.loop.request_sync(body.value("last", false));
  const std::string id = std::string(bucket ? bucket_sync_prefix : replica_sync_prefix) + std::to_string(number);
  co_return text_response(to_text(sync_json(worker, id, *worker.loop.find_sync(number))), 202);
}

Task<Response> get_sync(Service& service, const Call& call) {
  const std::string& id = call.names.at("id");
  const bool bucket = id.starts_with(bucket_sync_prefix);
  const node::ReplicationPolicy policy = sync_policy(service, call, bucket);
  const std::string host = source_host(service, policy);
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  std::uint64_t number = 0;
  std::from_chars(id.data() + (id.find('-') + 1), id.data() + id.size(), number);
  const node::ReplicationWorker* worker = service.cluster.node().replication().worker(policy.guest, bucket);
  const replication::SyncRequest* request = worker ? worker->loop.find_sync(number) : nullptr;
  if (!request)
    throw Error(Errc::not_found, "guest '" + policy.vm.text + "' has no sync '" + id +
                                     "'; if a migration or an agent restart has interrupted it, request another");
  co_return text_response(to_text(sync_json(*worker, id, *request)));
}

Task<void> require_last_round(Service& service, node::ReplicationPolicy policy) {
  node::Node& node = service.cluster.node();
  co_await node.registry().refresh();
  const std::string host = source_host(service, policy), guest = "guest '" + policy.vm.text + "'";
  if (host == service.cluster.name() || node.registry().known().is_dead(NodeId(host))) co_return;
  const bool answers = co_await host_answers(service, host);
  if (!answers)
    throw Error(Errc::refused,
                guest + " may still run on host '" + host + "'; power that host off, then add --confirm-lost");
  Json sync;
  try {
    sync = co_await take_last_round(service, host, policy.guest);
  } catch (const Error& error) {
    const bool is_old = error.code() == Errc::not_found;
    sync = {{"state", "failed"}, {"problem", error.detail() + (is_old ? " (upgrade its agent if it is older)" : "")}};
  }
  if (sync["state"] == "succeeded") co_return;
  const std::string problem = sync["problem"];
  if (problem == replication::guest_is_active)
    throw Error(Errc::ownership_conflict,
                guest + " is active on host '" + host + "'; move it with 'dwcp migrate', or shut it down first");
  const bool is_running = sync["state"] == "running";
  throw Error(is_running ? Errc::ownership_conflict : Errc::refused,
              "the replica of " + guest + " may lack its last writes on host '" + host +
                  "': " + (problem.empty() ? "the last round is in progress" : problem) +
                  "; retry after 'dwcp replicate " + policy.vm.text + " --sync', or accept the loss with '--point 0s'");
}

}  // namespace dwcp::api
