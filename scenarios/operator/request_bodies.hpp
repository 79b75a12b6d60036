// The keys of events as the API takes them.
#pragma once

#include "config/document.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

// The body of POST /v1/migrations without `guest` and `to`.
Json migration_options(const MigrationKeys& keys);

}  // namespace dwcp::scenarios
