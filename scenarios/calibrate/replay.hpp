// Simulates past migrations, each in a world of two hosts and one link.
#pragma once

#include "scenarios/calibrate/fit.hpp"

namespace dwcp::calibration {

// Forks up to `jobs` processes at once, so the caller must have one thread. Throws Error if a replay fails or is
// interrupted.
std::vector<Timing> replay(const std::vector<PastMigration>& migrations, const std::optional<Profile>& profile,
                           unsigned jobs);

}  // namespace dwcp::calibration
