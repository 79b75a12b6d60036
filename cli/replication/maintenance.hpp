// `dwcp archive`. These throw Error for a refused request.
#pragma once

#include "agent/config.hpp"
#include "cli/replication/requests.hpp"

namespace dwcp::cli {

struct MaintenanceOptions {
  agent::BucketSection bucket;  // without `direct`, only its URL
  std::string vm, host, new_key_file, socket = default_control_socket;
  std::optional<std::string> keep;
  bool direct = false, quick = false, dry_run = false, delete_unreadable = false, keep_old = false, json = false;
};

// `action` is "check" or "prune".
ExitCode run_maintenance(const std::string& action, const MaintenanceOptions& options);
ExitCode run_key_rotation(const MaintenanceOptions& options);

}  // namespace dwcp::cli
