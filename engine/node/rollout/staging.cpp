#include "engine/node/rollout/staging.hpp"

#include <algorithm>

#include "engine/node/messages/control_request.hpp"
#include "engine/node/plans/plan_options.hpp"

namespace dwcp::node {
namespace {

Order options_of(const RolloutSpec& spec) { return order_for({}, {.migration = spec.migration}); }

std::string stager_name(const Rollout& rollout) { return "rollout " + std::to_string(rollout.id); }

bool is_staged_by(const ClusterMigration& migration, const Rollout& rollout) {
  return migration.state != JobState::ended && migration.asked_by.starts_with(stager_name(rollout) + " ");
}

// Quorum and failover capacity are judged when the batch begins.
Drain predict_next_batch(RolloutView view, Rollout rollout) {
  for (const BatchHost& member : std::exchange(rollout.batch, {}))
    rollout.hosts[member.host].state = RolloutHost::State::upgraded;
  if (hosts_due(rollout).empty()) ++rollout.stage;
  if (rollout.stage >= rollout.stages()) return {};
  rollout.spec.allow_degraded = true;
  return next_batch(view, rollout);
}

}  // namespace

std::string unstaged_options(const RolloutSpec& spec) {
  Order order = options_of(spec);
  if (!order.stage) return spec.migration;
  order.vm = VmId("*");
  return order_text(without_staging(std::move(order)));
}

RolloutView after_switchovers(RolloutView view, const Rollout& rollout) {
  if (!options_of(rollout.spec).stage) return view;
  std::vector<ClusterGuest> guests = *view.cluster.guests;
  std::vector<ClusterMigration> migrations = *view.cluster.migrations;
  for (const ClusterMigration& migration : migrations) {
    const auto guest = std::ranges::find(guests, migration.id, &ClusterGuest::migration);
    if (!is_staged_by(migration, rollout) || guest == guests.end()) continue;
    guest->host = migration.to;
    guest->migration.clear();
  }
  std::erase_if(migrations, [&](const ClusterMigration& migration) { return is_staged_by(migration, rollout); });
  view.cluster.guests = share(std::move(guests));
  view.cluster.migrations = share(std::move(migrations));
  return view;
}

Task<void> stage_next_batch(StepContext& context) {
  const Rollout rollout = context.rollout;
  if (!options_of(rollout.spec).stage || rollout.reverts()) co_return;
  const RolloutView view = co_await view_for_rollout(context.cluster);
  const auto next = std::make_shared<Drain>();
  std::function<WorkList()> job = [next, later = after_switchovers(view, rollout), rollout] {
    *next = predict_next_batch(later, rollout);
    return WorkList();
  };
  co_await context.cluster.node().platform().compute().run("plan", std::move(job));
  for (const PlannedMove& move : next->moves) {
    const bool is_on_trial = move.uuid == rollout.spec.trial_guest ||
                             std::ranges::contains(rollout.batch, name_fingerprint(move.uuid), &BatchHost::guest);
    if (move.wave > 1 || is_on_trial) continue;
    Order order = order_for(move, {.migration = rollout.spec.migration});
    order.asked_by = stager_name(rollout) + " of " + rollout.asked_by;
    order.stage_limit = order.stage_limit.value_or(2 * rollout.spec.timeout + rollout.spec.soak);
    try {
      co_await context.cluster.migrate_from(move.from, std::move(order));
    } catch (const Error& error) {
      context.cluster.node().platform().record("rollout.not_staged", {{"vm", move.guest}, {"reason", error.what()}});
    }
  }
}

Task<void> release_staged(StepContext& context) {
  if (!options_of(context.rollout.spec).stage) co_return;
  const RolloutView view = co_await view_for_rollout(context.cluster);
  for (const ClusterMigration& migration : *view.cluster.migrations) {
    if (!is_staged_by(migration, context.rollout)) continue;
    const bool leaves = context.rollout.in_batch(migration.from) && !context.rollout.in_batch(migration.to);
    try {
      if (leaves)
        co_await context.cluster.switch_over(migration.id, Duration(0), context.rollout.asked_by);
      else
        co_await context.cluster.cancel(migration.id, context.rollout.asked_by);
    } catch (const Error& error) {
      if (error.code() != Errc::ownership_conflict && error.code() != Errc::not_found) throw;  // else it has ended
    }
  }
}

}  // namespace dwcp::node
