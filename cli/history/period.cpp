#include "cli/agent/clock.hpp"
#include "cli/history/requests.hpp"
#include "cli/replication/requests.hpp"

namespace dwcp::cli {
namespace {

// A date without a time includes that whole day.
std::string period_bound(const std::string& name, const std::string& text) {
  if (node::parse_timestamp(text + "T00:00:00Z")) {
    std::tm day{};
    ::strptime(text.c_str(), "%F", &day);
    day.tm_mday += name == "to" ? 1 : 0;
    day.tm_isdst = -1;
    return node::to_text(node::CalendarTime(std::chrono::seconds(std::mktime(&day))));
  }
  return node::to_text(flag_value("--" + name, past_time(text, std::time(nullptr))));
}

}  // namespace

OrderedJson ask_for_period(const PeriodOptions& options, const std::string& path, std::string query) {
  if (options.from) query += "&from=" + period_bound("from", *options.from);
  if (options.to && *options.to != "now") query += "&to=" + period_bound("to", *options.to);
  if (!query.empty()) query.front() = '?';
  return ApiClient(options.socket).ask("GET", path + query);
}

std::string period_text(const OrderedJson& object) {
  return local_time_text(exact_text(object, "from")) + " to " + local_time_text(exact_text(object, "to"));
}

}  // namespace dwcp::cli
