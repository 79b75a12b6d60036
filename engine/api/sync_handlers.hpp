// Requests for a recovery point now. Internal to this directory.
#pragma once

#include "engine/api/handlers.hpp"
#include "engine/api/schema.hpp"
#include "engine/node/replication/policy.hpp"

namespace dwcp::api {

std::vector<Schema> sync_schemas();
Task<Response> post_sync(Service& service, const Call& call);
Task<Response> get_sync(Service& service, const Call& call);

// On the replica's host, before a failover to the newest point. Returns if that point holds the guest's final state, or
// if the guest's host is confirmed dead. Throws Error(ownership_conflict) while the guest is active or its last
// round is in progress, and Error(refused) if there cannot be one.
Task<void> require_last_round(Service& service, node::ReplicationPolicy policy);

}  // namespace dwcp::api
