// Fits a host profile to past migrations, and judges it on others.
#pragma once

#include <functional>

#include "scenarios/calibrate/history.hpp"

namespace dwcp::calibration {

struct Profile {
  double cpu_speed = 1, setup_s = 0, switchover_s = 0;
};

// Simulates each migration. Without a profile, hosts have the simulator's defaults.
using Replay = std::function<std::vector<Timing>(const std::vector<PastMigration>&, const std::optional<Profile>&)>;

struct Calibration {
  Profile profile;
  std::size_t fitted_on = 0;
  std::vector<PastMigration> held_out;
  std::vector<Timing> with_profile, without_profile;  // of each held-out migration
  std::vector<std::string> notes;

  // The median absolute relative error of one figure over the held-out migrations.
  double error(const std::vector<Timing>& simulated, double Timing::*figure) const;
};

constexpr std::size_t hold_out_every = 3;

// Throws Error(bad_value) if the history is too short to hold a migration out.
Calibration calibrate(const History& history, const Replay& replay);

}  // namespace dwcp::calibration
