// The keys of events as the API takes them.
#pragma once

#include "engine/node/messages/order.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

node::messages::MigrationOptions migration_options(const MigrationKeys& keys);

}  // namespace dwcp::scenarios
