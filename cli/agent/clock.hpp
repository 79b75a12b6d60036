// Times of day as people type them.
#pragma once

#include <ctime>
#include <string>

#include "engine/base/error.hpp"
#include "engine/base/units.hpp"
#include "engine/node/state/calendar.hpp"

namespace dwcp::cli {

// From `now` until "22:30", the next one by this machine's clock, or "2026-12-21 22:30" (also with a T between them).
// Errors: bad_value, also for a time that is over.
Result<Duration> time_until(const std::string& text, std::time_t now);
// The same, or a duration such as "10min".
Result<Duration> delay_until(const std::string& text, std::time_t now);
// The RFC 3339 time for a text that time_until() takes; empty for a duration. Throws Error(bad_value).
std::string future_timestamp(const std::string& text, std::time_t now);

// A time before `now`: "22:30[:15]" (the most recent one) or "2026-12-21 22:30[:15]" in this machine's time zone,
// "10min ago", or RFC 3339. Errors: bad_value.
Result<node::CalendarTime> past_time(std::string text, std::time_t now);
// An API timestamp in this machine's time zone. It is rounded up, so that past_time() of the result is not earlier.
std::string local_time_text(const std::string& timestamp);
std::string local_time_text(const std::optional<node::CalendarTime>& time);

}  // namespace dwcp::cli
