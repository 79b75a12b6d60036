#include <charconv>

#include "engine/api/handlers.hpp"
#include "engine/api/replication_handlers.hpp"
#include "engine/node/archives/uploads.hpp"
#include "engine/node/view/replications.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::api {
namespace {

// A request that another host has passed on must be answered within HttpPeers::order_patience.
constexpr Duration last_round_wait = std::chrono::seconds(4), last_round_poll = std::chrono::milliseconds(200);
constexpr Duration last_round_time_max = std::chrono::hours(12);
constexpr std::string_view bucket_sync_prefix = "bucket-", replica_sync_prefix = "replica-";

std::string source_host(Service& service, const node::ReplicationPolicy& policy) {
  const acp::Guest* entry = service.cluster.node().registry().known().guest(policy.guest);
  return entry && !entry->owner.text.empty() ? entry->owner.text : policy.primary.text;
}

node::ReplicationPolicy sync_policy(Service& service, const Call& call, bool bucket) {
  return (bucket ? archive_named : policy_named)(service, call.names.at("guest"));
}

v1::Sync sync_message(const node::ReplicationWorker& worker, const std::string& id,
                      const replication::SyncRequest& request) {
  const replication::SourceStatus status = worker.loop.status();
  return {id,
          worker.policy.vm.text,
          worker.policy.guest,
          worker.policy.replica.text,
          static_cast<v1::TaskState>(request.state),
          request.problem,
          status.backlog + status.to_compare - status.compared};
}

// Right after a migration or an agent restart, the worker has not started yet. After a migration to the replica's host,
// the first worker only reverses the replication, and its requests end with it.
Task<void> await_worker(Service& service, std::string uuid, bool bucket) {
  node::Node& node = service.cluster.node();
  const auto is_ready = [&] {
    const node::ReplicationWorker* worker = node.replication().worker(uuid, bucket);
    return worker && (bucket || worker->policy.replica.text != service.cluster.name());
  };
  for (const TimePoint deadline = node.platform().now() + last_round_wait; !is_ready();) {
    if (node.platform().now() >= deadline)
      throw Error(ErrorKind::wrong_state, "host '" + service.cluster.name() +
                                              "' does not replicate the guest now; 'dwcp replicate' shows its state");
    co_await platform::sleep_for(node.platform(), last_round_poll);
  }
}

Task<v1::Sync> take_last_round(Service& service, std::string host, std::string uuid, Duration limit) {
  platform::Platform& platform = service.cluster.node().platform();
  const TimePoint deadline = platform.now() + limit;
  const auto request = v1::create_sync(uuid).with({.last = true}).here();
  v1::Sync sync = co_await ask_host(service.peers, host, request);
  const auto poll = v1::get_sync(uuid, sync.id).here();
  while (sync.state == v1::TaskState::running && platform.now() < deadline) {
    co_await platform::sleep_for(platform, last_round_poll);
    sync = co_await ask_host(service.peers, host, poll);
  }
  co_return sync;
}

Task<bool> await_last_round(Service& service, node::ReplicationPolicy policy, Duration limit) {
  node::Node& node = service.cluster.node();
  co_await node.registry().refresh();
  const std::string host = source_host(service, policy), guest = "guest '" + policy.vm.text + "'";
  if (host == service.cluster.name() || node.registry().known().is_dead(NodeId(host))) co_return true;
  const bool answers = co_await host_answers(service, host);
  if (!answers)
    throw Error(ErrorKind::unsafe,
                guest + " may still run on host '" + host + "'; power that host off, then add --confirm-lost");
  v1::Sync sync;
  try {
    sync = co_await take_last_round(service, host, policy.guest, limit);
  } catch (const Error& error) {
    const bool is_old = error.code() == Errc::not_found;
    sync.problem = error.detail() + (is_old ? " (upgrade its agent if it is older)" : "");
  }
  if (sync.state == v1::TaskState::succeeded) co_return true;
  const std::string& problem = sync.problem;
  if (problem == replication::guest_is_active)
    throw Error(ErrorKind::still_active,
                guest + " is active on host '" + host + "'; move it with 'dwcp migrate', or shut it down first");
  const bool is_running = sync.state == v1::TaskState::running;
  if (is_running && problem.empty()) co_return false;
  throw Error(is_running ? ErrorKind::busy : ErrorKind::unsafe,
              "the replica of " + guest + " may lack its last writes on host '" + host + "': " + problem +
                  "; retry after 'dwcp replicate " + policy.vm.text + " --sync', or accept the loss with '--point 0s'");
}

}  // namespace

Task<bool> has_last_round(Service& service, node::ReplicationPolicy policy) {
  return await_last_round(service, std::move(policy), last_round_wait);
}

Task<void> require_last_round(Service& service, node::ReplicationPolicy policy) {
  const bool has_arrived = co_await await_last_round(service, policy, last_round_time_max);
  if (!has_arrived)
    throw Error(ErrorKind::busy, "the last round of guest '" + policy.vm.text + "' takes more than " +
                                     to_string(last_round_time_max) + "; retry when it has ended");
}

namespace {

Task<Response> post_sync(Service& service, CallTo<v1::create_sync> call) {
  const bool bucket = call.body.bucket;
  co_await refresh_policies(service);
  const node::ReplicationPolicy policy = sync_policy(service, call, bucket);
  const std::string host = source_host(service, policy);
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  co_await await_worker(service, policy.guest, bucket);
  node::ReplicationWorker& worker = *service.cluster.node().replication().worker(policy.guest, bucket);
  const std::uint64_t number = worker.loop.request_sync(call.body.last);
  const std::string id = std::string(bucket ? bucket_sync_prefix : replica_sync_prefix) + std::to_string(number);
  co_return call.reply(sync_message(worker, id, *worker.loop.find_sync(number)));
}

Task<Response> get_sync(Service& service, CallTo<v1::get_sync> call) {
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
  co_return call.reply(sync_message(*worker, id, *request));
}

}  // namespace

std::vector<Route> sync_routes() { return {route<post_sync>(), route<get_sync>()}; }

}  // namespace dwcp::api
