// When each migration of a staged plan switches over, and where else a staged guest can go. Pure.
#pragma once

#include <map>

#include "engine/node/plans/plan.hpp"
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
bool is_interrupted(const PlannedMove& move);
// Empty unless the migration is deferred.
std::string why_deferred(const ClusterMigration& migration);

// The best host other than `excluded` for a staged guest, as if it had no migration.
NextHost other_destination(ClusterState cluster, const GuestRules& rules, const std::string& uuid,
                           const std::vector<std::string>& excluded);
// Adds to the plan's summary what becomes of guests that are staged for the hosts that it drains.
void name_staged_arrivals(Plan& plan, const ClusterState& cluster, const GuestRules& rules);

}  // namespace dwcp::node
