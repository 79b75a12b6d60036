// Follows staged migrations and plans for commands.
#pragma once

#include "cli/agent/follow.hpp"
#include "engine/api/messages/plans.hpp"

namespace dwcp::cli {

// The API's document for a job that the control protocol has returned.
Migration local_migration(const std::string& socket, const ControlJob& job);

// Returns once the migration is ready, or is known not to become so. It stays staged in both cases.
ExitCode follow_staging(const std::string& socket, Migration migration, const FollowOptions& options);

// Whether a running plan waits for its switchover, with nothing left to stage.
bool is_fully_staged(const node::Plan& plan);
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
