// A calibration for scenarios, for programs and for people.
#pragma once

#include "scenarios/calibrate/fit.hpp"

namespace dwcp::calibration {

// YAML that a scenario can include.
std::string profile_keys(const Profile& profile);
// The same, with the errors and notes as comments.
std::string profile_file(const Calibration& result);
std::string calibration_json(const Calibration& result);
std::string calibration_table(const Calibration& result);

}  // namespace dwcp::calibration
