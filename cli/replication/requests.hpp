// The commands `replicate`, `failover` and `drill`. They throw Error for a refused request.
#pragma once

#include <optional>

#include "cli/agent/api_client.hpp"
#include "cli/exit_codes.hpp"
#include "engine/api/messages/archives.hpp"

namespace dwcp::cli {

struct ReplicateOptions {
  std::string vm, socket = default_control_socket;
  std::optional<std::string> to, rpo, keep, keep_space, max_data_loss, hook;
  std::optional<unsigned> start_order;
  bool quiesce = false, no_quiesce = false, bucket = false;
  bool wait = false, sync = false, verify = false, off = false, force = false, discard = false, json = false;
  bool scrub = false;
};

struct RecoveryOptions {
  std::string vm, site, timeout = "5min", socket = default_control_socket;
  std::optional<std::string> point, check;
  std::string from, host;  // a bucket, and the host that reads it
  bool confirm_lost = false, detach = false, json = false;
  bool accept_damage = false, no_undo = false, power_off = false, commit = false;
};

ExitCode run_replicate(const ReplicateOptions& options);
ExitCode run_failover(const RecoveryOptions& options);
ExitCode run_drill(const RecoveryOptions& options);

// The value of --point: a number as `sequence`, a time as `point`.
v1::RecoveryTarget selected_point(const std::optional<std::string>& text);

// A guest's archive if it has one and no replica, otherwise nothing.
std::optional<v1::Archive> sole_archive(const std::string& socket, const std::string& vm);

// The parsed value of a flag. An error names the flag.
template <class T>
T flag_value(const std::string& flag, const Result<T>& parsed) {
  if (!parsed) throw Error(Errc::bad_value, flag + ": " + parsed.error().detail);
  return *parsed;
}

// A duration, or "0" or "off" for none.
std::optional<Duration> period_flag(const std::string& flag, const std::optional<std::string>& text);

}  // namespace dwcp::cli
