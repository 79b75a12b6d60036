// The migration options that migrate, evacuate and rebalance share.
#pragma once

#include "cli/agent/api_client.hpp"
#include "cli/agent/clock.hpp"
#include "cli/command.hpp"

namespace dwcp::cli {

struct MigrationOptions {
  std::string max_downtime, timeout, on_timeout, mode, not_converging, switchover_timeout;
  std::vector<std::string> copy_disks, keep_disks;
  bool post_copy = false, carry = false, encode = false, copy_storage = false, overwrite = false, eject = false;
  bool sync_writes = false, allow_post_copy = false, offline = false;
  std::string escalate, bandwidth, stage_limit, at;
  bool stage = false;
  std::vector<std::string> map;
  std::optional<unsigned> throttle_max, priority, rounds_max;
};

inline std::uint64_t bandwidth_limit(const std::string& text) {
  return text == "0" ? 0 : parse_bit_rate(text).value().value;
}

inline void check_migration_options(const MigrationOptions& o) {
  if (o.on_timeout == "post-copy" && !o.post_copy && o.timeout.empty())
    throw Error(Errc::bad_value, "--on-timeout post-copy needs --timeout: how long to try pre-copy first");
}

// As the API takes them.
inline OrderedJson migration_options_of(const MigrationOptions& o) {
  OrderedJson request = OrderedJson::object();
  // A guest that may go by post-copy is set up for it before it moves.
  if (o.post_copy || o.on_timeout == "post-copy") request["post_copy"] = true;
  if (o.carry) request["carry"] = true;
  if (o.encode) request["encode"] = true;
  if (o.copy_storage) request["copy_storage"] = true;
  if (!o.copy_disks.empty()) request["copy_disks"] = o.copy_disks;
  if (!o.keep_disks.empty()) request["keep_disks"] = o.keep_disks;
  if (o.overwrite) request["overwrite"] = true;
  if (o.eject) request["eject"] = true;
  if (o.sync_writes) request["sync_writes"] = true;
  if (!o.max_downtime.empty()) request["downtime_max_s"] = to_seconds(parse_duration(o.max_downtime).value());
  if (!o.timeout.empty()) request["timeout_s"] = to_seconds(parse_duration(o.timeout).value());
  if (!o.on_timeout.empty()) request["on_timeout"] = o.on_timeout;
  if (!o.mode.empty()) request["mode"] = o.mode;
  if (o.priority) request["priority"] = *o.priority;
  if (o.throttle_max) request["throttle_max_percent"] = *o.throttle_max;
  if (o.rounds_max) request["rounds_max"] = *o.rounds_max;
  if (!o.not_converging.empty()) request["not_converging"] = o.not_converging;
  if (!o.switchover_timeout.empty())
    request["switchover_timeout_s"] = to_seconds(parse_duration(o.switchover_timeout).value());
  if (!o.escalate.empty()) request["escalate_s"] = to_seconds(parse_duration(o.escalate).value());
  if (!o.bandwidth.empty()) request["bandwidth_max_bps"] = bandwidth_limit(o.bandwidth);
  if (o.allow_post_copy) request["allow_post_copy"] = true;
  if (o.offline) request["offline"] = true;
  if (!o.map.empty()) request["map"] = o.map;
  if (o.stage) request["stage"] = true;
  if (!o.stage_limit.empty()) request["stage_limit_s"] = to_seconds(parse_duration(o.stage_limit).value());
  if (!o.at.empty()) request["switchover_in_s"] = to_seconds(delay_until(o.at, std::time(nullptr)).value());
  return request;
}

inline void add_migration_options(CLI::App& app, MigrationOptions& options) {
  const auto post_copy = app.add_flag("--post-copy", options.post_copy,
                                      "resume the guest at the destination first, then fetch its memory");
  const auto carry = app.add_flag("--carry", options.carry,
                                  "force pass-through of the hypervisor's streams; default: on fast paths only");
  app.add_flag("--encode", options.encode, "force encoding of guest memory; default: on slow paths only")
      ->excludes(carry)
      ->excludes(post_copy);
  carry->excludes(post_copy);
  app.add_flag("--copy-storage", options.copy_storage, "also copy disks that are not on shared storage");
  app.add_option("--copy-disk", options.copy_disks, "a disk to copy, such as vda; repeatable")->allow_extra_args(false);
  app.add_option("--keep-disk", options.keep_disks,
                 "a disk not to copy, because the destination has it at the same path")
      ->allow_extra_args(false);
  app.add_flag("--overwrite", options.overwrite, "overwrite existing disk files at the destination");
  app.add_flag("--eject", options.eject, "eject media that the destination lacks");
  app.add_flag("--sync-writes", options.sync_writes,
               "mirror disk writes synchronously, so that the disk copy converges");
  app.add_option("--max-downtime", options.max_downtime,
                 "downtime limit, such as 300ms; default: from the configuration");
  app.add_option("--timeout,--max-time", options.timeout,
                 "time limit of a migration, such as 10min; default: from the configuration");
  app.add_option("--on-timeout", options.on_timeout,
                 "action on timeout: cancel, post-copy, or pause the guest and finish copying")
      ->check(CLI::IsMember({"cancel", "post-copy", "pause"}));
  app.add_option("--throttle-max", options.throttle_max, "auto-converge: maximum CPU throttling, in percent")
      ->check(CLI::Range(0, 99));
  app.add_option("--priority", options.priority, "bandwidth priority on shared links, from 0 to 9")
      ->check(CLI::Range(0, 9));
  app.add_option("--mode", options.mode, "override the measured path mode: datacenter, hybrid, internet")
      ->check(CLI::IsMember({"auto", "datacenter", "hybrid", "internet"}));
  app.add_option("--max-rounds", options.rounds_max, "pre-copy rounds before --not-converging applies")
      ->check(CLI::Range(2, 1000));
  app.add_option("--not-converging", options.not_converging,
                 "if pre-copy does not converge: cancel, go-on, or stop-guest and exceed the downtime limit")
      ->check(CLI::IsMember({"cancel", "go-on", "stop-guest"}));
  app.add_option("--switchover-timeout", options.switchover_timeout,
                 "resume the guest at the source after this pause, without a retry; by default a pause of 4 times the "
                 "downtime limit is retried");
  app.add_option("--escalate", options.escalate,
                 "if throttling is not enough, raise the downtime limit up to this cap, such as 5s");
  app.add_flag("--allow-post-copy", options.allow_post_copy, "let --escalate or dwcp tune switch to post-copy")
      ->excludes(post_copy)
      ->excludes(carry)
      ->excludes("--encode");
  const auto stage =
      app.add_flag("--stage", options.stage, "copy ahead of time and keep the copy current, until dwcp switchover")
          ->excludes(post_copy)
          ->excludes(carry)
          ->excludes("--allow-post-copy");
  app.add_option("--at", options.at, "switch over at a time of day, such as 22:30, or after a delay, such as 10min")
      ->needs(stage);
  app.add_option("--stage-limit", options.stage_limit,
                 "cancel if no switchover is requested within this time; default: 24h")
      ->needs(stage);
  app.add_option("--bandwidth", options.bandwidth, "bandwidth limit of each migration, such as 500Mbit/s");
  app.add_flag("--offline", options.offline, "also move guests that are shut off; they stay shut off");
  app.add_option(
         "--map", options.map,
         "a name at the destination: bridge:FROM=TO, network:FROM=TO, pool:FROM=TO or path:/FROM=/TO; repeatable")
      ->allow_extra_args(false);
}

}  // namespace dwcp::cli
