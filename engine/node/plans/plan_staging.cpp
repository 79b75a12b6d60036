#include "engine/node/plans/plan_staging.hpp"

#include <algorithm>

#include "engine/node/messages/control_report.hpp"
#include "engine/node/messages/report.hpp"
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

bool is_interrupted(const PlannedMove& move) {
  return move.staging == migration::name_of(migration::StagingState::interrupted);
}

std::string why_deferred(const ClusterMigration& migration) {
  const auto progress = fields::try_decode<messages::Progress>(migration.progress);
  const bool is_deferred =
      progress && progress->staging && progress->staging->state == migration::StagingState::deferred;
  return is_deferred ? progress->note : "";
}

NextHost other_destination(ClusterState cluster, const GuestRules& rules, const std::string& uuid,
                           const std::vector<std::string>& excluded) {
  std::vector<ClusterGuest> guests = *cluster.guests;
  std::vector<ClusterMigration> migrations = *cluster.migrations;
  for (ClusterGuest& guest : guests) {
    if (guest.uuid != uuid || guest.migration.empty()) continue;
    std::erase_if(migrations, [&](const ClusterMigration& one) { return one.id == guest.migration; });
    guest.migration.clear();
    if (guest.state == Running::off) guest.state = Running::paused;  // its migration is an offline one
  }
  cluster.guests = share(std::move(guests));
  cluster.migrations = share(std::move(migrations));
  PlannedMove move;
  move.uuid = uuid;
  return next_host(cluster, rules, move, excluded);
}

void name_staged_arrivals(Plan& plan, const ClusterState& cluster, const GuestRules& rules) {
  constexpr std::size_t named_max = 32;
  const auto add = [&plan](const std::string& text) { plan.summary += (plan.summary.empty() ? "" : "; ") + text; };
  std::size_t count = 0;
  for (const ClusterMigration& one : *cluster.migrations) {
    if (one.state == JobState::ended || !std::ranges::contains(plan.emptied, one.to) || staging_of(one).empty() ||
        ++count > named_max)
      continue;
    const NextHost next = other_destination(cluster, rules, one.uuid.empty() ? one.guest : one.uuid, plan.emptied);
    add(one.guest + " of " + one.from + " is staged for " + one.to +
        (next.to.empty()
             ? ", and cannot switch over until that host is released: no other host can take it (" + next.why + ")"
             : ", and is redirected to another host"));
  }
  if (count > named_max) add(std::to_string(count - named_max) + " more guests are staged for the drained hosts");
}

}  // namespace dwcp::node
