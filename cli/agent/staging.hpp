// Follows staged migrations and plans for commands.
#pragma once

#include "cli/agent/api_client.hpp"
#include "cli/agent/follow.hpp"

namespace dwcp::cli {

// The API's document for a job that the control protocol has returned.
OrderedJson local_migration(const std::string& socket, const OrderedJson& job);

// Returns once the migration is ready, or is known not to become so. It stays staged in both cases.
ExitCode follow_staging(const std::string& socket, OrderedJson migration, const FollowOptions& options);

// Whether a running plan waits for its switchover, with nothing left to stage.
bool is_fully_staged(const OrderedJson& plan);
// Prints how to go on with such a plan. Passed if all its guests are ready.
ExitCode tell_staged(const OrderedJson& plan, bool json);

struct SwitchoverCommand {
  std::string vm, plan, at, socket = default_control_socket;
  bool detach = false, json = false;
};
ExitCode switch_over(const SwitchoverCommand& command);
// Cancels a plan, and waits until its migrations have ended.
ExitCode cancel_plan(const std::string& socket, const std::string& id, bool json);

}  // namespace dwcp::cli
