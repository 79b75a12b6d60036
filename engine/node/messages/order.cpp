#include "engine/node/messages/order.hpp"

#include "engine/migration/name_map.hpp"
#include "engine/node/messages/control_request.hpp"

namespace dwcp::node::messages {
namespace {

constexpr std::size_t names_max = 256;  // in one list
constexpr std::string_view rate_limits = "at least 100000 bit/s, or 0 for no limit";

using PathMode = std::optional<mode::Mode>;
constexpr fields::Type mode_or_auto{.kind = fields::Type::Kind::choice,
                                    .is_empty = fields::is_default<PathMode>,
                                    .get =
                                        [](const void* value) {
                                          const PathMode& mode = *static_cast<const PathMode*>(value);
                                          return fields::Scalar(mode ? static_cast<std::uint64_t>(*mode) + 1 : 0);
                                        },
                                    .set =
                                        [](void* value, fields::Scalar&& choice) {
                                          const std::uint64_t index = std::get<std::uint64_t>(choice);
                                          if (index > 0)
                                            *static_cast<PathMode*>(value) = static_cast<mode::Mode>(index - 1);
                                          return true;
                                        },
                                    .words = "auto|datacenter|hybrid|internet"};

void check_rate_limit(const std::optional<BitRate>& rate) {
  constexpr BitRate lowest(100'000), highest(1'000'000'000'000'000);
  if (rate && *rate != BitRate(0) && (*rate < lowest || *rate > highest))
    fields::reject("bandwidth_max_bps", *rate, rate_limits);
}

CalendarTime timestamp_in(const std::string& name, const std::string& text) {
  const std::optional<CalendarTime> time = parse_timestamp(text);
  if (!time) fields::reject(name, text, "an RFC 3339 time, such as 2026-12-21T22:30:00Z");
  return *time;
}

}  // namespace

void add_destination(fields::Table& field, Order& order) {
  field("to", order.to, "The destination host or ADDRESS:PORT; by default the host with the most free capacity.")
      .length(1, name_size_max);
}

void add_options(fields::Table& field, Order& order) {
  field.add("post_copy", &order.movement, fields::flag_for<migration::Movement::post_copy>,
            "Resume the guest at the destination first, then fetch its memory.");
  field.add("carry", &order.movement, fields::flag_for<migration::Movement::carried>,
            "Pass-through: tunnel the hypervisor's own streams.");
  field.add("encode", &order.encoding, fields::flag_for<migration::Encoding::engine>,
            "Encode memory even on fast paths.");
  field("copy_storage", order.copy_disks, "Also copy disks that are not on shared storage.");
  field("downtime_max_s", order.downtime_max, "Maximum downtime.").range(0, week_s);
  field("timeout_s", order.timeout, "Time limit; 0 for none.").range(0, week_s);
  field("on_timeout", order.on_timeout, "The action on timeout.");
  field("throttle_max_percent", order.throttle_max, "Maximum CPU throttling (auto-converge), at most 99.").range(0, 99);
  field("within_s", order.within, "Deadline. The migration gets the share of link bandwidth needed to meet it.")
      .range(0, week_s);
  field("priority", order.priority, "Bandwidth priority on shared links, from 0 to 9.").range(0, 9);
  field("copy_disks", order.disks.copy, "Names of disks to copy.").items(0, names_max).length(1, name_size_max);
  field("keep_disks", order.disks.keep, "Names of disks not to copy.").items(0, names_max).length(1, name_size_max);
  field("overwrite", order.disks.overwrite, "Overwrite existing disk images at the destination.");
  field("eject", order.disks.eject, "Eject media that the destination lacks.");
  field("sync_writes", order.disks.sync_writes, "Mirror disk writes synchronously, so that the copy converges.");
  field.add("mode", &order.mode, mode_or_auto, "The transport mode of the path.");
  field("rounds_max", order.rounds_max, "Pre-copy rounds before not_converging applies, from 2 to 1000.")
      .range(2, 1000);
  field("not_converging", order.not_converging, "The action if pre-copy does not converge.");
  field("switchover_timeout_s", order.switchover_timeout,
        "A paused guest resumes at the source if the destination is not ready by then.")
      .range(0, week_s);
  field("escalate_s", order.downtime_cap, "If throttling is not enough, the downtime limit rises up to this cap.")
      .range(0, week_s);
  field("bandwidth_max_bps", order.bandwidth_max, "Bandwidth limit while the guest runs at the source; 0: none.")
      .as_number()
      .expecting(rate_limits);
  field("allow_post_copy", order.allow_post_copy, "Escalation or a tune request may switch to post-copy.");
  field("offline", order.offline, "A guest that is shut off moves, too, and stays shut off.");
  field("stage", order.stage, "Copy the guest and keep the copy current, until a switchover is requested.");
  field("stage_limit_s", order.stage_limit,
        "With stage: cancel if no switchover is requested by then; a day by default.")
      .range(1e-9, week_s)
      .expecting("seconds above 0, up to 604800");
  field("switchover_in_s", order.switchover_in, "With stage: switch over after this time.").range(0, week_s);
  field("switchover_at", order.switchover_at, "With stage: switch over at this time. It follows clock corrections.")
      .timestamp();
  field("map", order.map, "Names at the destination: bridge:FROM=TO, network:FROM=TO, pool:FROM=TO, path:/FROM=/TO.")
      .items(0, names_max)
      .length(1, name_size_max);
}

void MigrationOrder::describe(fields::Table& field) {
  field.request("MigrationOrder", "A live migration request. Durations are seconds from 0 to 604800.");
  field("guest", vm.text, "The guest's name or UUID.").required().length(1, name_size_max);
  add_destination(field, *this);
  add_options(field, *this);
}

void MigrationOptions::describe(fields::Table& field) {
  field.request("MigrationOptions", "Options for every migration of a plan.");
  add_options(field, *this);
}

void Tuning::describe(fields::Table& field) {
  field.request("Tuning", "Changes to a queued or running migration.");
  field("bandwidth_max_bps", bandwidth_max, "Bandwidth limit; 0: none.").as_number().expecting(rate_limits);
  field("downtime_max_s", downtime_max, "Downtime limit.").range(0, week_s);
  field("post_copy", post_copy, "Switch to post-copy now. The migration must have been started with allow_post_copy.");
}

void SwitchoverRequest::describe(fields::Table& field) {
  field.request("SwitchoverRequest", "When a staged migration or plan switches over. It replaces an earlier schedule.");
  field("in_s", delay, "Delay in seconds, up to 604800; 0 by default.").range(0, week_s);
  field("at", at, "A time of day instead of a delay. It follows clock corrections.").timestamp();
}

void check_options(const Order& order) {
  using migration::Movement;
  check_rate_limit(order.bandwidth_max);
  if (order.allow_post_copy && (order.movement == Movement::carried || order.encoding == migration::Encoding::engine))
    throw Error(Errc::bad_value, "'allow_post_copy' excludes 'carry' and 'encode'");
  if (!order.stage && (order.stage_limit || order.switchover_in))
    throw Error(Errc::bad_value, "'stage_limit_s' and 'switchover_in_s' need 'stage'");
  if (!order.switchover_at.empty()) {
    timestamp_in("switchover_at", order.switchover_at);
    if (!order.stage || order.switchover_in)
      throw Error(Errc::bad_value, "'switchover_at' needs 'stage', and excludes 'switchover_in_s'");
  }
  if (order.stage && (order.movement != Movement::pre_copy || order.allow_post_copy ||
                      order.on_timeout == migration::OnTimeout::post_copy))
    throw Error(Errc::bad_value, "'stage' excludes 'carry' and post-copy");
  static_cast<void>(migration::NameMap(order.map));  // throws
}

void check_tuning(const migration::Tuning& tuning) {
  check_rate_limit(tuning.bandwidth_max);
  if (!tuning.bandwidth_max && !tuning.downtime_max && !tuning.post_copy)
    throw Error(Errc::bad_value, "nothing to change; expected a bandwidth limit, a downtime limit or post-copy");
}

std::optional<CalendarTime> time_of_day_in(const SwitchoverRequest& request) {
  if (request.at.empty()) return std::nullopt;
  if (request.delay > Duration(0)) throw Error(Errc::bad_value, "'at' excludes 'in_s'");
  return timestamp_in("at", request.at);
}

std::string options_text(const MigrationOptions& options) {
  check_options(options);
  if (fields::encode(options) == "{}") return {};
  Order order = static_cast<const Order&>(options);
  order.vm = VmId("*");
  return order_text(order);
}

}  // namespace dwcp::node::messages
