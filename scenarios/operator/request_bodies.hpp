// The keys of events as the API takes them.
#pragma once

#include "engine/node/messages/order.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

// `start`: the date at which the run began.
node::messages::MigrationOptions migration_options(const MigrationKeys& keys, platform::WallTime start);
// Empty for none.
std::string timestamp_after(platform::WallTime start, std::optional<Duration> time);

}  // namespace dwcp::scenarios
