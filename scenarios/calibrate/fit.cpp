#include "scenarios/calibrate/fit.hpp"

#include <algorithm>
#include <cmath>
#include <map>

namespace dwcp::calibration {
namespace {

constexpr double speed_min = 0.01, speed_max = 100;
constexpr int refinements_max = 3;
constexpr double gain_min = 0.01;  // of the mean log error; the search does not chase smaller gains
constexpr std::size_t migrations_advised = 12;

double median_of(std::size_t count, const std::function<double(std::size_t)>& value) {
  std::vector<double> values(count);
  for (std::size_t i = 0; i < count; ++i) values[i] = value(i);
  std::ranges::sort(values);
  return (values[(count - 1) / 2] + values[count / 2]) / 2;
}

double to_thousandths(double value) { return std::round(1000 * std::max(0.0, value)) / 1000; }

class Search {
 public:
  Search(const std::vector<PastMigration>& migrations, const Replay& replay)
      : migrations_(migrations), replay_(replay) {
    const double downtime =
        median_of(migrations.size(), [&](std::size_t i) { return migrations[i].measured.downtime_s; });
    best_ = trial({.switchover_s = downtime / 2});
    tried_[1] = best_.simulated;
  }

  // Real transfer times exclude the setup, so the speed is fitted without one. False: no other speed is better.
  bool fit_speed() {
    for (const double factor : {0.25, 4.0}) {
      double speed = factor;
      while (improves(speed) || (factor < 1 && is_far_too_fast(speed))) speed = to_thousandths(speed) * factor;
      if (best_.profile.cpu_speed != 1) break;
    }
    for (int step = 0; step < refinements_max; ++step) improves(interpolated_best());
    return best_.profile.cpu_speed != 1;
  }

  // Two steps, because the agent leaves fewer pages for a switchover that takes longer.
  Profile fit_delays() const { return corrected(trial(corrected(best_))); }

 private:
  struct Trial {
    Profile profile;
    std::vector<Timing> simulated;
    double error = 0;
  };

  double log_error(const std::vector<Timing>& simulated, std::size_t i) const {
    return std::log(std::max(1e-6, simulated[i].transfer_s) / migrations_[i].measured.transfer_s);
  }

  // The mean error at `share` of the way from one pass to another.
  double error_between(const std::vector<Timing>& from, const std::vector<Timing>& to, double share) const {
    double sum = 0;
    for (std::size_t i = 0; i < from.size(); ++i)
      sum += std::abs(std::lerp(log_error(from, i), log_error(to, i), share));
    return sum / static_cast<double>(from.size());
  }

  Trial trial(const Profile& profile) const {
    Trial result{profile, replay_(migrations_, profile)};
    result.error = error_between(result.simulated, result.simulated, 0);
    return result;
  }

  // A pass is expensive, so each migration's time is taken for a power of the speed between those tried.
  double interpolated_best() const {
    constexpr int steps = 32;
    double speed = best_.profile.cpu_speed, least = best_.error - gain_min;
    for (auto low = tried_.begin(), high = std::next(low); high != tried_.end(); low = high++)
      for (int step = 1; step < steps; ++step) {
        const double share = static_cast<double>(step) / steps, error = error_between(low->second, high->second, share);
        if (error >= least) continue;
        least = error;
        speed = low->first * std::pow(high->first / low->first, share);
      }
    return speed;
  }

  // With many cores the link limits a replay over a wide range of speeds, which the search has to cross.
  bool is_far_too_fast(double speed) const {
    const auto pass = tried_.find(to_thousandths(speed));
    return pass != tried_.end() &&
           median_of(migrations_.size(), [&](std::size_t i) { return log_error(pass->second, i); }) < std::log(0.8);
  }

  bool improves(double speed) {
    Profile profile = best_.profile;
    profile.cpu_speed = to_thousandths(speed);
    if (speed < speed_min || speed > speed_max || tried_.contains(profile.cpu_speed)) return false;
    Trial next = trial(profile);
    tried_[profile.cpu_speed] = next.simulated;
    if (next.error > best_.error - gain_min) return false;
    best_ = std::move(next);
    return true;
  }

  Profile corrected(const Trial& last) const {
    const auto shortfall = [&](double Timing::*figure) {
      return median_of(migrations_.size(),
                       [&](std::size_t i) { return migrations_[i].measured.*figure - last.simulated[i].*figure; });
    };
    Profile next = last.profile;
    next.switchover_s = to_thousandths(next.switchover_s + shortfall(&Timing::downtime_s));
    next.setup_s =
        to_thousandths(next.setup_s + shortfall(&Timing::total_s) - (next.switchover_s - last.profile.switchover_s));
    return next;
  }

  const std::vector<PastMigration>& migrations_;
  const Replay& replay_;
  Trial best_;
  std::map<double, std::vector<Timing>> tried_;  // by speed
};

}  // namespace

double Calibration::error(const std::vector<Timing>& simulated, double Timing::*figure) const {
  return median_of(held_out.size(),
                   [&](std::size_t i) { return std::abs(simulated[i].*figure / (held_out[i].measured.*figure) - 1); });
}

Calibration calibrate(const History& history, const Replay& replay) {
  const std::size_t count = history.migrations.size();
  if (count < hold_out_every) {
    std::string message = "calibration needs at least " + std::to_string(hold_out_every) +
                          " usable migrations, and found " + std::to_string(count) +
                          "; migrate more guests, one at a time";
    for (const std::string& note : history.notes) message += "; " + note;
    throw Error(Errc::bad_value, message);
  }
  Calibration result;
  result.notes = history.notes;
  std::vector<PastMigration> training;
  for (std::size_t i = 0; i < count; ++i)
    ((i + 1) % hold_out_every == 0 ? result.held_out : training).push_back(history.migrations[i]);
  result.fitted_on = training.size();
  Search search(training, replay);
  if (!search.fit_speed())
    result.notes.emplace_back("cpu_speed stays at 1; only migrations that are limited by CPU can determine it");
  result.profile = search.fit_delays();
  result.with_profile = replay(result.held_out, result.profile);
  result.without_profile = replay(result.held_out, std::nullopt);
  if (count < migrations_advised)
    result.notes.push_back("the profile and its errors are rough with fewer than " +
                           std::to_string(migrations_advised) + " migrations");
  for (const auto& [name, figure] :
       {std::pair("total time", &Timing::total_s), std::pair("downtime", &Timing::downtime_s)})
    if (result.error(result.with_profile, figure) > result.error(result.without_profile, figure))
      result.notes.push_back(std::string("warning: the profile predicts ") + name + " worse than the defaults do");
  return result;
}

}  // namespace dwcp::calibration
