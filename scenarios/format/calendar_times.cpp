#include "scenarios/format/calendar_times.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cmath>

namespace dwcp::scenarios {
namespace {

using Order = CalendarTime::Order;

constexpr double day_seconds = 86400;

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// Takes a number of `least` to `most` digits from the front.
std::optional<int> take_number(std::string_view& text, std::size_t least, std::size_t most) {
  std::size_t digits = 0;
  while (digits < text.size() && is_digit(text[digits])) ++digits;
  if (digits < least || digits > most) return std::nullopt;
  int value = 0;
  std::from_chars(text.data(), text.data() + digits, value);
  text.remove_prefix(digits);
  return value;
}

bool take(std::string_view& text, std::string_view any_of) {
  if (text.empty() || any_of.find(text.front()) == std::string_view::npos) return false;
  text.remove_prefix(1);
  return true;
}

// Year, month, day; or day and month in any order, and the year.
bool take_date(std::string_view& text, CalendarTime& time) {
  std::string_view rest = text;
  const std::size_t digits = std::min(rest.find_first_not_of("0123456789"), rest.size());
  const bool year_first = digits == 4;
  const auto first = take_number(rest, 1, 4);
  if (!first || rest.empty() || (digits == 3)) return false;
  const char mark = rest.front();
  if (!take(rest, "-./")) return false;
  const auto second = take_number(rest, 1, 2);
  if (!second || rest.empty() || rest.front() != mark) return false;
  rest.remove_prefix(1);
  const auto third = year_first ? take_number(rest, 1, 2) : take_number(rest, 4, 4);
  if (!third) return false;
  time.has_date = true;
  time.year = year_first ? *first : *third;
  time.month = *second;
  time.day = year_first ? *third : *first;
  if (!year_first) {
    time.order = time.month > 12 ? Order::month_day : time.day > 12 || mark == '.' ? Order::day_month : Order::either;
    if (time.order == Order::month_day) std::swap(time.month, time.day);  // as in America
  }
  text = rest;
  const std::chrono::year_month_day date{std::chrono::year(time.year),
                                         std::chrono::month(static_cast<unsigned>(time.month)),
                                         std::chrono::day(static_cast<unsigned>(time.day))};
  return time.year >= 1900 && date.ok();
}

bool take_clock(std::string_view& text, CalendarTime& time) {
  std::string_view rest = text;
  auto hours = take_number(rest, 1, 2);
  if (!hours || rest.empty()) return false;
  const char mark = rest.front();
  if (mark != ':' && !(mark == '.' && time.has_date)) return false;
  rest.remove_prefix(1);
  const auto minutes = take_number(rest, 2, 2);
  if (!minutes) return false;
  double seconds = 0;
  if (!rest.empty() && rest.front() == mark) {
    rest.remove_prefix(1);
    const auto whole = take_number(rest, 2, 2);
    if (!whole) return false;
    seconds = *whole;
    if (rest.size() > 1 && is_digit(rest[1]) && take(rest, ".,"))
      for (double part = 0.1; !rest.empty() && is_digit(rest.front()); part /= 10, rest.remove_prefix(1))
        seconds += part * (rest.front() - '0');
  }
  const std::size_t half = rest.find_first_not_of(' ');
  if (half != std::string_view::npos && rest.size() == half + 2 && (rest[half + 1] | 0x20) == 'm' &&
      ((rest[half] | 0x20) == 'a' || (rest[half] | 0x20) == 'p')) {
    if (*hours < 1 || *hours > 12) return false;
    hours = *hours % 12 + ((rest[half] | 0x20) == 'p' ? 12 : 0);
    rest = {};
  }
  if (*hours > 23 || *minutes > 59 || seconds >= 61) return false;
  time.has_clock = true;
  time.seconds = *hours * 3600 + *minutes * 60 + seconds;
  text = rest;
  return true;
}

// "Z", " UTC", "+02:00", "-0430"; nothing is one, too.
bool take_zone(std::string_view text, CalendarTime& time) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  if (text.empty() || text == "Z" || text == "UTC" || text == "GMT") return true;
  const double sign = text.front() == '-' ? -1 : 1;
  if (!take(text, "+-")) return false;
  const std::size_t colon = text.find(':');
  std::string digits(text);
  if (colon != std::string_view::npos) digits.erase(colon, 1);
  if (digits.size() == 2) digits += "00";
  std::string_view rest = digits;
  const auto zone = take_number(rest, 4, 4);
  if (!zone || !rest.empty() || *zone > 1500 || *zone % 100 > 59) return false;
  time.seconds -= sign * (*zone / 100 * 3600 + *zone % 100 * 60);
  return true;
}

double days_of(const CalendarTime& time) {
  const std::chrono::year_month_day date{std::chrono::year(time.year),
                                         std::chrono::month(static_cast<unsigned>(time.month)),
                                         std::chrono::day(static_cast<unsigned>(time.day))};
  return static_cast<double>(std::chrono::sys_days(date).time_since_epoch().count());
}

}  // namespace

std::optional<CalendarTime> parse_calendar_time(std::string_view text) {
  constexpr std::size_t all_digits = 14;  // 20240131120000
  std::string apart;
  if (text.size() == all_digits && std::ranges::all_of(text, is_digit)) {
    const auto part = [&](std::size_t at, std::size_t size) { return std::string(text.substr(at, size)); };
    apart = part(0, 4) + '-' + part(4, 2) + '-' + part(6, 2) + ' ' + part(8, 2) + ':' + part(10, 2) + ':' + part(12, 2);
    text = apart;
  }
  CalendarTime time;
  const bool dated = text.find_first_of("-./") != std::string_view::npos && take_date(text, time);
  if (dated && text.empty()) return time;
  if (dated && !take(text, "T _,")) return std::nullopt;
  if (!dated) time = {};
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  if (!take_clock(text, time) || !take_zone(text, time)) return std::nullopt;
  return time;
}

Result<double> CalendarTimes::days_until(CalendarTime time, const std::string& text) {
  CalendarTime first = *first_;
  const bool same_day = time.year == first.year && time.month == first.month && time.day == first.day;
  for (const CalendarTime& one : {first, time})
    if (order_ == Order::either && one.order != Order::said) order_ = one.order;
  if (same_day && time.order == first.order) return 0.0;
  if (order_ == Order::either && time.order == Order::either) {
    // Days change, and months do not.
    if (time.day != first.day && time.month != first.month)
      return Failure(Errc::bad_value, "ambiguous day and month in '" + text + "'; expected a date such as 2024-01-31");
    order_ = time.day != first.day ? Order::day_month : Order::month_day;
  }
  for (CalendarTime* one : {&first, &time})
    if (one->order == Order::either && order_ == Order::month_day) std::swap(one->month, one->day);
  return days_of(time) - days_of(first);
}

Result<double> CalendarTimes::add(const std::string& text) {
  const auto time = parse_calendar_time(text);
  if (!time || (first_ && time->has_date != first_->has_date))
    return Failure(Errc::bad_value, "'" + text + "' is not a valid time; expected a time such as " +
                                        (first_ && !first_->has_date ? "12:00:01" : "2024-01-31 12:00:01"));
  if (!first_) first_ = time;
  if (time->has_date) {
    const auto days = days_until(*time, text);
    if (!days) return days.error();
    return *days * day_seconds + time->seconds;
  }
  if (time->seconds < last_ - day_seconds / 2) midnights_ += 1;
  last_ = time->seconds;
  return midnights_ * day_seconds + time->seconds;
}

}  // namespace dwcp::scenarios
