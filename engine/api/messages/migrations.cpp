#include "engine/api/messages/migrations.hpp"

#include <algorithm>

namespace dwcp::fields {

void describe(Table& field, node::ClusterMigration& migration) {
  field.response("Migration", "A live migration of one guest.");
  field("id", migration.id, "Unique in the cluster.").required();
  field("guest", migration.guest, "Guest name.");
  field("uuid", migration.uuid, "Guest UUID.");
  field("from", migration.from, "Source host.");
  field("to", migration.to, "Destination host or ADDRESS:PORT.");
  field("state", migration.state, "Current state.");
  field("outcome", migration.outcome, "The result, once the migration has ended.")
      .one_of(node::messages::outcomes)
      .null_if_empty();
  field("reason", migration.reason, "Why it was not completed.");
  field("asked_by", migration.asked_by, "The requester, if known.");
  field("asked_at", migration.asked_at, "Request time.").timestamp();
  field("began_at", migration.began_at, "Start time; null while queued.").timestamp().null_if_empty();
  field("ended_at", migration.ended_at, "End time; null until the migration ends.").timestamp().null_if_empty();
  field("movement", migration.movement, "Migration method.").one_of("pre_copy|post_copy|carried");
  field("copy_storage", migration.copy_storage, "Whether disks are copied too.");
  field("cancel_asked", migration.cancel_asked, "Whether cancellation was requested.");
  field.add("progress", &migration.progress, embedded<node::messages::Progress>, "Null unless the migration runs.");
  field.add("report", &migration.report, embedded<node::messages::Report>, "Null until the migration ends.");
}

void describe(Table& field, node::KnownFrom& source) {
  field.response("Source", "One input of a forecast.");
  field("what", source.what, "The input's name, such as memory or path.");
  field("says", source.says, "The input's value, as text.");
}

}  // namespace dwcp::fields

namespace dwcp::api::v1 {

void MigrationQuery::describe(fields::Table& field) {
  field.request("MigrationQuery", "Filters, which must all match, and paging.");
  field("guest", guest, "Guest name or UUID.");
  field("from", from, "Source host.");
  field("to", to, "Destination host.");
  field("state", state, "Current state.").one_of("waiting|running|ended");
  field("outcome", outcome, "The result.").one_of("completed|rolled_back|cancelled|undecided|guest_ended|failed");
  add_paging(field);
}

void ForecastOptions::describe(fields::Table& field) {
  field.request("ForecastOptions", "The migration options to forecast, as in a migration request.");
  node::messages::add_destination(field, order);
  node::messages::add_options(field, order);
  field("try_path", try_path, "Deprecated: leave it out, and use POST to measure the path first.");
  field("beside", beside, "Number of other migrations that share the path.").range(0, 1000);
}

void Remedy::describe(fields::Table& field) {
  field.response("Remedy", "The same migration with another option.");
  field("option", option, "The option for `dwcp migrate`.");
  field("fits", fits, "Whether the migration meets the limits with this option.").one_of("yes|perhaps");
  field("total_time_s", total_time, "Time until the guest runs at the destination.");
  field("downtime_s", downtime, "Downtime.");
}

void Forecast::describe(fields::Table& field) {
  field.response("Forecast", "A migration forecast, in seconds and bytes on the wire.");
  field("guest", guest, "Guest name.");
  field("uuid", uuid, "Guest UUID.");
  field("from", from, "Source host.");
  field("to", to, "Destination host.");
  field("movement", movement, "Migration method.").one_of("pre_copy|post_copy|carried");
  field("ends", ends, "Whether the migration converges; null if unknown.");
  field("total_time_s", total_time, "Time until the guest runs at the destination.");
  field("downtime_s", downtime, "Downtime.");
  field("bytes_wire", bytes_wire, "Bytes sent.");
  field("throttle_percent", throttle_percent, "Expected CPU throttling.");
  field("downtime_max_s", downtime_max, "Downtime limit.");
  field("refusal", refusal, "Why the source or the destination would refuse the migration.").null_if_empty();
  field("unchecked", unchecked, "Why the destination did not run its checks.").null_if_empty();
  field("time_max_s", time_max, "Time limit; null if none.");
  field("fits", fits, "Whether the migration meets both limits; null if unknown.").one_of("yes|no|perhaps");
  field("remedies", remedies, "Options that make it more likely to meet the limits.");
  field("unknown", unknown, "Missing inputs, and how to obtain them.");
  field("made_of", made_of, "The forecast's inputs.");
  field("text", text, "Human-readable summary.");
  field("writes_bps", writes, "Dirty rate; null if not measured.");
  field("memory_blank", memory_blank, "Fraction of memory that holds zeros; null if unknown.");
  field("memory_shrinks_to", memory_shrinks_to, "Encoded size as a fraction of the original; null if unknown.");
  field("setup_s", setup, "Hypervisor overhead before the first page and after switchover.");
  field("switchover_s", switchover, "Hypervisor overhead within the downtime.");
  field("warnings", warnings, "Optimisations that will be lost, each with its cause.");
}

void DiskIndex::describe(fields::Table& field) {
  field.response("DiskIndex", "An index of a guest's shared disks on another host.");
  field("guest", guest, "Guest name.");
  field("to", to, "The host.");
  field("state", state, "Its state.");
  field("bytes_allocated", bytes_allocated, "The data on the disks.");
  field("bytes_indexed", bytes_indexed, "Of that.");
  field("problem", problem, "Why it is unusable or has failed; otherwise empty.");
}

Forecast forecast_message(const node::Foretold& foretold) {
  Forecast message{.guest = foretold.guest,
                   .uuid = foretold.uuid,
                   .from = foretold.from,
                   .to = foretold.to,
                   .movement = foretold.movement,
                   .downtime_max = foretold.downtime_max,
                   .refusal = foretold.precheck.refusal,
                   .unchecked = foretold.precheck.skipped,
                   .time_max = foretold.time_max,
                   .fits = foretold.fits,
                   .unknown = foretold.unknown,
                   .made_of = foretold.made_of,
                   .text = foretold.text,
                   .writes = foretold.writes,
                   .memory_blank = foretold.blank,
                   .memory_shrinks_to = foretold.shrinks,
                   .setup = foretold.takes.setup,
                   .switchover = foretold.takes.hypervisors,
                   .warnings = foretold.precheck.warnings};
  std::ranges::replace(message.movement, '-', '_');
  if (const auto& known = foretold.said) {
    message.ends = known->ends;
    message.total_time = known->total_time;
    message.downtime = known->downtime;
    message.bytes_wire = known->wire;
    message.throttle_percent = known->throttle_percent;
  }
  for (const node::Remedy& one : foretold.remedies)
    message.remedies.push_back({one.option, one.fits, one.said.total_time, one.said.downtime});
  return message;
}

node::Foretold foretold_of(const Forecast& forecast) {
  node::Foretold foretold{.guest = forecast.guest,
                          .uuid = forecast.uuid,
                          .from = forecast.from,
                          .to = forecast.to,
                          .movement = forecast.movement,
                          .unknown = forecast.unknown,
                          .fits = forecast.fits,
                          .text = forecast.text};
  foretold.precheck.refusal = forecast.refusal;
  for (const Remedy& one : forecast.remedies) foretold.remedies.push_back({one.option, one.fits, {}});
  if (!forecast.ends) return foretold;
  pba::MigrationForecast& known = foretold.said.emplace();
  known.ends = *forecast.ends;
  known.total_time = forecast.total_time.value_or(pba::Range<Duration>());
  known.downtime = forecast.downtime.value_or(pba::Range<Duration>());
  known.wire = forecast.bytes_wire.value_or(pba::Range<Bytes>());
  return foretold;
}

}  // namespace dwcp::api::v1
