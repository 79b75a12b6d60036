// Archives, buckets and recoveries from them as JSON, and their schemas.
#pragma once

#include "engine/api/json_text.hpp"
#include "engine/node/archives/recoveries.hpp"

namespace dwcp::api {

Json archive_json(const node::ReplicationPolicy& policy, const std::string& host, const node::ArchiveStatus& status);
Json bucket_json(const std::vector<archive::Summary>& guests, bool with_points);
Json bucket_recovery_json(const node::BucketRecovery& job, const std::string& host);
// Of a checked BucketRecoveryRequest. Throws Error(bad_value).
node::BucketRecoveryRequest read_bucket_recovery(const Json& body);

std::vector<Schema> archive_schemas();

}  // namespace dwcp::api
