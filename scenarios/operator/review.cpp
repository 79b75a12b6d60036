#include "scenarios/operator/review.hpp"

#include <algorithm>

namespace dwcp::scenarios {
namespace {

constexpr Duration review_poll_interval = std::chrono::milliseconds(250);

}  // namespace

Review::Review(const Stage& stage)
    : stage_(stage), enabled_(Json::parse(stage.scenario.agent.json)["history"]["enabled"] == true) {}

void Review::heard(const platform::Record& record) {
  if (!enabled_ || record.name != "guest.changed") return;
  const auto field = [&](std::string_view key) {
    return std::get<std::string>(std::ranges::find(record.fields, key, &platform::Field::key)->value);
  };
  GuestChange change{record.time.time_since_epoch(), field("host"), field("vm")};
  if (field("state") == "running") change.state = migration::GuestState::running;
  checker_.on_guest(change);
}

std::string Review::best_connected_host() const {
  const auto& hosts = stage_.scenario.topology.hosts;
  std::string best;
  long most = 0;
  for (const auto& host : hosts) {
    const long contacts = std::ranges::count_if(
        hosts, [&](const auto& other) { return stage_.world.in_contact(host.first, other.first); });
    if (contacts > most) best = host.first;
    most = std::max(most, contacts);
    if (2 * most > std::ssize(hosts)) break;
  }
  return best;
}

void Review::poll() {
  const Duration now = stage_.world.now();
  if (!enabled_ || now < next_poll_) return;
  next_poll_ = now + review_poll_interval;
  client_.poll();
  const std::string reference = best_connected_host();
  for (const auto& [host, ignored] : stage_.scenario.topology.hosts)
    checker_.on_host(host, !reference.empty() && stage_.world.in_contact(reference, host), now);
}

bool Review::finish() {
  if (!enabled_ || std::exchange(started_, true)) return !enabled_ || finished_;
  stage_.world.at(stage_.world.now(), [this] {
    const Client::Target host = [this] { return best_connected_host(); };
    const Done done = after_all(2, [this] { finished_ = true; });
    client_.fetch(host, v1::get_slo().where({.timeline = true}), Client::Retry::transient, done,
                  [this](const history::Slo& report) { take_slo(report); });
    client_.fetch(host, v1::get_evidence(), Client::Retry::transient, done,
                  [this](const evidence::Evidence& bundle) { take_evidence(bundle); });
  });
  return false;
}

void Review::take_slo(const history::Slo& report) {
  if (report.total.availability) metrics_["slo.availability"] = *report.total.availability;
  metrics_["slo.pause_s"] = report.total.pause_s;
  metrics_["slo.outage_s"] = report.total.outage_s;
  metrics_["slo.unknown_s"] = report.total.unknown_s;
  if (report.mttd_s) metrics_["slo.mttd_s"] = *report.mttd_s;
  if (report.mttr_s) metrics_["slo.mttr_s"] = *report.mttr_s;
  metrics_["slo.incidents"] = static_cast<double>(report.incidents.size());
  metrics_["slo.open_incidents"] = static_cast<double>(
      std::ranges::count_if(report.incidents, [](const history::IncidentReport& one) { return !one.ended_at; }));
  stage_.world.record("scenario.slo", {{"report", fields::encode(report)}});
  // The report is in the hosts' time, and repeats what Byzantine hosts claim.
  const bool true_clocks = std::ranges::none_of(stage_.scenario.faults,
                                                [](const Fault& fault) { return fault.as<ClockFault>() != nullptr; });
  if (true_clocks && !stage_.experiment.has_liars()) check_timelines(report);
}

void Review::check_timelines(const history::Slo& report) {
  std::vector<ReportedPeriod> periods;
  for (const history::GuestSlo& guest : report.guests)
    for (const history::ServicePeriod& period : guest.periods)
      periods.push_back({stage_.ids.vm.at(guest.uuid), period.state, period.from - stage_.start,
                         period.to - stage_.start, period.presumed});
  checker_.compare(periods, stage_.world.now());
  for (const Finding& finding : checker_.findings())
    stage_.experiment.found(std::string(checker_.name()), finding.time, finding.detail);
  metrics_["slo.error_s"] = to_seconds(checker_.error());
  metrics_["slo.true_downtime_s"] = to_seconds(checker_.true_downtime(stage_.world.now()));
}

void Review::take_evidence(const evidence::Evidence& bundle) {
  metrics_["evidence.findings"] = static_cast<double>(bundle.findings.size());
  for (const auto& [list, notes] : {std::pair("findings", &bundle.findings), {"gaps", &bundle.gaps}})
    for (const evidence::EvidenceNote& note : *notes)
      stage_.world.record("scenario.evidence", {{"list", std::string(list)}, {"item", note.item}, {"text", note.text}});
}

void Review::add_metrics(reports::Result& result) const {
  for (const auto& [name, value] : metrics_) result.metrics[name] = value;
}

}  // namespace dwcp::scenarios
