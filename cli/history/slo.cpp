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
std::string floored_percent(std::optional<double> share, int decimals) {
  if (!share) return "-";
  const double scale = std::pow(10, decimals);
  std::ostringstream text;
  text << std::fixed << std::setprecision(decimals) << std::floor(*share * 100 * scale) / scale << " %";
  return text.str();
}

std::string seconds_cell(std::optional<double> seconds) {
  return seconds > 0 ? to_string(from_seconds(*seconds)) : "-";
}

bool misses_objective(const history::Availability& service) { return service.budget_left.value_or(0) < 0; }

class SloView {
 public:
  SloView(const history::Slo& report, bool detailed) : report_(report), detailed_(detailed) {}

  void print() const {
    std::cout << paint(style_, Ink::bold, period_text(report_)) << ", objective " << std::setprecision(8)
              << 100 * report_.objective << " %\n";
    if (!report_.history_from)
      note("there is no history of this period");
    else if (report_.history_from != report_.from)
      note("the history starts at " + local_time_text(report_.history_from));
    for (const std::string& reason : report_.missing) note(printable(reason));
    print_guests();
    print_incidents();
    for (const history::GuestSlo& guest : report_.guests) print_periods(guest);
  }

 private:
  void note(const std::string& text) const { std::cout << paint(style_, Ink::dim, "  " + text) << '\n'; }

  static std::string row(const std::string& name, std::size_t width, const std::array<std::string, 5>& cells) {
    constexpr std::array<std::size_t, 5> widths{14, 10, 10, 10, 13};
    std::string text = reports::pad_right(name, width);
    for (std::size_t i = 0; i < cells.size(); ++i) text += reports::pad_left(cells[i], widths[i]);
    return text;
  }

  void print_service(const std::string& name, std::size_t width, const history::Availability& service) const {
    const std::string budget =
        misses_objective(service) ? paint(style_, Ink::bad, "exhausted") : floored_percent(service.budget_left, 0);
    std::cout << "  "
              << row(name, width,
                     {floored_percent(service.availability, 4), seconds_cell(service.pause_s),
                      seconds_cell(service.outage_s), seconds_cell(service.unknown_s), budget})
              << '\n';
    for (const history::BurnRate& burn : service.burn_rates) {
      if (!burn.firing) continue;
      std::cout << paint(style_, Ink::bad,
                         "    " + printable(service.alert) + ": burn rate " + reports::count_text(burn.rate) +
                             " over " + to_string(burn.window))
                << '\n';
      break;
    }
  }

  void print_guests() const {
    std::vector<history::GuestSlo> guests = report_.guests;
    if (guests.empty()) return;
    const std::size_t count = guests.size();
    std::ranges::stable_sort(guests, {},
                             [](const history::GuestSlo& one) { return one.service.availability_min.value_or(0); });
    if (!detailed_) guests.resize(std::min(count, guests_shown));
    std::size_t width = std::string_view("guest").size();
    for (const history::GuestSlo& guest : guests) width = std::max(width, reports::columns(printable(guest.guest)));
    std::cout << '\n';
    note(row("guest", width, {"availability", "pauses", "outages", "unknown", "budget left"}));
    for (const history::GuestSlo& guest : guests) print_service(printable(guest.guest), width, guest.service);
    if (count > guests.size()) note(std::to_string(count - guests.size()) + " more; dwcp slo '*' lists all");
    const history::Availability& total = report_.total;
    if (count > 1) print_service(paint(style_, Ink::bold, "total"), width, total);
    if (total.unknown_s > 0) note(floored_percent(total.availability_min, 4) + " if all unknown time was downtime");
  }

  void print_incidents() const {
    const auto& incidents = report_.incidents;
    const std::size_t count = incidents.size(), skipped = detailed_ ? 0 : count - std::min(count, incidents_shown);
    std::cout << '\n' << paint(style_, Ink::bold, std::to_string(count) + (count == 1 ? " incident" : " incidents"));
    if (count > 0) std::cout << ", MTTD " << seconds_cell(report_.mttd_s) << ", MTTR " << seconds_cell(report_.mttr_s);
    std::cout << '\n';
    if (skipped > 0) note(std::to_string(skipped) + " earlier; --timeline lists all");
    for (std::size_t i = skipped; i < count; ++i) print_incident(incidents[i]);
  }

  void print_incident(const history::IncidentReport& incident) const {
    const std::string kind = printable(incident.kind);
    const std::vector<std::string>& names = kind == "guest" ? incident.guests : incident.hosts;
    std::cout << "  " << local_time_text(incident.started_at) << "  " << printable(names.at(0))
              << (names.size() > 1 ? " +" + std::to_string(names.size() - 1) : "") << ": "
              << (kind == "host" || kind == "guest" ? "outage" : kind);
    if (incident.detect_s > 0) std::cout << ", detected in " << seconds_cell(incident.detect_s);
    std::cout << ", "
              << (!incident.ended_at ? paint(style_, Ink::bad, "ongoing")
                                     : "lasted " + seconds_cell(incident.recover_s))
              << '\n';
    if (!detailed_) return;
    for (const history::IncidentStep& step : incident.timeline)
      note("  " + local_time_text(step.time) + "  " + printable(step.text));
  }

  void print_periods(const history::GuestSlo& guest) const {
    if (guest.periods.empty()) return;
    std::cout << '\n' << paint(style_, Ink::bold, printable(guest.guest)) << '\n';
    for (const history::ServicePeriod& period : guest.periods) {
      std::string cause = printable(period.cause) + (period.presumed ? ", presumed" : "");
      std::ranges::replace(cause, '_', ' ');
      std::cout << "  " << local_time_text(period.from)
                << reports::pad_left(to_string(Duration(period.to - period.from)), 10) << "  "
                << reports::pad_right(printable(period.state), 9) << printable(period.host)
                << (cause.empty() ? "" : " (" + cause + ")") << '\n';
    }
  }

  const history::Slo& report_;
  bool detailed_;
  reports::Style style_ = reports::style_of(STDOUT_FILENO);
};

// Unobserved time may have been downtime.
bool passes_check(const history::Slo& report) {
  return report.total.availability && std::ranges::none_of(report.guests, [&report](const history::GuestSlo& guest) {
           const history::Availability& service = guest.service;
           return misses_objective(service) || service.alert != "none" ||
                  service.availability_min.value_or(1) < report.objective;
         });
}

}  // namespace

ExitCode run_slo(const SloOptions& options) {
  const v1::PeriodQuery period = period_of(options);
  v1::SloQuery query{.from = period.from, .to = period.to, .guest = options.vm};
  query.timeline = options.timeline && (options.json || !options.vm.empty());
  if (options.objective) query.objective = flag_value("--objective", config::parse_fraction(*options.objective)).value;
  const auto report = ApiClient(options.socket).ask(v1::get_slo().where(query));
  if (options.json)
    std::cout << report.json << '\n';
  else
    SloView(report, options.timeline || !options.vm.empty()).print();
  return !options.check || passes_check(report) ? ExitCode::passed : ExitCode::failed;
}

}  // namespace dwcp::cli
