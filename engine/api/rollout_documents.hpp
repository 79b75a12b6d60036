// Rollouts as JSON. Internal to this directory.
#pragma once

#include "engine/api/json_text.hpp"
#include "engine/node/rollout/commands.hpp"

namespace dwcp::api {

std::vector<Schema> rollout_schemas();
// `body` has the schema RolloutRequest. Throws Error(bad_value).
node::RolloutRequest read_rollout_request(const Json& body);
Json rollout_json(node::Node& node, node::Rollout rollout, const std::vector<node::Drain>& batches = {});

}  // namespace dwcp::api
