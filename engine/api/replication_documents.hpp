// Replications, failovers and drills as JSON, and their schemas. Internal to this directory.
#pragma once

#include "engine/api/json_text.hpp"
#include "engine/node/replication/service.hpp"
#include "engine/node/view/replications.hpp"

namespace dwcp::api {

std::string text_of(const node::ClusterReplication& replication);
Json drill_json(const node::ClusterDrill& drill);
// Another agent's report. Throws Error(protocol_error).
node::ClusterReplication read_replication(const Json& json);
// As in a ReplicationRequest.
Json settings_json(const node::ReplicationSettings& settings);
// Overwrites the settings that a checked ReplicationRequest names.
void read_settings(const Json& request, node::ReplicationSettings& settings);
// The fields `point`, `check` and `timeout_s` of a checked request. Throws Error(bad_value).
node::DrillRequest read_drill_request(const Json& body);

std::vector<Schema> replication_schemas();

}  // namespace dwcp::api
