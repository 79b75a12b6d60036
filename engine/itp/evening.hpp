// Moves that even out what hosts have to carry. Inside of plan.hpp.
#pragma once

#include "engine/itp/placing.hpp"

namespace dwcp::itp {

std::vector<Hop> evened_out(const Fleet& fleet);
std::vector<Hop> consolidated(const Fleet& fleet);

}  // namespace dwcp::itp
