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

Result<node::CalendarTime> past_time(std::string text, std::time_t now) {
  constexpr std::time_t skew = 60;  // recovery points are timed by another host
  const std::string given = "'" + text + "'";
  const auto at = [](std::time_t time) { return node::CalendarTime(std::chrono::seconds(time)); };
  const auto unless_future = [&](node::CalendarTime time) -> Result<node::CalendarTime> {
    if (time <= at(now + skew)) return time;
    return Failure(Errc::bad_value, given + " is in the future; check the date and the time zone");
  };
  if (text.ends_with(" UTC")) text.replace(text.size() - 4, 4, "Z");
  if (const auto exact = node::parse_timestamp(text)) return unless_future(*exact);
  for (const char* format : {"%H:%M", "%H:%M:%S", "%F %H:%M", "%F %H:%M:%S", "%FT%H:%M", "%FT%H:%M:%S"}) {
    const bool utc = text.ends_with('Z'), has_day = format[1] == 'F';
    std::tm said{};
    (utc ? ::gmtime_r : ::localtime_r)(&now, &said);
    said.tm_sec = 0;
    said.tm_isdst = -1;
    if (!is_read(text.substr(0, text.size() - (utc ? 1 : 0)), format, said)) continue;
    const auto convert = utc ? ::timegm : ::mktime;
    std::tm normalised = said;
    const std::time_t time = convert(&normalised);
    if (normalised.tm_mday != said.tm_mday) break;
    if (has_day || time <= now + skew) return unless_future(at(time));
    --said.tm_mday;
    return at(convert(&said));
  }
  if (text.ends_with(" ago")) text.resize(text.size() - 4);
  if (text.starts_with('-')) text.erase(0, 1);
  if (const auto ago = parse_duration(text)) return at(now) - std::chrono::ceil<std::chrono::milliseconds>(*ago);
  return Failure(Errc::bad_value,
                 given + " is not a time; expected one such as 22:30, '2026-12-21 22:30:15' or '10min ago'");
}

std::string local_time_text(const std::string& timestamp) { return local_time_text(node::calendar_time(timestamp)); }

std::string local_time_text(const std::optional<node::CalendarTime>& time) {
  if (!time) return "an unknown time";
  const std::time_t seconds = std::chrono::ceil<std::chrono::seconds>(*time).time_since_epoch().count();
  std::tm local{};
  ::localtime_r(&seconds, &local);
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%F %T", &local)};
}

Result<Duration> delay_until(const std::string& text, std::time_t now) {
  return text.find(':') == std::string::npos ? parse_duration(text) : time_until(text, now);
}

std::string future_timestamp(const std::string& text, std::time_t now) {
  if (text.find(':') == std::string::npos) return {};
  const auto delay = std::chrono::ceil<std::chrono::seconds>(time_until(text, now).value());
  return node::to_text(node::CalendarTime(std::chrono::seconds(now) + delay));
}

}  // namespace dwcp::cli
