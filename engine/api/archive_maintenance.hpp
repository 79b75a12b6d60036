// Checks and prunings of buckets as JSON, and their schemas.
#pragma once

#include "engine/api/json_text.hpp"
#include "engine/node/archives/maintenance_jobs.hpp"

namespace dwcp::api {

Json maintenance_json(const node::MaintenanceJob& job, const std::string& host);
// Of a checked BucketMaintenanceRequest. Throws Error(bad_value).
archive::MaintenanceRequest read_maintenance(const Json& body);

std::vector<Schema> maintenance_schemas();

}  // namespace dwcp::api
