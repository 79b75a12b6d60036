// When each migration of a staged plan switches over. Pure.
#pragma once

#include <map>

#include "engine/node/state/calendar.hpp"
#include "engine/node/state/cluster_state.hpp"

namespace dwcp::node {

// By UUID; lower ranks switch over first, and equal ones together.
using SwitchoverRanks = std::map<std::string, std::pair<std::size_t, unsigned>>;
// PlanOptions::first in its order, and then the start order of replicated guests.
SwitchoverRanks switchover_ranks(const ClusterState& cluster, const Plan& plan, const PlanOptions& options);

// None: the plan has no switchover yet. A move that waits for a lower rank gets a later time, which is the most that it
// waits: so it also switches over if the plan's agent fails.
std::optional<CalendarTime> switchover_time(const Plan& plan, const PlannedMove& move, const SwitchoverRanks& ranks);

// A staged move that is past its first pass leaves its turn to the next one.
bool needs_turn(const PlannedMove& move);

}  // namespace dwcp::node
