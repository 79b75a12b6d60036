// What the routes of replication, failovers, drills and buckets share. Internal to this directory.
#pragma once

#include "engine/api/handlers.hpp"
#include "engine/api/messages/replication.hpp"
#include "engine/node/view/replications.hpp"

namespace dwcp::api {

// Waits briefly for the newest policies. Without a quorum, the last known ones remain.
Task<void> refresh_policies(Service& service);
// By name or UUID, without asking the guest's host. Throws Error: not_found, ownership_conflict.
node::ReplicationPolicy policy_named(Service& service, const std::string& guest);
// With current reports of the hosts involved, and all recovery points. `insist`: a decision depends on them, so hosts
// that have missed a request are asked again.
Task<node::ClusterReplication> current_replication(Service& service, std::string uuid, std::string name,
                                                   bool insist = false);
// Has `host` do a part of the call, without the call's idempotency key. Throws its refusal as Error.
Task<std::string> delegate(Service& service, const Call& call, std::string host, std::string body);
// Passes the whole call on, with another body.
Task<Response> pass_on_with(Service& service, const Call& call, std::string host, std::string body);

// As policy_named(), of a guest that is replicated to a bucket.
node::ReplicationPolicy archive_named(Service& service, const std::string& guest);
// On the replica's host, before a failover to the newest point. Returns if that point holds the guest's final state, or
// if the guest's host is confirmed dead. Throws Error(ownership_conflict) if the guest is active or its last
// round takes too long, and Error(refused) if there cannot be one.
Task<void> require_last_round(Service& service, node::ReplicationPolicy policy);
// The same within a few seconds. Returns false if that round is in progress and has met no problem.
Task<bool> has_last_round(Service& service, node::ReplicationPolicy policy);

}  // namespace dwcp::api
