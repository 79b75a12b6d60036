// What forecasts assume of a guest whose memory has been neither sampled nor migrated.
#pragma once

#include "engine/pba/migration_forecast.hpp"

namespace dwcp::pba {

constexpr Shrinks usual_shrinks{0.45, 0.4};
constexpr double usual_shrinks_off = 2.2;  // a factor

}  // namespace dwcp::pba
