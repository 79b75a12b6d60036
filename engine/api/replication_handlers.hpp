// The routes of replication, failover and drills. Internal to this directory.
#pragma once

#include "engine/api/handlers.hpp"
#include "engine/node/view/replications.hpp"

namespace dwcp::api {

// Waits briefly for the newest policies. Without a quorum, the last known ones remain.
Task<void> refresh_policies(Service& service);
// By name or UUID, without asking the guest's host. Throws Error: not_found, ownership_conflict.
node::ReplicationPolicy policy_named(Service& service, const std::string& guest);
// With current reports of the hosts involved, and all recovery points.
Task<node::ClusterReplication> current_replication(Service& service, std::string uuid, std::string name);
// Has `host` do a part of the call, without the call's idempotency key. Throws its refusal as Error.
Task<std::string> delegate(Service& service, const Call& call, std::string host, std::string body);
// Passes the whole call on, with another body.
Task<Response> pass_on_with(Service& service, const Call& call, std::string host, std::string body);

Task<Response> get_replications(Service& service, const Call& call);
Task<Response> get_replication(Service& service, const Call& call);
Task<Response> put_replication(Service& service, const Call& call);
Task<Response> delete_replication(Service& service, const Call& call);
Task<Response> verify_replica(Service& service, const Call& call);
Task<Response> scrub_replica(Service& service, const Call& call);
Task<Response> commit_failover(Service& service, const Call& call);
Task<Response> discard_preserved(Service& service, const Call& call);
Task<Response> post_failover(Service& service, const Call& call);
Task<Response> post_drill(Service& service, const Call& call);

}  // namespace dwcp::api
