#include "scenarios/calibrate/profile_text.hpp"

#include <cmath>
#include <nlohmann/json.hpp>

#include "engine/base/printable.hpp"
#include "reports/text.hpp"

namespace dwcp::calibration {
namespace {

using nlohmann::ordered_json;

std::string milliseconds_text(double seconds) { return std::to_string(std::llround(1000 * seconds)) + "ms"; }

std::string summary_lines(const Calibration& result, const std::string& prefix) {
  const auto errors = [&](const std::vector<Timing>& simulated) {
    return "total time " + reports::percent_text(result.error(simulated, &Timing::total_s)) + ", downtime " +
           reports::percent_text(result.error(simulated, &Timing::downtime_s)) + "\n";
  };
  std::string text = prefix + "fitted on " + std::to_string(result.fitted_on) + " migrations; median error on " +
                     std::to_string(result.held_out.size()) + " held out:\n";
  text += prefix + "  with the profile: " + errors(result.with_profile);
  text += prefix + "  without it:       " + errors(result.without_profile);
  for (const std::string& note : result.notes) text += prefix + note + "\n";
  return text;
}

}  // namespace

std::string profile_keys(const Profile& profile) {
  return "topology:\n  host_profile:\n    cpu_speed: " + ordered_json(profile.cpu_speed).dump() +
         "\n    transport_cost: true\n    setup: " + milliseconds_text(profile.setup_s) +
         "\n    switchover: " + milliseconds_text(profile.switchover_s) + "\n";
}

std::string profile_file(const Calibration& result) {
  return "# A host profile from dwcp calibrate. Name this file in a scenario's `include`.\n" +
         summary_lines(result, "# ") + profile_keys(result.profile);
}

std::string calibration_json(const Calibration& result) {
  const auto errors = [&](const std::vector<Timing>& simulated) {
    return ordered_json{{"total_time", result.error(simulated, &Timing::total_s)},
                        {"downtime", result.error(simulated, &Timing::downtime_s)}};
  };
  ordered_json rows = ordered_json::array();
  for (std::size_t i = 0; i < result.held_out.size(); ++i) {
    const PastMigration& past = result.held_out[i];
    rows.push_back({{"vm", past.vm},
                    {"from", past.from},
                    {"to", past.to},
                    {"movement", past.movement},
                    {"total_time_s", past.measured.total_s},
                    {"downtime_s", past.measured.downtime_s},
                    {"simulated_total_time_s", result.with_profile[i].total_s},
                    {"simulated_downtime_s", result.with_profile[i].downtime_s}});
  }
  const Profile& profile = result.profile;
  const ordered_json document{{"schema", 1},
                              {"profile",
                               {{"cpu_speed", profile.cpu_speed},
                                {"transport_cost", true},
                                {"setup", milliseconds_text(profile.setup_s)},
                                {"switchover", milliseconds_text(profile.switchover_s)}}},
                              {"fitted_on", result.fitted_on},
                              {"held_out", rows},
                              {"errors", errors(result.with_profile)},
                              {"default_errors", errors(result.without_profile)},
                              {"notes", result.notes},
                              {"yaml", profile_file(result)}};
  return document.dump(2) + "\n";
}

std::string calibration_table(const Calibration& result) {
  std::string text = profile_keys(result.profile) + "\n";
  const auto row = [&](const std::string& vm, std::initializer_list<std::string> cells) {
    text += reports::pad_right(reports::cut(printable(vm), 20), 20);
    for (const std::string& cell : cells) text += reports::pad_left(cell, 12);
    text += "\n";
  };
  const auto time = [](double seconds) { return to_string(from_seconds(seconds)); };
  row("held out", {"movement", "total time", "simulated", "downtime", "simulated"});
  for (std::size_t i = 0; i < result.held_out.size(); ++i) {
    const PastMigration& past = result.held_out[i];
    const Timing& simulated = result.with_profile[i];
    row(past.vm, {past.movement, time(past.measured.total_s), time(simulated.total_s), time(past.measured.downtime_s),
                  time(simulated.downtime_s)});
  }
  return text + "\n" + summary_lines(result, "");
}

}  // namespace dwcp::calibration
