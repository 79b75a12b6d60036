// Tries every order of moves, where guests and hosts are few. Inside of plan.hpp.
#pragma once

#include "engine/itp/placing.hpp"

namespace dwcp::itp {

// The fewest moves after which as few as possible of those who are `leaving` are at home, among a bounded number of
// layouts. None: the fleet is too large to try.
std::optional<std::vector<Hop>> try_every_way(const Fleet& fleet, const std::vector<bool>& leaving);

}  // namespace dwcp::itp
