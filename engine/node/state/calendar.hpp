// Times of day as clients read them.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

namespace dwcp::node {

using CalendarTime = std::chrono::sys_time<std::chrono::milliseconds>;
// What time of day it is; safe on every executor.
using Calendar = std::function<CalendarTime()>;

// RFC 3339 in UTC with milliseconds, "2026-12-20T19:50:00.123Z": texts sort as the times do.
std::string to_text(CalendarTime time);
// None: it is not written so.
std::optional<CalendarTime> calendar_time(const std::string& text);
// Any RFC 3339 timestamp, rounded down to milliseconds.
std::optional<CalendarTime> parse_timestamp(const std::string& text);

}  // namespace dwcp::node
