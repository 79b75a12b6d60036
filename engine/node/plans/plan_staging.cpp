#include "engine/node/plans/plan_staging.hpp"

#include <algorithm>

#include "engine/node/view/replications.hpp"

namespace dwcp::node {

SwitchoverRanks switchover_ranks(const ClusterState& cluster, const Plan& plan, const PlanOptions& options) {
  SwitchoverRanks ranks;
  for (const PlannedMove& move : plan.moves) {
    const auto first = std::ranges::find_if(
        options.first, [&](const std::string& guest) { return guest == move.uuid || guest == move.guest; });
    const auto copy = std::ranges::find(*cluster.replications, move.uuid, &ClusterReplication::uuid);
    ranks[move.uuid] = {static_cast<std::size_t>(first - options.first.begin()),
                        copy == cluster.replications->end() ? 0 : copy->settings.start_order};
  }
  return ranks;
}

std::optional<CalendarTime> switchover_time(const Plan& plan, const PlannedMove& move, const SwitchoverRanks& ranks) {
  constexpr std::chrono::minutes rank_wait_max(1);
  const std::optional<CalendarTime> at = calendar_time(plan.switchover_at);
  const auto own = ranks.find(move.uuid);
  if (!at || own == ranks.end()) return at;
  const bool waits = std::ranges::any_of(plan.moves, [&](const PlannedMove& other) {
    if (other.state != MoveState::running) return false;
    const auto rank = ranks.find(other.uuid);
    return rank != ranks.end() && rank->second < own->second;
  });
  return waits ? *at + rank_wait_max : *at;
}

bool needs_turn(const PlannedMove& move) {
  return move.staging.empty() || move.staging == migration::name_of(migration::StagingState::copying);
}

}  // namespace dwcp::node
