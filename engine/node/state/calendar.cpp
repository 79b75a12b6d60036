#include "engine/node/state/calendar.hpp"

#include <algorithm>
#include <array>
#include <cstdio>

namespace dwcp::node {

std::string to_text(CalendarTime time) {
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  std::array<char, 64> text{};
  std::snprintf(text.data(), text.size(), "%04d-%02u-%02uT%02d:%02d:%02d.%03dZ", static_cast<int>(date.year()),
                static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                static_cast<int>(clock.hours().count()), static_cast<int>(clock.minutes().count()),
                static_cast<int>(clock.seconds().count()), static_cast<int>(clock.subseconds().count()));
  return text.data();
}

std::optional<CalendarTime> calendar_time(const std::string& text) {
  int year = 0, hour = 0, minute = 0, second = 0, millisecond = 0, end = 0;
  unsigned month = 0, day = 0;
  const int count = std::sscanf(text.c_str(), "%4d-%2u-%2uT%2d:%2d:%2d.%3dZ%n", &year, &month, &day, &hour, &minute,
                                &second, &millisecond, &end);
  const std::chrono::year_month_day date{std::chrono::year(year), std::chrono::month(month), std::chrono::day(day)};
  if (count != 7 || static_cast<std::size_t>(end) != text.size() || !date.ok()) return std::nullopt;
  return std::chrono::sys_days(date) + std::chrono::hours(hour) + std::chrono::minutes(minute) +
         std::chrono::seconds(second) + std::chrono::milliseconds(millisecond);
}

std::optional<CalendarTime> parse_timestamp(const std::string& text) {
  constexpr std::size_t date_size = 10, seconds_end = 19;
  if (text.size() <= seconds_end || std::string_view("Tt ").find(text[date_size]) == std::string::npos) return {};
  const auto exact = [](const std::string& canonical) {
    const auto time = calendar_time(canonical);
    return time && to_text(*time) == canonical ? time : std::nullopt;
  };
  std::string zone = text.substr(seconds_end), fraction;
  if (zone.starts_with('.')) {
    fraction = zone.substr(1, std::min(zone.find_first_not_of("0123456789", 1), zone.size()) - 1);
    zone.erase(0, fraction.size() + 1);
  }
  fraction.resize(3, '0');
  const auto local = exact(text.substr(0, date_size) + "T" + text.substr(date_size + 1, 8) + "." + fraction + "Z");
  if (!local || zone == "Z" || zone == "z") return local;
  if (!zone.starts_with('+') && !zone.starts_with('-')) return {};
  const auto offset = exact("1970-01-01T" + zone.substr(1) + ":00.000Z");
  if (!offset) return {};
  return *local - offset->time_since_epoch() * (zone.front() == '+' ? 1 : -1);
}

}  // namespace dwcp::node
