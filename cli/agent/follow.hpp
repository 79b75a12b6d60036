// Follows one migration to its end for a command, and tells how it ended.
#pragma once

#include <functional>

#include "cli/agent/api_client.hpp"
#include "cli/exit_codes.hpp"
#include "engine/api/messages/migrations.hpp"

namespace dwcp::cli {

struct FollowOptions {
  bool json = false;   // one object on standard output, and nothing else
  bool quiet = false;  // no progress
};

// `job` is what the agent answered: a migration that `client` follows. Ctrl-C leaves the migration running, and says
// so.
ExitCode follow_to_the_end(ControlClient& client, const ControlJob& job, const FollowOptions& options);

using Migration = Answer<node::ClusterMigration>;

struct Watch {
  bool quiet = false;
  Duration first_interval = std::chrono::milliseconds(300);  // of the first polls
  std::function<bool(const ControlJob&)> is_enough = {};
};
// Polls a migration of any host until it has ended, or is enough. Throws Error: cancelled if the command is
// interrupted, and unreachable if the migration's source is silent.
Migration watch_migration(ApiClient& client, Migration migration, const Watch& watch);

// Before a guest is said to have no migration. Throws Error(unreachable) if its host does not answer.
void require_answering(ApiClient& client, const std::string& host, const std::string& vm);
// The ID of the guest's migration; empty if it has none. Throws Error likewise.
std::string migration_of(ApiClient& client, const std::string& vm);

// Follows a migration that another host runs.
ExitCode follow_remote(const std::string& socket, const Migration& migration, const FollowOptions& options);

// The JSON of its Report. One that was refused before it began has only the outcome and its reason.
std::string report_of(const node::ClusterMigration& migration);
// How it ended, of the JSON of its Report.
ExitCode tell_end(const std::string& report, const FollowOptions& options);

// The host that runs the guest, if that is not the one of `agent`. Nothing if the cluster cannot be asked. Throws Error
// if several other hosts have such a guest, or if none has and the agent's `refusal` was not_found.
std::optional<std::string> other_host_of(ControlClient& agent, const std::string& socket, const std::string& vm,
                                         const Error& refusal);

// With --json a command whose request was refused prints an object as well.
void print_refusal(const std::string& vm, const std::string& to, const Failure& failure);

}  // namespace dwcp::cli
