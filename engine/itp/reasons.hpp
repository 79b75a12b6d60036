// Why a guest goes where it goes, for people. Inside of plan.hpp.
#pragma once

#include "engine/itp/placing.hpp"

namespace dwcp::itp {

// `now`: before it goes.
std::string why_there(const Fleet& fleet, const Occupancy& now, Index host);
std::string why_not_elsewhere(const Fleet& fleet, const Occupancy& now, const Hop& hop);
// `begin`: before anybody has moved. `end`: when all others have their places.
std::string why_nowhere(const Fleet& fleet, const Occupancy& begin, const Placing& end, Index guest);

}  // namespace dwcp::itp
