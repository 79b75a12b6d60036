// The routes of recovery points in object storage. Internal to this directory.
#pragma once

#include "engine/api/handlers.hpp"
#include "engine/node/replication/policy.hpp"

namespace dwcp::api {

// By name or UUID. Throws Error: not_found, ownership_conflict.
node::ReplicationPolicy archive_named(Service& service, const std::string& guest);

Task<Response> get_archives(Service& service, const Call& call);
Task<Response> get_archive(Service& service, const Call& call);
Task<Response> put_archive(Service& service, const Call& call);
Task<Response> delete_archive(Service& service, const Call& call);
Task<Response> get_bucket(Service& service, const Call& call);
Task<Response> post_bucket_recovery(Service& service, const Call& call);
Task<Response> get_bucket_recovery(Service& service, const Call& call);
Task<Response> post_bucket_maintenance(Service& service, const Call& call);
Task<Response> get_bucket_maintenance(Service& service, const Call& call);

}  // namespace dwcp::api
