#include "cli/agent/clock.hpp"

#include <algorithm>
#include <array>

namespace dwcp::cli {
namespace {

Failure no_time(const std::string& text) {
  return {Errc::bad_value, "'" + text + "' is not a time of day; expected a time such as 22:30 or '2026-12-21 22:30'"};
}

// All of `text`, by a format of strptime; what that leaves out stays as it was.
bool is_read(const std::string& text, const char* format, std::tm& into) {
  const char* end = ::strptime(text.c_str(), format, &into);
  return end && *end == '\0';
}

}  // namespace

Result<Duration> time_until(const std::string& text, std::time_t now) {
  std::tm today{};
  ::localtime_r(&now, &today);
  today.tm_sec = 0;
  std::tm wanted = today;
  bool has_day = false;
  if (!is_read(text, "%H:%M", wanted)) {
    const std::array<const char*, 2> formats = {"%Y-%m-%d %H:%M", "%Y-%m-%dT%H:%M"};
    has_day = std::ranges::any_of(formats, [&](const char* format) {
      wanted = today;
      return is_read(text, format, wanted);
    });
    if (!has_day) return no_time(text);
  }
  const std::tm said = wanted;
  wanted.tm_isdst = -1;  // whatever is in force then
  std::time_t at = std::mktime(&wanted);
  if (wanted.tm_mday != said.tm_mday) return no_time(text);  // the 31st of June
  if (at <= now && !has_day) {
    wanted = said;
    ++wanted.tm_mday;
    wanted.tm_isdst = -1;
    at = std::mktime(&wanted);
  }
  if (at <= now) return Failure(Errc::bad_value, "'" + text + "' is in the past; expected a future time");
  return std::chrono::seconds(at - now);
}

}  // namespace dwcp::cli
