#include "engine/node/rollout/window.hpp"

#include <array>
#include <cctype>
#include <charconv>

namespace dwcp::node {
namespace {

using std::chrono::minutes;

constexpr minutes whole_day = std::chrono::days(1), utc_offset_max = std::chrono::hours(14);
constexpr std::array<std::string_view, 7> day_names{"sunday",   "monday", "tuesday", "wednesday",
                                                    "thursday", "friday", "saturday"};

// Reads lower-case text without blanks.
struct WindowScanner {
  std::string_view rest;
  bool valid = true;

  bool skip(std::string_view word) {
    if (!rest.starts_with(word)) return false;
    rest.remove_prefix(word.size());
    return true;
  }
  bool dash() { return skip("-") || skip("–"); }

  std::optional<std::size_t> day() {
    for (std::size_t index = 0; index < day_names.size(); ++index)
      if (skip(day_names[index]) || skip(day_names[index].substr(0, 3))) return index;
    return std::nullopt;
  }

  std::bitset<7> days() {
    std::bitset<7> found;
    while (const auto first = day()) {
      const auto last = dash() ? day() : first;
      valid = valid && last.has_value();
      found.set(*first);
      for (std::size_t index = *first; last && index != *last; found.set(index)) index = (index + 1) % found.size();
      skip(",");
    }
    return found.any() ? found : found.set();
  }

  unsigned number(unsigned max) {
    unsigned value = 0;
    const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), value);
    valid = valid && error == std::errc() && value <= max;
    rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
    return value;
  }

  minutes time(minutes max) {
    minutes value = std::chrono::hours(number(24));
    if (skip(":")) value += minutes(number(59));
    valid = valid && value <= max;
    return value;
  }

  std::optional<minutes> zone() {
    const bool utc = skip("utc") || skip("z");
    if (skip("+")) return time(utc_offset_max);
    if (dash()) return -time(utc_offset_max);
    return utc ? std::optional(minutes(0)) : std::nullopt;
  }
};

// Reads a POSIX TZ string such as "CET-1CEST,M3.5.0,M10.5.0/3".
struct RuleScanner : WindowScanner {
  bool name() {
    const std::size_t end = rest.starts_with('<') ? rest.find('>') + 1 : rest.find_first_of("+-,0123456789");
    const std::size_t length = std::min(end, rest.size());
    rest.remove_prefix(length);
    return length > 0;
  }

  minutes signed_time() {
    const bool negative = !skip("+") && skip("-");
    minutes value = std::chrono::hours(number(167));
    if (skip(":")) value += minutes(number(59));
    return negative ? -value : value;
  }

  // In the local time before the change.
  std::chrono::sys_time<minutes> change(std::chrono::year year) {
    valid = valid && skip(",M");
    const auto month = year / std::chrono::month(std::max(1U, number(12)));
    skip(".");
    const unsigned week = std::max(1U, number(5));
    skip(".");
    const std::chrono::weekday weekday(number(6));
    const std::chrono::sys_days date = week == 5 ? std::chrono::sys_days(month / weekday[std::chrono::last])
                                                 : std::chrono::sys_days(month / weekday[week]);
    return date + (skip("/") ? signed_time() : minutes(120));
  }
};

}  // namespace

std::optional<minutes> utc_offset_at(std::string_view rule, CalendarTime time) {
  RuleScanner scanner{{rule}};
  if (!scanner.name()) return std::nullopt;
  const minutes standard = -scanner.signed_time();
  if (scanner.rest.empty()) return scanner.valid ? std::optional(standard) : std::nullopt;
  scanner.name();
  const minutes summer = scanner.rest.starts_with(',') ? standard + minutes(60) : -scanner.signed_time();
  const auto year = std::chrono::year_month_day(std::chrono::floor<std::chrono::days>(time + standard)).year();
  const auto begins = scanner.change(year) - standard, ends = scanner.change(year) - summer;
  if (!scanner.valid || !scanner.rest.empty()) return std::nullopt;
  return (begins < ends ? time >= begins && time < ends : time >= begins || time < ends) ? summer : standard;
}

bool MaintenanceWindow::contains(CalendarTime time) const {
  const auto shifted = time + utc_offset.value_or(minutes(0)) - opens;
  const auto day = std::chrono::floor<std::chrono::days>(shifted);
  return days[std::chrono::weekday(day).c_encoding()] && shifted - day < length;
}

Result<MaintenanceWindow> parse_window(const std::string& text) {
  // A zone's name is the last word, and has a slash.
  const std::size_t last_word = text.rfind(' ') + 1;
  const std::string zone = text.find('/', last_word) == std::string::npos ? "" : text.substr(last_word);
  std::string compact;
  for (const char letter : text.substr(0, text.size() - zone.size()))
    if (letter != ' ') compact += static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
  WindowScanner scanner{compact};
  MaintenanceWindow window;
  window.days = scanner.days();
  window.opens = scanner.time(whole_day - minutes(1));
  const bool has_end = scanner.dash();
  window.length = scanner.time(whole_day) - window.opens;
  if (window.length < minutes(0)) window.length += whole_day;
  window.zone = zone;
  if (zone.empty()) window.utc_offset = scanner.zone();
  if (scanner.valid && has_end && scanner.rest.empty() && window.length > minutes(0) && !zone.contains('.'))
    return window;
  return Failure(Errc::bad_value, "the window is '" + text +
                                      "'; expected [DAYS] FROM-TO [OFFSET or ZONE], such as '22:00-04:00 +02:00' or "
                                      "'Sat,Sun 01:00-05:00 Europe/Berlin'");
}

}  // namespace dwcp::node
