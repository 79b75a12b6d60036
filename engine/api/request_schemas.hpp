// Schemas of the requests that move guests.
#pragma once

#include "engine/api/schema.hpp"

namespace dwcp::api {

Schema plan_order();
Schema order();
Schema forecast_options();
Schema requested_move();
Schema migration_options();

}  // namespace dwcp::api
