#include "scenarios/checkers/slo_agrees.hpp"

#include <algorithm>
#include <utility>

namespace dwcp::scenarios {

void SloAgrees::update(Guest& guest, Duration now) {
  Truth truth;
  for (const auto& [host, runs] : guest.runs_on)
    if (runs) truth = {true, truth.runs_observably || observable_[host]};
  truth.all_observable = std::ranges::all_of(observable_, [](const auto& host) { return host.second; });
  if (guest.since.empty() || guest.since.rbegin()->second != truth) guest.since[now] = truth;
}

void SloAgrees::on_guest(const GuestChange& change) {
  Guest& guest = guests_[change.vm];
  guest.runs_on[change.host] = change.state == migration::GuestState::running;
  update(guest, change.time);
}

void SloAgrees::on_host(const std::string& host, bool observable, Duration now) {
  if (std::exchange(observable_[host], observable) == observable) return;
  for (auto& [vm, guest] : guests_) update(guest, now);
}

// "unknown" and "presumed" are right only while some agent, and any that runs the guest, cannot report.
void SloAgrees::compare(const ReportedPeriod& period, Duration now) {
  const auto& since = guests_.at(period.vm).since;
  const bool uncertain = period.presumed || period.state == "unknown";
  Duration stretch{0}, longest{0};
  for (auto step = since.begin(); step != since.end(); ++step) {
    const Duration end = std::next(step) == since.end() ? now : std::next(step)->first;
    const Duration overlap = std::min(end, period.to) - std::max(step->first, period.from);
    const Truth& truth = step->second;
    const bool wrong = uncertain ? truth.runs_observably || truth.all_observable : truth.runs != (period.state == "up");
    stretch = wrong ? stretch + std::max(overlap, Duration(0)) : Duration(0);
    longest = std::max(longest, stretch);
  }
  error_ = std::max(error_, longest);
  if (longest > detection_interval)
    violated(now, "dwcp slo reports '" + period.state + "' for " + period.vm + " from " + to_string(period.from) +
                      " to " + to_string(period.to) + ", which is wrong for " + to_string(longest));
}

void SloAgrees::compare(const std::vector<ReportedPeriod>& periods, Duration now) {
  for (const ReportedPeriod& period : periods) compare(period, now);
  for (const auto& [vm, guest] : guests_) {
    const auto first = std::ranges::find(periods, vm, &ReportedPeriod::vm);
    compare(ReportedPeriod{vm, "unknown", Duration(0), first == periods.end() ? now : first->from}, now);
  }
}

Duration SloAgrees::true_downtime(Duration now) const {
  Duration total{0};
  for (const auto& [vm, guest] : guests_) {
    Duration end = now;
    for (auto step = guest.since.rbegin(); step != guest.since.rend(); end = (step++)->first)
      if (!step->second.runs) total += end - step->first;
  }
  return total;
}

}  // namespace dwcp::scenarios
