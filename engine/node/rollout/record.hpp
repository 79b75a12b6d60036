// The whole state of a rollout. It is one registry setting, so that every change is atomic.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/base/error.hpp"
#include "engine/base/units.hpp"

namespace dwcp::node {

struct RolloutSpec {
  static constexpr unsigned at_once_max = 16;
  // What ends a host's maintenance.
  enum class WaitFor : std::uint8_t { reboot, restart, exit };
  static constexpr std::array wait_for_names{"reboot", "restart", "exit"};

  std::string hook, rollback_hook, check;  // names in each host's `hooks`
  std::string window, trial_guest;
  std::string migration;  // as PlanOptions::migration
  WaitFor wait_for = WaitFor::reboot;
  std::uint32_t at_once = 1, max_slowdown_percent = 40;
  Duration soak = std::chrono::minutes(5), timeout = std::chrono::minutes(30);
  bool allow_degraded = false;
};

struct RolloutHost {
  // changed: its hook has started, and the host has not passed the checks.
  enum class State : std::uint8_t { pending, changed, upgraded, rolled_back, skipped };
  static constexpr std::array state_names{"pending", "changed", "upgraded", "rolled_back", "skipped"};
  // From `as_fast` on, the trial was timed before and after the hook.
  enum class Trial : std::uint8_t { none, no_guest, passed, as_fast, slower, inconclusive };
  static constexpr std::array trial_names{"none", "no_guest", "passed", "as_fast", "slower", "inconclusive"};

  std::string name;
  std::uint8_t stage = 0;
  State state = State::pending;
  Trial trial = Trial::none;
  std::uint8_t slowdown_percent = 0;  // saturates

  bool has_release() const { return state == State::changed || state == State::upgraded; }
};

// The durations of a guest's migration to a host and back.
struct RoundTrip {
  Duration in{0}, out{0};
};

// A host that is in maintenance now.
struct BatchHost {
  enum class Hook : std::uint8_t { waiting, started, exited, returned, checked };

  std::uint32_t host = 0;  // index into Rollout::hosts
  bool keep_closed = false;
  Hook hook = Hook::waiting;
  std::uint64_t run = 0, boot = 0;    // fingerprints of the agent's run and of the boot in which the hook started
  std::uint64_t guest = 0, peer = 0;  // fingerprints of the baseline's guest and of its host; 0: no baseline
  RoundTrip baseline = {};

  bool may_reboot() const { return hook == Hook::started || hook == Hook::exited; }
};

struct Rollout {
  static constexpr std::size_t hosts_max = 1024, stages_max = 16, reason_max = 320;
  enum class State : std::uint8_t {
    planned,
    running,
    rolling_back,
    paused,
    completed,
    finalized,
    rolled_back,
    cancelled
  };
  static constexpr std::array state_names{"planned",   "running",   "rolling_back", "paused",
                                          "completed", "finalized", "rolled_back",  "cancelled"};
  enum class Step : std::uint8_t { drain, hook, doctor, trial, release };
  static constexpr std::array step_names{"drain", "hook", "doctor", "trial", "release"};

  std::uint32_t id = 0;  // from 1; 0: there has been no rollout
  RolloutSpec spec;
  std::string asked_by, started_at;
  std::vector<RolloutHost> hosts;  // by stage

  State state = State::planned;
  std::string reason;  // why it is paused, or what it waits for
  std::string cause;   // of the rollback; empty: there is none
  std::uint8_t stage = 0;
  std::vector<BatchHost> batch;
  Step step = Step::drain;
  bool batch_reverts = false;

  std::string coordinator;
  // Rises with each change of state or coordinator. A step that began in an earlier term must not write.
  std::uint32_t term = 0;

  bool is_moving() const { return state == State::running || state == State::rolling_back; }
  bool is_active() const { return is_moving() || state == State::paused; }
  bool reverts() const { return !cause.empty(); }
  unsigned stages() const { return hosts.empty() ? 0 : hosts.back().stage + 1U; }
  const std::string& name_of(const BatchHost& member) const { return hosts[member.host].name; }
  std::vector<std::string> batch_names() const;
  BatchHost* in_batch(const std::string& host);
  const RolloutHost* find(const std::string& host) const;

  void enter(State next, const std::string& why = {});
  // Rolls back if there is a hook for that, and pauses otherwise.
  void reject(const std::string& why);
};

template <class Enum, std::size_t count>
std::string enum_name(const std::array<const char*, count>& names, Enum value) {
  return names.at(static_cast<std::size_t>(value));
}

std::uint64_t name_fingerprint(std::string_view text);

// Shortens `reason` and `cause` to reason_max.
ByteVector encode_rollout(Rollout rollout);
// Errors: version_mismatch, protocol_error.
Result<Rollout> decode_rollout(ByteSpan bytes);
// An upper bound for the size of the encoding in any later state.
std::size_t encoded_size_max(const Rollout& rollout);

}  // namespace dwcp::node
