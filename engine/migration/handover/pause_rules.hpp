// How long a guest may stay paused in a switchover, and how escalation raises its downtime limit. Pure.
#pragma once

#include <algorithm>
#include <string>
#include "engine/migration/policy.hpp"

namespace dwcp::migration {

// After this pause a switchover is abandoned. `fixed`: the expected downtime without any dirty page.
inline Duration pause_limit(const Policy& policy, Duration fixed) {
  constexpr Duration least = std::chrono::seconds(1);  // a retry costs more than a TCP retransmission timeout
  if (policy.overrun_factor == 0) return Duration::max();
  return std::max({policy.overrun_factor * std::max(policy.downtime_max, fixed), 2 * policy.downtime_cap, least});
}

// The next downtime limit of a migration that does not converge. Unchanged at the cap, and without escalation.
inline Duration escalated(const Policy& policy, Duration predicted) {
  return std::max(policy.downtime_max, std::min(policy.downtime_cap, std::max(2 * policy.downtime_max, predicted)));
}

// "--max-downtime 700ms", rounded up.
inline std::string downtime_option(Duration limit) {
  using Tenths = std::chrono::duration<std::int64_t, std::deci>;
  return "--max-downtime " + std::to_string(100 * std::chrono::ceil<Tenths>(limit).count()) + "ms";
}

}  // namespace dwcp::migration
