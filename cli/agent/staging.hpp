// Follows staged migrations and plans for commands.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "cli/agent/follow.hpp"
#include "engine/api/messages/plans.hpp"

namespace dwcp::cli {

// The API's document for a job that the control protocol has returned.
Migration local_migration(const std::string& socket, const ControlJob& job);

// Returns once the migration is ready, or is known not to become so. It stays staged in both cases.
ExitCode follow_staging(const std::string& socket, Migration migration, const FollowOptions& options);

// Decides when a running plan has nothing left to stage, and only waits for its switchover.
class StagingWait {
 public:
  // On busy hosts, guests alternate between ready and catching_up, and may never all be ready at once.
  static constexpr Duration grace = std::chrono::minutes(1);

  // Call it with each state of the plan. True if all its guests have settled, or `grace` after each has done so once.
  bool is_over(const node::Plan& plan, Duration elapsed);

 private:
  std::set<std::string> settled_once_;  // UUIDs
  std::optional<Duration> deadline_;
};

// Prints how to go on with such a plan. Passed if all its guests are ready.
ExitCode tell_staged(const Answer<node::Plan>& plan, bool json);

// If `refusal` comes from an agent that knows no schedules for a time of day: warns, turns `at` into a delay, and
// returns true.
bool fall_back_to_delay(const Error& refusal, std::string& at);

struct SwitchoverCommand {
  std::string vm, plan, at, socket = default_control_socket;
  bool detach = false, json = false;
};
ExitCode switch_over(const SwitchoverCommand& command);
// Cancels a plan, and waits until its migrations have ended.
ExitCode cancel_plan(const std::string& socket, const std::string& id, bool json);

}  // namespace dwcp::cli
