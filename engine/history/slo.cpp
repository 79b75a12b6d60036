#include "engine/history/slo.hpp"

#include <span>

#include "engine/base/units.hpp"
#include "engine/base/wildcard.hpp"
#include "engine/history/incidents.hpp"
#include "engine/node/view/calendar.hpp"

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

Json quotient(double dividend, double divisor) { return divisor > 0 ? Json(dividend / divisor) : Json(); }

// Relative to the whole window, or one migration would raise an alert for a guest that has just started.
double burn_rate(Timelines guests, const SloQuery& query, Millis window) {
  const ServiceTimes times = service_times(guests, {query.period.to - window, query.period.to});
  return times.down() / (std::max(times.guests_in_service, 1U) * to_seconds(window) * (1 - query.objective));
}

Json availability_json(Timelines guests, const SloQuery& query) {
  const ServiceTimes times = service_times(guests, query.period);
  const double budget = times.observed() * (1 - query.objective);
  Json json{{"availability", quotient(times[Service::up], times.observed())},
            {"availability_min", quotient(times[Service::up], times.observed() + times[Service::unknown])}};
  for (std::size_t i = 0; i < service_names.size(); ++i)
    json[service_names[i] + std::string("_s")] = times.by_service[i];
  json["presumed_s"] = times.presumed;
  json["budget_s"] = budget;
  json["budget_left"] = quotient(budget - times.down(), budget);
  json["alert"] = "none";
  for (const BurnRule& rule : burn_rules) {
    const double rate = burn_rate(guests, query, rule.window);
    const bool firing = std::min(rate, burn_rate(guests, query, rule.short_window)) > rule.threshold;
    json["burn_rates"].push_back(
        {{"window_s", to_seconds(rule.window)}, {"rate", rate}, {"threshold", rule.threshold}, {"firing", firing}});
    if (firing && json["alert"] == "none") json["alert"] = rule.severity;
  }
  return json;
}

Json guest_json(const Timeline& guest, const SloQuery& query) {
  Json periods = Json::array();
  for (const Period& period : guest.periods)
    if (const Interval part = period.when.within(query.period); query.timeline && part.length() > Millis(0))
      periods.push_back({{"from", node::to_text(part.from)},
                         {"to", node::to_text(part.to)},
                         {"state", service_names.at(static_cast<std::size_t>(period.service))},
                         {"host", period.host},
                         {"cause", period.cause},
                         {"presumed", period.presumed}});
  return {{"guest", guest.name},
          {"uuid", guest.uuid},
          {"service", availability_json({&guest, 1}, query)},
          {"periods", periods}};
}

Json incident_json(const Incident& incident, Time horizon) {
  const bool over = incident.when.to < horizon;
  Json steps = Json::array();
  for (const auto& [time, text] : incident.timeline) steps.push_back({{"time", node::to_text(time)}, {"text", text}});
  return {{"kind", incident.kind},
          {"hosts", incident.hosts},
          {"guests", incident.guests},
          {"started_at", node::to_text(incident.when.from)},
          {"ended_at", over ? Json(node::to_text(incident.when.to)) : Json()},
          {"detect_s", to_seconds(incident.detected - incident.when.from)},
          {"recover_s", over ? Json(to_seconds(incident.when.length())) : Json()},
          {"timeline", steps}};
}

Json mean_of(const Json& objects, const char* key) {
  double sum = 0, count = 0;
  for (const Json& object : objects) {
    if (object[key].is_null()) continue;
    sum += object[key].get<double>();
    ++count;
  }
  return quotient(sum, count);
}

Json history_start(const Observations& observations, Interval period) {
  Time first = end_of_time;
  for (const auto& [host, runs] : observations.of("host"))
    if (!runs.empty()) first = std::min(first, runs.front().when.from);
  return first > period.to ? Json() : Json(node::to_text(std::max(first, period.from)));
}

}  // namespace

Json slo_report(const Observations& observations, const SloQuery& query, const std::vector<std::string>& missing) {
  std::vector<Timeline> guests = timelines(observations, query.horizon);
  const bool all = query.guest.empty();
  std::erase_if(guests, [&](const Timeline& guest) {
    return !all && guest.uuid != query.guest && !fits_pattern(query.guest, guest.name);
  });
  if (!all && guests.empty())
    throw Error(Errc::not_found, "the history of this period has no guest '" + query.guest + "'; 'dwcp slo' lists all");
  Json guest_list = Json::array(), incident_list = Json::array();
  for (const Timeline& guest : guests) {
    const ServiceTimes times = service_times({&guest, 1}, query.period);
    if (!all || times.observed() + times[Service::unknown] > 0) guest_list.push_back(guest_json(guest, query));
  }
  for (const Incident& incident : incidents(observations, guests, query.horizon))
    if (incident.when.touches(query.period) && (all || !incident.guests.empty()))
      incident_list.push_back(incident_json(incident, query.horizon));
  return {{"from", node::to_text(query.period.from)},
          {"to", node::to_text(query.period.to)},
          {"history_from", history_start(observations, query.period)},
          {"objective", query.objective},
          {"total", availability_json(guests, query)},
          {"mttd_s", mean_of(incident_list, "detect_s")},
          {"mttr_s", mean_of(incident_list, "recover_s")},
          {"guests", guest_list},
          {"incidents", incident_list},
          {"missing", missing}};
}

}  // namespace dwcp::history
