#include "scenarios/runner/progress_meter.hpp"

#include <algorithm>

#include "scenarios/runner/fault_plan.hpp"

namespace dwcp::scenarios {
namespace {

constexpr double unfinished_share_max = 0.99;
// Setting migrations up says little about their speed: wait for this share of the bytes, or for this long.
constexpr double measurable_share = 0.02, measurable_wall_s = 30;

}  // namespace

ProgressMeter::ProgressMeter(const Scenario& scenario, std::uint64_t seed, const Experiment& experiment)
    : scenario_(scenario), experiment_(experiment) {
  if (const auto faults = plan_faults(scenario, seed); !faults.empty()) last_fault_ = faults.back().at;
}

reports::RunProgress ProgressMeter::measure(Duration now, double wall_s, Duration watch_left) {
  const Workload work = workload_of(scenario_, experiment_, now);
  const bool between_waves =
      now >= work.last_event && work.migrations_ended > 0 && work.migrations_ended < work.migrations;
  account({wall_s, to_seconds(now), work.bytes_done}, between_waves || !experiment_.nothing_open());
  const Duration watched_until = std::max(last_fault_, now) + watch_left;
  const Duration scheduled_end =
      std::min(scenario_.duration, std::max({work.last_event, work.churn_until, watched_until}));
  const bool by_bytes = work.bytes > 0 && now >= work.churn_until;
  double share = by_bytes ? work.bytes_done / work.bytes : 1;
  if (now < scheduled_end) share = std::min(share, to_seconds(now) / to_seconds(scheduled_end));
  share = std::max(share, to_seconds(now) / to_seconds(scenario_.duration));

  reports::RunProgress progress;
  progress.virtual_time = now;
  progress.wall_s = wall_s;
  progress.migrated = std::min(share, unfinished_share_max);
  progress.phase = phase(work, now);
  if (!by_bytes || work.bytes_done >= measurable_share * work.bytes || wall_s >= measurable_wall_s)
    progress.eta_s = time_left(work, now, scheduled_end);
  return progress;
}

// Later intervals weigh more, so that the cost of starting the cluster fades.
void ProgressMeter::account(const Effort& total, bool migrating) {
  if (previous_) {
    const double bytes = total.bytes - previous_->bytes, weight = total.wall_s;
    Effort& sum = bytes > 0 || migrating ? migrating_ : idle_;
    sum.wall_s += weight * (total.wall_s - previous_->wall_s);
    sum.virtual_s += weight * (total.virtual_s - previous_->virtual_s);
    sum.bytes += weight * bytes;
  }
  previous_ = total;
}

std::optional<double> ProgressMeter::time_left(const Workload& work, Duration now, Duration scheduled_end) const {
  const auto virtual_s_until = [&](Duration time) {
    return std::max(0.0, to_seconds(std::min(time, scenario_.duration) - now));
  };
  const double bytes = work.bytes - work.bytes_done, churn_s = virtual_s_until(work.churn_until);
  double busy_s = 0, wall_s = 0;
  if (bytes > 0 || churn_s > 0) {
    if (migrating_.bytes <= 0 || migrating_.virtual_s <= 0) return std::nullopt;
    busy_s = std::min(bytes / migrating_.bytes * migrating_.virtual_s, virtual_s_until(scenario_.duration));
    wall_s = busy_s * migrating_.wall_s / migrating_.virtual_s;
    // Churn continues the mix of migrations and pauses so far.
    wall_s = std::max(wall_s, churn_s * (migrating_.wall_s + idle_.wall_s) / (migrating_.virtual_s + idle_.virtual_s));
  }
  if (const double idle_s = virtual_s_until(scheduled_end) - std::max(busy_s, churn_s); idle_s > 0) {
    if (idle_.virtual_s <= 0) return std::nullopt;
    wall_s += idle_s * idle_.wall_s / idle_.virtual_s;
  }
  return wall_s > 0 ? std::optional(wall_s) : std::nullopt;
}

std::string ProgressMeter::phase(const Workload& work, Duration now) const {
  const std::string ended = std::to_string(work.migrations_ended);
  if (now < work.churn_until) return ended + " migrations";
  if (work.migrations_ended == work.migrations) return now < std::max(work.last_event, last_fault_) ? "" : "settling";
  if (work.migrations > 1) return ended + "/" + std::to_string(work.migrations) + " migrations";
  if (experiment_.attempts().empty()) return {};
  const migration::Progress& only = experiment_.attempts().front().progress;
  if (only.round == 0) return {};
  return "round " + std::to_string(only.round) + (only.goodput.value > 0 ? ", " + to_string(only.goodput) : "");
}

}  // namespace dwcp::scenarios
