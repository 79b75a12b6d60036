// Rollouts in a scenario: the options of `dwcp rollout`, and a model of the release that its hook installs.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "config/binding.hpp"
#include "config/fraction.hpp"
#include "engine/base/units.hpp"

namespace dwcp::scenarios {

// Every host of a scenario with a rollout has these hooks.
inline constexpr const char* install_hook = "install-release";
inline constexpr const char* remove_hook = "remove-release";
inline constexpr const char* check_hook = "check-release";

enum class ReleaseDefect { none, hook, boot, check, migrations, outgoing };

struct ModelRelease {
  std::string version;
  Duration reboot = std::chrono::minutes(2);
  config::Fraction speed{1};
  ReleaseDefect breaks = ReleaseDefect::none;
  Duration breaks_after{0};
};

// Options that are left out are left to the agent.
struct RolloutKeys {
  std::vector<unsigned> stages;
  std::vector<std::string> hosts;
  unsigned hosts_at_once = 1;
  std::optional<Duration> soak, timeout;
  std::optional<unsigned> max_slowdown_percent;
  std::string window, trial_vm;
  bool allow_degraded = false, rollback = true;
  ModelRelease release;
};

enum class RolloutAction { pause, resume, roll_back, cancel, finalize };

struct RolloutActionEvent {
  RolloutAction action = RolloutAction::pause;
  std::vector<std::string> skip;
};

}  // namespace dwcp::scenarios

namespace dwcp::config {

template <>
struct Choices<scenarios::ReleaseDefect> {
  static constexpr std::array<std::string_view, 6> names{"nothing", "hook", "boot", "check", "migrations", "outgoing"};
};
template <>
struct Choices<scenarios::RolloutAction> {
  static constexpr std::array<std::string_view, 5> names{"pause", "resume", "roll_back", "cancel", "finalize"};
};

}  // namespace dwcp::config
