// What other agents say, read from their JSON. Keys that are not known are passed over, and those that are missing have
// their defaults: agents are brought up to date one by one.
#pragma once

#include <string_view>

#include "engine/api/response_reader.hpp"
#include "engine/node/forecasts/forecast.hpp"

namespace dwcp::api {

// The header by which a host says who wants what it passes on; the name is percent-encoded.
constexpr std::string_view asked_by_name = "Dwcp-Asked-By";

// All throw Error(protocol_error) for what is none.
node::ClusterState read_state(std::string_view text, TimePoint now);
node::ClusterMigration read_migration(std::string_view text);
// What plans need of it; `made_of` and what remedies would take are left out.
node::Foretold read_forecast(std::string_view text);
// Of an answer that is a problem.
Failure failure_in(const Answer& answer, const std::string& host);

}  // namespace dwcp::api
