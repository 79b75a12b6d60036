// Staged rollouts.
#pragma once

#include "engine/api/messages/migrations.hpp"
#include "engine/node/rollout/record.hpp"

namespace dwcp::api::v1 {

struct RolloutRequest {
  std::string hook = {}, rollback_hook = {}, check = {};
  std::optional<std::string> stages = {};
  std::vector<std::string> hosts = {};
  std::optional<node::RolloutSpec::WaitFor> wait_for = {};
  std::optional<unsigned> at_once = {};
  std::optional<Duration> soak = {}, timeout = {};
  std::string window = {}, trial_guest = {};
  std::optional<unsigned> max_slowdown_percent = {};
  bool allow_degraded = false;
  std::optional<MigrationOptions> migration = {};
  bool dry_run = false;
  void describe(fields::Table& field);
};

enum class RolloutCommand : std::uint8_t { pause, resume, roll_back, cancel, finalize };
// As node::Rollout::Step, after `none`.
enum class RolloutStep : std::uint8_t { none, drain, hook, doctor, trial, release };

struct RolloutAction {
  RolloutCommand action = RolloutCommand::pause;
  std::vector<std::string> skip = {};
  bool allow_degraded = false;
  std::string rollback_hook = {};
  void describe(fields::Table& field);
};

struct RolloutHost {
  std::string name = {};
  unsigned stage = 0;
  node::RolloutHost::State state = node::RolloutHost::State::pending;
  RolloutStep step = RolloutStep::none;
  node::RolloutHost::Trial trial = node::RolloutHost::Trial::none;
  unsigned slowdown_percent = 0;
  void describe(fields::Table& field);
};

struct RolloutMove {
  std::string guest = {}, uuid = {}, from = {}, to = {};
  void describe(fields::Table& field);
};

struct Rollout {
  unsigned id = 0;
  node::Rollout::State state = node::Rollout::State::planned;
  std::string reason = {}, rollback_cause = {};
  unsigned stage = 0, stages = 0;
  std::string hook = {}, rollback_hook = {}, window = {}, asked_by = {}, started_at = {}, coordinator = {};
  std::string cluster_version = {};
  std::vector<RolloutHost> hosts = {};
  std::vector<RolloutMove> moves = {};

  bool is_moving() const {
    return state == node::Rollout::State::running || state == node::Rollout::State::rolling_back;
  }
  bool is_done() const { return state == node::Rollout::State::completed || state == node::Rollout::State::finalized; }
  void describe(fields::Table& field);
};

struct Hooks {
  std::vector<std::string> hooks = {};
  void describe(fields::Table& field);
};

inline constexpr Operation<Rollout> get_rollout("getRollout", "GET /v1/rollout", Role::viewer, 200,
                                                "The current or most recent rollout", or_here);
inline constexpr Operation<Rollout, RolloutRequest> create_rollout("createRollout", "POST /v1/rollout", Role::admin,
                                                                   200,
                                                                   "Plans or starts a staged upgrade of the hosts");
inline constexpr Operation<Rollout, RolloutAction> control_rollout(
    "controlRollout", "POST /v1/rollout/actions", Role::admin, 200,
    "Pauses, resumes, rolls back, cancels or finalizes the rollout");
inline constexpr Operation<Hooks, None, AgentChoice> get_hooks("getHooks", "GET /v1/hooks", Role::viewer, 200,
                                                               "The names of a host's hooks");

}  // namespace dwcp::api::v1

namespace dwcp::fields {

template <>
inline constexpr std::string_view words_of<api::v1::RolloutCommand> = "pause|resume|roll_back|cancel|finalize";
template <>
inline constexpr std::string_view words_of<api::v1::RolloutStep> = "none|drain|hook|doctor|trial|release";
template <>
inline constexpr std::string_view words_of<node::RolloutSpec::WaitFor> = "reboot|restart|exit";
template <>
inline constexpr std::string_view words_of<node::RolloutHost::State> = "pending|changed|upgraded|rolled_back|skipped";
template <>
inline constexpr std::string_view words_of<node::RolloutHost::Trial> =
    "none|no_guest|passed|as_fast|slower|inconclusive";
template <>
inline constexpr std::string_view words_of<node::Rollout::State> =
    "planned|running|rolling_back|paused|completed|finalized|rolled_back|cancelled";

}  // namespace dwcp::fields
