// The range of times of day for which a switchover may be scheduled. Pure.
#pragma once

#include <algorithm>

#include "engine/base/error.hpp"
#include "engine/base/units.hpp"
#include "engine/node/state/calendar.hpp"

namespace dwcp::node {

// A switchover is not started later than `switchover_grace` after its time, so that no guest moves long after its
// window.
inline constexpr std::chrono::seconds switchover_grace = std::chrono::minutes(5);
inline constexpr std::chrono::seconds staging_horizon = std::chrono::weeks(1);

// 0 for a time that has just passed. Throws Error(bad_value) outside the range.
inline Duration delay_until(CalendarTime at, CalendarTime now) {
  if (at < now - switchover_grace || at > now + staging_horizon + switchover_grace)
    throw Error(Errc::bad_value, "the switchover is scheduled for " + to_text(at) + ", and the host's clock shows " +
                                     to_text(now) + "; expected a time within the next 7 days");
  return std::max(at - now, std::chrono::milliseconds(0));
}

}  // namespace dwcp::node
