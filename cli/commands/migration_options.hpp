// The migration options that migrate, evacuate and rebalance share.
#pragma once

#include "cli/agent/api_client.hpp"
#include "cli/agent/clock.hpp"
#include "cli/command.hpp"
#include "engine/api/messages/migrations.hpp"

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

inline BitRate bandwidth_limit(const std::string& text) {
  return text == "0" ? BitRate(0) : parse_bit_rate(text).value();
}

// Nothing for an empty text.
inline std::optional<Duration> optional_duration(const std::string& text) {
  return text.empty() ? std::nullopt : std::optional(parse_duration(text).value());
}

inline void check_migration_options(const MigrationOptions& o) {
  if (o.on_timeout == "post-copy" && !o.post_copy && o.timeout.empty())
    throw Error(Errc::bad_value, "--on-timeout post-copy needs --timeout: how long to try pre-copy first");
  if (o.on_timeout == "post-copy" && o.carry) throw Error(Errc::bad_value, "--on-timeout post-copy excludes --carry");
}

// As the API takes them.
inline v1::MigrationOptions migration_options_of(const MigrationOptions& o) {
  v1::MigrationOptions request;
  // A guest that may go by post-copy is set up for it before it moves.
  if (o.post_copy || o.on_timeout == "post-copy") request.movement = migration::Movement::post_copy;
  if (o.carry) request.movement = migration::Movement::carried;
  if (o.encode) request.encoding = migration::Encoding::engine;
  request.copy_disks = o.copy_storage;
  request.disks.copy = o.copy_disks;
  request.disks.keep = o.keep_disks;
  request.disks.overwrite = o.overwrite;
  request.disks.eject = o.eject;
  request.disks.sync_writes = o.sync_writes;
  request.downtime_max = optional_duration(o.max_downtime);
  request.timeout = optional_duration(o.timeout);
  request.on_timeout = fields::enum_named<migration::OnTimeout>(o.on_timeout);
  request.mode = fields::enum_named<mode::Mode>(o.mode);
  request.priority = o.priority;
  request.throttle_max = o.throttle_max;
  request.rounds_max = o.rounds_max;
  request.not_converging = fields::enum_named<migration::WhenNotConverging>(o.not_converging);
  request.switchover_timeout = optional_duration(o.switchover_timeout);
  request.downtime_cap = optional_duration(o.escalate);
  if (!o.bandwidth.empty()) request.bandwidth_max = bandwidth_limit(o.bandwidth);
  request.allow_post_copy = o.allow_post_copy;
  request.offline = o.offline;
  request.map = o.map;
  request.stage = o.stage;
  request.stage_limit = optional_duration(o.stage_limit);
  request.switchover_at = future_timestamp(o.at, std::time(nullptr));
  if (request.switchover_at.empty()) request.switchover_in = optional_duration(o.at);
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
