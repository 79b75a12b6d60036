#include <unistd.h>

#include <cmath>
#include <iomanip>
#include <iostream>
#include <sstream>

#include "cli/agent/clock.hpp"
#include "cli/history/requests.hpp"
#include "cli/replication/requests.hpp"
#include "config/fraction.hpp"
#include "engine/base/printable.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {
namespace {

using reports::Ink;

constexpr std::size_t guests_shown = 20, incidents_shown = 10;

// Rounded down, so that downtime never shows as 100 %.
std::string floored_percent(const OrderedJson& share, int decimals) {
  if (!share.is_number()) return "-";
  const double scale = std::pow(10, decimals);
  std::ostringstream text;
  text << std::fixed << std::setprecision(decimals) << std::floor(share.get<double>() * 100 * scale) / scale << " %";
  return text.str();
}

std::string seconds_cell(const OrderedJson& object, const char* key) {
  return number_of(object, key) > 0 ? to_string(from_seconds(number_of(object, key))) : "-";
}

bool misses_objective(const OrderedJson& service) {
  return service.at("budget_left").is_number() && service["budget_left"] < 0;
}

class SloView {
 public:
  SloView(const OrderedJson& report, bool detailed) : report_(report), detailed_(detailed) {}

  void print() const {
    std::cout << paint(style_, Ink::bold, period_text(report_)) << ", objective " << std::setprecision(8)
              << 100 * number_of(report_, "objective") << " %\n";
    if (report_.at("history_from").is_null())
      note("there is no history of this period");
    else if (report_["history_from"] != report_.at("from"))
      note("the history starts at " + local_time_text(exact_text(report_, "history_from")));
    for (const OrderedJson& reason : report_.at("missing")) note(printable(reason.get<std::string>()));
    print_guests();
    print_incidents();
    for (const OrderedJson& guest : report_.at("guests")) print_periods(guest);
  }

 private:
  void note(const std::string& text) const { std::cout << paint(style_, Ink::dim, "  " + text) << '\n'; }

  static std::string row(const std::string& name, std::size_t width, const std::array<std::string, 5>& cells) {
    constexpr std::array<std::size_t, 5> widths{14, 10, 10, 10, 13};
    std::string text = reports::pad_right(name, width);
    for (std::size_t i = 0; i < cells.size(); ++i) text += reports::pad_left(cells[i], widths[i]);
    return text;
  }

  void print_service(const std::string& name, std::size_t width, const OrderedJson& service) const {
    const std::string budget = misses_objective(service) ? paint(style_, Ink::bad, "exhausted")
                                                         : floored_percent(service.at("budget_left"), 0);
    std::cout << "  "
              << row(name, width,
                     {floored_percent(service.at("availability"), 4), seconds_cell(service, "pause_s"),
                      seconds_cell(service, "outage_s"), seconds_cell(service, "unknown_s"), budget})
              << '\n';
    for (const OrderedJson& burn : service.at("burn_rates")) {
      if (burn.at("firing") != true) continue;
      std::cout << paint(style_, Ink::bad,
                         "    " + text_of(service, "alert") + ": burn rate " +
                             reports::count_text(number_of(burn, "rate")) + " over " + seconds_cell(burn, "window_s"))
                << '\n';
      break;
    }
  }

  void print_guests() const {
    OrderedJson::array_t guests = report_.at("guests");
    if (guests.empty()) return;
    const std::size_t count = guests.size();
    std::ranges::stable_sort(guests, {},
                             [](const OrderedJson& one) { return number_of(one.at("service"), "availability_min"); });
    if (!detailed_) guests.resize(std::min(count, guests_shown));
    std::size_t width = std::string_view("guest").size();
    for (const OrderedJson& guest : guests) width = std::max(width, reports::columns(text_of(guest, "guest")));
    std::cout << '\n';
    note(row("guest", width, {"availability", "pauses", "outages", "unknown", "budget left"}));
    for (const OrderedJson& guest : guests) print_service(text_of(guest, "guest"), width, guest.at("service"));
    if (count > guests.size()) note(std::to_string(count - guests.size()) + " more; dwcp slo '*' lists all");
    const OrderedJson& total = report_.at("total");
    if (count > 1) print_service(paint(style_, Ink::bold, "total"), width, total);
    if (number_of(total, "unknown_s") > 0)
      note(floored_percent(total.at("availability_min"), 4) + " if all unknown time was downtime");
  }

  void print_incidents() const {
    const OrderedJson& incidents = report_.at("incidents");
    const std::size_t count = incidents.size(), skipped = detailed_ ? 0 : count - std::min(count, incidents_shown);
    std::cout << '\n' << paint(style_, Ink::bold, std::to_string(count) + (count == 1 ? " incident" : " incidents"));
    if (count > 0)
      std::cout << ", MTTD " << seconds_cell(report_, "mttd_s") << ", MTTR " << seconds_cell(report_, "mttr_s");
    std::cout << '\n';
    if (skipped > 0) note(std::to_string(skipped) + " earlier; --timeline lists all");
    for (std::size_t i = skipped; i < count; ++i) print_incident(incidents[i]);
  }

  void print_incident(const OrderedJson& incident) const {
    const std::string kind = text_of(incident, "kind");
    const OrderedJson& names = incident.at(kind == "guest" ? "guests" : "hosts");
    std::cout << "  " << local_time_text(exact_text(incident, "started_at")) << "  "
              << printable(names.at(0).get<std::string>())
              << (names.size() > 1 ? " +" + std::to_string(names.size() - 1) : "") << ": "
              << (kind == "host" || kind == "guest" ? "outage" : kind);
    if (number_of(incident, "detect_s") > 0) std::cout << ", detected in " << seconds_cell(incident, "detect_s");
    std::cout << ", "
              << (incident.at("ended_at").is_null() ? paint(style_, Ink::bad, "ongoing")
                                                    : "lasted " + seconds_cell(incident, "recover_s"))
              << '\n';
    if (!detailed_) return;
    for (const OrderedJson& step : incident.at("timeline"))
      note("  " + local_time_text(exact_text(step, "time")) + "  " + text_of(step, "text"));
  }

  void print_periods(const OrderedJson& guest) const {
    if (guest.at("periods").empty()) return;
    std::cout << '\n' << paint(style_, Ink::bold, text_of(guest, "guest")) << '\n';
    for (const OrderedJson& period : guest["periods"]) {
      const auto time = [&](const char* key) {
        return node::calendar_time(exact_text(period, key)).value_or(node::CalendarTime());
      };
      std::string cause = text_of(period, "cause") + (period.at("presumed") == true ? ", presumed" : "");
      std::ranges::replace(cause, '_', ' ');
      std::cout << "  " << local_time_text(exact_text(period, "from"))
                << reports::pad_left(to_string(Duration(time("to") - time("from"))), 10) << "  "
                << reports::pad_right(text_of(period, "state"), 9) << text_of(period, "host")
                << (cause.empty() ? "" : " (" + cause + ")") << '\n';
    }
  }

  const OrderedJson& report_;
  bool detailed_;
  reports::Style style_ = reports::style_of(STDOUT_FILENO);
};

// A guest that nobody observed has not met its objective.
bool passes_check(const OrderedJson& report) {
  return report.at("total").at("availability").is_number() &&
         std::ranges::none_of(report.at("guests"), [](const OrderedJson& guest) {
           const OrderedJson& service = guest.at("service");
           return misses_objective(service) || service.at("alert") != "none" || service.at("availability_min") == 0;
         });
}

}  // namespace

ExitCode run_slo(const SloOptions& options) {
  std::string query = options.vm.empty() ? "" : "&guest=" + segment(options.vm);
  if (options.timeline && (options.json || !options.vm.empty())) query += "&timeline";
  if (options.objective)
    query +=
        "&objective=" + OrderedJson(flag_value("--objective", config::parse_fraction(*options.objective)).value).dump();
  const OrderedJson report = ask_for_period(options, "/v1/slo", query);
  if (options.json)
    std::cout << report.dump() << '\n';
  else
    SloView(report, options.timeline || !options.vm.empty()).print();
  return !options.check || passes_check(report) ? ExitCode::passed : ExitCode::failed;
}

}  // namespace dwcp::cli
