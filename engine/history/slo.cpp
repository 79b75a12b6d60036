#include "engine/history/slo.hpp"

#include <span>

#include "engine/base/units.hpp"
#include "engine/base/wildcard.hpp"
#include "engine/history/incidents.hpp"
#include "engine/node/state/calendar.hpp"

namespace dwcp::history {
namespace {

using std::chrono::hours;
using std::chrono::minutes;
using Timelines = std::span<const Timeline>;

// Multiwindow alerts, as in chapter 5 of Google's SRE Workbook. The short window ends an alert soon after recovery.
struct BurnRule {
  Millis window, short_window;
  double threshold;
  const char* severity;
};
constexpr std::array<BurnRule, 3> burn_rules{{{hours(1), minutes(5), 14.4, "critical"},
                                              {hours(6), minutes(30), 6, "critical"},
                                              {hours(72), hours(6), 1, "warning"}}};

// In seconds, summed over guests.
struct ServiceTimes {
  std::array<double, service_names.size()> by_service{};
  double presumed = 0;
  unsigned guests_in_service = 0;

  double operator[](Service service) const { return by_service.at(static_cast<std::size_t>(service)); }
  double down() const { return (*this)[Service::pause] + (*this)[Service::outage]; }
  double observed() const { return (*this)[Service::up] + down(); }
};

ServiceTimes service_times(Timelines guests, Interval interval) {
  ServiceTimes times;
  for (const Timeline& guest : guests) {
    const double before = times.observed();
    for (const Period& period : guest.periods) {
      const double seconds = to_seconds(period.when.within(interval).length());
      times.by_service.at(static_cast<std::size_t>(period.service)) += seconds;
      if (period.presumed && period.service == Service::outage) times.presumed += seconds;
    }
    if (times.observed() > before) ++times.guests_in_service;
  }
  return times;
}

std::optional<double> quotient(double dividend, double divisor) {
  return divisor > 0 ? std::optional(dividend / divisor) : std::nullopt;
}

// Relative to the whole window, or one migration would raise an alert for a guest that has just started.
double burn_rate(Timelines guests, const SloQuery& query, Millis window) {
  const ServiceTimes times = service_times(guests, {query.period.to - window, query.period.to});
  return times.down() / (std::max(times.guests_in_service, 1U) * to_seconds(window) * (1 - query.objective));
}

Availability availability_of(Timelines guests, const SloQuery& query) {
  const ServiceTimes times = service_times(guests, query.period);
  const double budget = times.observed() * (1 - query.objective);
  Availability result{.availability = quotient(times[Service::up], times.observed()),
                      .availability_min = quotient(times[Service::up], times.observed() + times[Service::unknown]),
                      .up_s = times[Service::up],
                      .pause_s = times[Service::pause],
                      .outage_s = times[Service::outage],
                      .unknown_s = times[Service::unknown],
                      .stopped_s = times[Service::stopped],
                      .presumed_s = times.presumed,
                      .budget_s = budget,
                      .budget_left = quotient(budget - times.down(), budget),
                      .alert = "none"};
  for (const BurnRule& rule : burn_rules) {
    const double rate = burn_rate(guests, query, rule.window);
    const bool firing = std::min(rate, burn_rate(guests, query, rule.short_window)) > rule.threshold;
    result.burn_rates.push_back({rule.window, rate, rule.threshold, firing});
    if (firing && result.alert == "none") result.alert = rule.severity;
  }
  return result;
}

GuestSlo guest_slo(const Timeline& guest, const SloQuery& query) {
  GuestSlo result{guest.name, guest.uuid, availability_of({&guest, 1}, query)};
  for (const Period& period : guest.periods)
    if (const Interval part = period.when.within(query.period); query.timeline && part.length() > Millis(0))
      result.periods.push_back({part.from, part.to, service_names.at(static_cast<std::size_t>(period.service)),
                                period.host, period.cause, period.presumed});
  return result;
}

IncidentReport incident_report(const Incident& incident, Time horizon) {
  IncidentReport report{.kind = incident.kind,
                        .hosts = {incident.hosts.begin(), incident.hosts.end()},
                        .guests = {incident.guests.begin(), incident.guests.end()},
                        .started_at = incident.when.from,
                        .detect_s = to_seconds(incident.detected - incident.when.from)};
  if (incident.when.to < horizon) {
    report.ended_at = incident.when.to;
    report.recover_s = to_seconds(incident.when.length());
  }
  for (const auto& [time, text] : incident.timeline) report.timeline.push_back({time, text});
  return report;
}

std::optional<double> mean_of(const std::vector<IncidentReport>& incidents, auto member) {
  double sum = 0, count = 0;
  for (const IncidentReport& incident : incidents)
    if (const std::optional<double> value = incident.*member) {
      sum += *value;
      ++count;
    }
  return quotient(sum, count);
}

std::optional<Time> history_start(const Observations& observations, Interval period) {
  Time first = end_of_time;
  for (const auto& [host, runs] : observations.of("host"))
    if (!runs.empty()) first = std::min(first, runs.front().when.from);
  return first > period.to ? std::nullopt : std::optional(std::max(first, period.from));
}

}  // namespace

Slo slo_report(const Observations& observations, const SloQuery& query, const std::vector<std::string>& missing) {
  std::vector<Timeline> guests = timelines(observations, query.horizon);
  const bool all = query.guest.empty();
  std::erase_if(guests, [&](const Timeline& guest) {
    return !all && guest.uuid != query.guest && !fits_pattern(query.guest, guest.name);
  });
  if (!all && guests.empty())
    throw Error(Errc::not_found, "the history of this period has no guest '" + query.guest + "'; 'dwcp slo' lists all");
  Slo slo{.from = query.period.from,
          .to = query.period.to,
          .history_from = history_start(observations, query.period),
          .objective = query.objective,
          .total = availability_of(guests, query),
          .missing = missing};
  for (const Timeline& guest : guests) {
    const ServiceTimes times = service_times({&guest, 1}, query.period);
    if (!all || times.observed() + times[Service::unknown] > 0) slo.guests.push_back(guest_slo(guest, query));
  }
  for (const Incident& incident : incidents(observations, guests, query.horizon))
    if (incident.when.touches(query.period) && (all || !incident.guests.empty()))
      slo.incidents.push_back(incident_report(incident, query.horizon));
  slo.mttd_s = mean_of(slo.incidents, &IncidentReport::detect_s);
  slo.mttr_s = mean_of(slo.incidents, &IncidentReport::recover_s);
  return slo;
}

}  // namespace dwcp::history
