#include "engine/history/incidents.hpp"

#include <algorithm>
#include <span>

namespace dwcp::history {
namespace {

constexpr Millis recurrence_gap = std::chrono::seconds(5);  // a fault that returns sooner is the same incident
constexpr Millis gossip_delay_max = std::chrono::minutes(2);

// Incidents in one list are merged if they overlap.
using IncidentGroups = std::map<std::pair<std::string, std::string>, std::vector<Incident>>;

std::string outage_text(const std::string& guest, const Period& period) {
  static const Details causes{{"crashed", "crashed"},
                              {"fenced", "was powered off by dwcp"},
                              {"host_boot", "is off after a reboot"},
                              {"host_shutdown", "was stopped by a shutdown"},
                              {"paused", "is paused"},
                              {"switchover", "is paused in a switchover"}};
  if (period.presumed && period.cause != "switchover") return period.host + " was last observed";
  if (period.cause == "host_lost") return period.host + " was confirmed dead";
  return guest + " " + (causes.contains(period.cause) ? causes.at(period.cause) : "is off") + " on " + period.host;
}

Incident outage_incident(const std::string& guest, std::span<const Period> periods, const Period* after) {
  const Period& first = periods.front();
  const Time end = periods.back().when.to;
  Incident incident{"guest", {first.host}, {first.when.from, end}, end, {}, {guest}};
  for (const Period& period : periods) {
    if (period.service != Service::outage) continue;
    if (period.cause.starts_with("host_") || period.cause == "fenced") incident.kind = "host";
    if (!period.presumed || period.cause == "switchover")
      incident.detected = std::min(incident.detected, period.when.from);
    incident.timeline.emplace_back(period.when.from, outage_text(guest, period));
  }
  if (after)
    incident.timeline.emplace_back(
        end, guest + (after->service == Service::up ? " runs on " + after->host : " was taken out of service"));
  return incident;
}

// Unobserved time does not end an outage's incident.
void add_outages(const Timeline& guest, IncidentGroups& groups) {
  const auto last = guest.periods.end();
  for (auto end = guest.periods.begin();;) {
    const auto first = std::ranges::find(end, last, Service::outage, &Period::service);
    if (first == last) return;
    end = std::find_if(first, last,
                       [](const Period& one) { return one.service == Service::up || one.service == Service::stopped; });
    const Incident incident = outage_incident(guest.name, {first, end}, end == last ? nullptr : &*end);
    groups[{incident.kind, incident.kind == "host" ? first->host : guest.uuid}].push_back(incident);
  }
}

// An isolated host reports all others as dead, so a report alone is an incident only if its subject stopped recording.
void add_unreachable(const Observations& all, const std::string& host, Interval silence, IncidentGroups& groups) {
  const std::pair report(silence.from, host + " was reported unreachable");
  bool lost_guests = false;
  for (Incident& outage : groups[{"host", host}]) {
    if (!outage.when.touches(silence)) continue;
    lost_guests = true;
    outage.detected = std::clamp(silence.from, outage.when.from, outage.detected);
    outage.timeline.push_back(report);
  }
  if (lost_guests || all.covers(host, silence.from)) return;
  Incident incident{"unreachable", {host}, silence, silence.from, {report}};
  if (const Observation* run = all.latest("host", host, silence.from);
      run && silence.from - run->when.to < gossip_delay_max) {
    incident.when.from = run->when.to;
    incident.timeline.emplace_back(run->when.to, host + " was last observed");
  }
  groups[{incident.kind, host}].push_back(incident);
}

// A problem does not end because its host stops reporting.
Time problem_end(const Observations& all, const Observation& problem, Time now) {
  if (!problem.unfinished) return problem.when.to;
  Time end = std::max(now, problem.when.to);
  for (const char* kind : {"host", "lost"})
    if (const Observation* next = all.first(kind, problem.observer, {problem.when.to, end})) end = next->when.from;
  return end;
}

void add_problem(const Observations& all, const Observation& problem, Time now, IncidentGroups& groups) {
  const Time found = problem.when.from;
  Incident incident{
      problem.subject, {problem.observer}, {found - problem.millis("age"), problem_end(all, problem, now)}, found};
  incident.timeline.emplace_back(found, problem.observer + ": " + problem.text("message"));
  if (!problem.unfinished) incident.timeline.emplace_back(problem.when.to, problem.observer + ": resolved");
  groups[{incident.kind, incident.kind == "quorum" ? "" : problem.observer}].push_back(incident);
}

void absorb(Incident& into, Incident& other) {
  into.when.to = std::max(into.when.to, other.when.to);
  into.detected = std::min(into.detected, other.detected);
  into.hosts.merge(other.hosts);
  into.guests.merge(other.guests);
  for (auto& step : other.timeline)
    if (!std::ranges::contains(into.timeline, step)) into.timeline.push_back(std::move(step));
}

}  // namespace

std::vector<Incident> incidents(const Observations& observations, const std::vector<Timeline>& guests, Time now) {
  IncidentGroups groups;
  for (const Timeline& guest : guests) add_outages(guest, groups);
  for (const auto& [host, reports] : observations.of("unreachable")) {
    std::vector<Interval> silences;
    for (const Observation& report : reports) silences.push_back(report.when);
    for (const Interval silence : joined(silences)) add_unreachable(observations, host, silence, groups);
  }
  for (const auto& [check, problems] : observations.of("problem"))
    for (const Observation& problem : problems) add_problem(observations, problem, now, groups);

  const auto start = [](const Incident& one) { return one.when.from; };
  std::vector<Incident> result;
  for (auto& [key, group] : groups) {
    std::ranges::stable_sort(group, {}, start);
    for (Incident& incident : group) {
      if (&incident != group.data() && incident.when.from <= result.back().when.to + recurrence_gap)
        absorb(result.back(), incident);
      else
        result.push_back(std::move(incident));
    }
  }
  for (Incident& incident : result)
    std::ranges::stable_sort(incident.timeline, {}, &std::pair<Time, std::string>::first);
  std::ranges::stable_sort(result, {}, start);
  return result;
}

}  // namespace dwcp::history
