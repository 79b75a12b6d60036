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
  std::string zone = {};                           // instead of an offset, such as "Europe/Berlin"

  // With a zone, set `utc_offset` for `time` first.
  bool contains(CalendarTime time) const;
};

// `rule` is a POSIX TZ string, as at the end of a zone's file (RFC 8536, 3.3). Nothing if it has another form.
std::optional<std::chrono::minutes> utc_offset_at(std::string_view rule, CalendarTime time);

// Errors: bad_value.
Result<MaintenanceWindow> parse_window(const std::string& text);

}  // namespace dwcp::node
