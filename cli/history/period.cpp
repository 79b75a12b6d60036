#include "cli/agent/clock.hpp"
#include "cli/history/requests.hpp"
#include "cli/replication/requests.hpp"

namespace dwcp::cli {
namespace {

// A date without a time includes that whole day.
node::CalendarTime period_bound(const std::string& name, const std::string& text) {
  if (node::parse_timestamp(text + "T00:00:00Z")) {
    std::tm day{};
    ::strptime(text.c_str(), "%F", &day);
    day.tm_mday += name == "to" ? 1 : 0;
    day.tm_isdst = -1;
    return node::CalendarTime(std::chrono::seconds(std::mktime(&day)));
  }
  return flag_value("--" + name, past_time(text, std::time(nullptr)));
}

}  // namespace

v1::PeriodQuery period_of(const PeriodOptions& options) {
  v1::PeriodQuery period;
  if (options.from) period.from = period_bound("from", *options.from);
  if (options.to && *options.to != "now") period.to = period_bound("to", *options.to);
  return period;
}

}  // namespace dwcp::cli
