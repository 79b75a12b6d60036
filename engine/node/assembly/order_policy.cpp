// The policy of a migration: the node's defaults, overridden by the request.
#include "engine/node/assembly/node.hpp"
#include "engine/node/staging/staged_jobs.hpp"
#include "engine/node/staging/time_of_day.hpp"

namespace dwcp::node {

migration::Policy Node::policy_of(const Order& order) const {
  migration::Policy policy = config_.policy;
  if (order.downtime_max) policy.downtime_max = *order.downtime_max;
  if (order.downtime_max) policy.downtime_is_set = true;
  if (order.timeout) policy.timeout = *order.timeout;
  if (order.on_timeout) policy.on_timeout = *order.on_timeout;
  if (order.throttle_max) policy.throttle_max = *order.throttle_max;
  if (order.within) policy.within = *order.within;
  if (order.priority) policy.priority = *order.priority;
  // Whoever says how long it may take wants it to be tried for so long.
  if (policy.timeout > Duration(0) && policy.when_not_converging == migration::WhenNotConverging::cancel)
    policy.when_not_converging = migration::WhenNotConverging::go_on;
  if (order.rounds_max) policy.rounds_max = *order.rounds_max;
  if (order.not_converging) policy.when_not_converging = *order.not_converging;
  if (order.switchover_timeout) policy.switchover_timeout = *order.switchover_timeout;
  if (order.switchover_timeout) policy.overrun_factor = 0;  // the user has said how long a pause may last
  if (order.downtime_cap) policy.downtime_cap = *order.downtime_cap;
  if (order.bandwidth_max) policy.bandwidth_max = *order.bandwidth_max;
  policy.post_copy_on_demand = order.allow_post_copy;
  if (order.stage) policy.staging = {platform_.now() + order.stage_limit.value_or(StagedJobs::default_limit)};
  if (order.stage && order.switchover_in) policy.staging->switchover_at = platform_.now() + *order.switchover_in;
  if (const auto at = parse_timestamp(order.switchover_at); order.stage && at)
    policy.staging->switchover_at = platform_.now() + delay_until(*at, platform_.wall_time());
  // The node's own default, on a migration that cannot do it.
  if (policy.on_timeout == migration::OnTimeout::post_copy && order.movement != migration::Movement::post_copy)
    policy.on_timeout = migration::OnTimeout::cancel;
  return policy;
}

}  // namespace dwcp::node
