#include "scenarios/operator/request_bodies.hpp"

namespace dwcp::scenarios {

std::string timestamp_after(platform::WallTime start, std::optional<Duration> time) {
  return time ? node::to_text(start + std::chrono::floor<std::chrono::milliseconds>(*time)) : "";
}

node::messages::MigrationOptions migration_options(const MigrationKeys& keys, platform::WallTime start) {
  using migration::Movement;
  node::messages::MigrationOptions order;
  if (keys.post_copy) order.movement = Movement::post_copy;
  if (keys.carry == true) order.movement = Movement::carried;
  if (keys.carry == false) order.encoding = migration::Encoding::engine;
  order.copy_disks = keys.copy_disks;
  order.disks = {.copy = keys.only_disks,
                 .keep = keys.keep_disks,
                 .overwrite = keys.overwrite,
                 .eject = keys.eject,
                 .sync_writes = keys.sync_writes};
  order.mode = mode::mode_named(word_of(keys.mode));

  const EventPolicy& policy = keys.policy;
  const auto if_given = [&](const char* key, auto value) {
    return policy.given.contains(key) ? std::optional(value) : std::nullopt;
  };
  order.downtime_max = if_given("downtime", policy.downtime_max);
  order.throttle_max = if_given("throttle_max", policy.throttle_max);
  order.rounds_max = if_given("rounds_max", policy.rounds_max);
  order.switchover_timeout = if_given("switchover_timeout", policy.switchover_timeout);
  order.timeout = if_given("timeout", policy.timeout);
  order.on_timeout = if_given("on_timeout", policy.on_timeout);
  order.within = if_given("within", policy.within);
  order.priority = if_given("priority", policy.priority);
  order.downtime_cap = if_given("escalate", policy.downtime_cap);
  order.bandwidth_max = if_given("bandwidth", policy.bandwidth_max);
  order.allow_post_copy = policy.post_copy_on_demand;
  order.offline = keys.offline;
  order.stage = keys.stage;
  order.stage_limit = keys.stage_limit;
  order.switchover_in = keys.switchover_in;
  order.switchover_at = timestamp_after(start, keys.switchover_at);
  // The scenario format defines these two differently from the agent's defaults.
  order.not_converging = policy.when_not_converging;
  if (order.on_timeout == migration::OnTimeout::post_copy && !keys.post_copy)
    order.on_timeout = migration::OnTimeout::cancel;
  return order;
}

}  // namespace dwcp::scenarios
