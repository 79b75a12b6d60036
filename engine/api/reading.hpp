// What other agents say, read from their JSON. Keys that are not known are passed over, and those that are missing have
// their defaults: agents are brought up to date one by one.
#pragma once

#include "engine/api/documents.hpp"
#include "engine/api/messages/migrations.hpp"
#include "engine/api/problem.hpp"
#include "engine/node/forecasts/forecast.hpp"

namespace dwcp::api {

// Both throw Error(protocol_error).
inline node::ClusterMigration read_migration(std::string_view text) {
  return fields::decode_response<node::ClusterMigration>(text);
}
inline node::Foretold read_forecast(std::string_view text) {
  return v1::foretold_of(fields::decode_response<v1::Forecast>(text));
}

}  // namespace dwcp::api
