// Moves that leave as many hosts as possible without guests. Internal to plan.hpp.
#pragma once

#include "engine/itp/placing.hpp"

namespace dwcp::itp {

void pack(const Fleet& fleet, Placing& placing);

}  // namespace dwcp::itp
