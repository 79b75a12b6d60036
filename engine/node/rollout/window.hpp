// A weekly maintenance window, such as "Mon-Fri 22:00-04:00 +01:00". Pure.
#pragma once

#include <bitset>

#include "engine/base/error.hpp"
#include "engine/node/state/calendar.hpp"

namespace dwcp::node {

struct MaintenanceWindow {
  std::bitset<7> days;  // on which it opens, from Sunday
  std::chrono::minutes opens{0}, length{0};
  std::optional<std::chrono::minutes> utc_offset;  // none: not given, which means UTC

  bool contains(CalendarTime time) const;
};

// Errors: bad_value.
Result<MaintenanceWindow> parse_window(const std::string& text);

}  // namespace dwcp::node
