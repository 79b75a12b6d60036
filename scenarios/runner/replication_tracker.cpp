#include "scenarios/runner/replication_tracker.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/assert.hpp"

namespace dwcp::scenarios {
namespace {

std::int64_t integer_field(const platform::Record& record, std::string_view key) {
  const auto field = std::ranges::find(record.fields, key, &platform::Field::key);
  DWCP_ASSERT(field != record.fields.end(), record.name, key);
  if (const auto* flag = std::get_if<bool>(&field->value)) return *flag ? 1 : 0;
  if (const auto* count = std::get_if<std::uint64_t>(&field->value)) return static_cast<std::int64_t>(*count);
  return std::get<std::int64_t>(field->value);
}

}  // namespace

ReplicationTracker::ReplicationTracker(const std::set<std::string>& vms) {
  if (vms.empty()) return;
  for (const std::string& vm : vms) guests_[vm];
  for (const char* counter : {"replication.points", "replication.sent_bytes", "replication.rpo_misses",
                              "replication.resyncs", "failovers.completed", "drills.passed", "drills.failed"})
    metrics_[counter] = 0;
}

bool ReplicationTracker::has_fresh_replica(const std::string& vm, const std::string& host) const {
  const Replicated& guest = guests_.at(vm);
  return guest.replica == host && guest.stopped && *guest.stopped - guest.newest <= guest.rpo;
}

void ReplicationTracker::configured(const std::string& vm, Duration rpo, Duration max_data_loss) {
  Replicated& guest = guests_.at(vm);
  guest.rpo = rpo;
  guest.max_data_loss = max_data_loss;
  points_kept_.forget(vm, guest.replica);
  guest.applied.reset();
  if (rpo == Duration(0)) guest.replica.clear();
}

void ReplicationTracker::on_guest(const GuestChange& change) {
  if (!follows(change.vm)) return;
  Replicated& guest = guests_.at(change.vm);
  lag_max_ = std::max(lag_max_, guest.lag(change.time));
  if (change.state != migration::GuestState::running) {
    if (change.host == guest.host && !guest.stopped) guest.stopped = change.time;
    return;
  }
  if (std::exchange(guest.promoted_on, {}) == change.host) {
    ++metrics_["failovers.completed"];
    raise("failover.recovery_s", change.time - guest.stopped.value_or(change.time));
  }
  if (guest.host != change.host) guest.applied.reset();
  points_kept_.forget(change.vm, change.host);
  guest.replaced.erase(change.host);
  guest.host = change.host;
  guest.stopped.reset();
  if (guest.replica == change.host) guest.replica.clear();
}

void ReplicationTracker::heard(const std::string& vm, const std::string& host, const platform::Record& record,
                               Duration clock_offset) {
  Replicated& guest = guests_.at(vm);
  if (record.name == "replication.point" || record.name == "replication.archived") {
    ++metrics_["replication.points"];
    metrics_["replication.sent_bytes"] += static_cast<double>(integer_field(record, "bytes"));
    if (record.name == "replication.archived") return;
    lag_max_ = std::max(lag_max_, guest.lag(record.time.time_since_epoch()));
    if (guest.rpo > Duration(0) && host != guest.host) guest.replica = host;
    guest.clock_offset = clock_offset;
    guest.newest = std::chrono::milliseconds(integer_field(record, "time_ms")) - clock_offset;
  } else if (record.name == "replication.promoted") {
    // The point was dated by one of the two offsets, if the clock was set since.
    guest.promoted_point = std::chrono::milliseconds(integer_field(record, "point_ms")) -
                           std::max(guest.clock_offset, clock_offset) - (clock_ahead_ - clock_behind_);
  } else if (record.name == "replication.rpo_missed") {
    ++metrics_["replication.rpo_misses"];
  } else if (record.name == "replication.resync") {
    ++metrics_["replication.resyncs"];
  } else if (record.name == "replication.drill") {
    drill_ended(vm, host, record);
  }
}

void ReplicationTracker::drill_ended(const std::string& vm, const std::string& host, const platform::Record& record) {
  Replicated& guest = guests_.at(vm);
  const bool passed = integer_field(record, "passed") != 0;
  ++metrics_[passed ? "drills.passed" : "drills.failed"];
  const auto digest = std::exchange(guest.drill, std::nullopt);
  if (!digest || (guest.corrupted && !passed)) return;
  const Duration now = record.time.time_since_epoch(), recovery(integer_field(record, "recovery_ns"));
  const Duration began = now - recovery;
  const Duration reported = began - Duration(integer_field(record, "age_ns")) - (clock_ahead_ - clock_behind_);
  const auto age = checker_.on_recovery(now, {vm, "the drill on " + host, *digest, reported, began});
  if (!passed) return;
  raise("drill.recovery_s", recovery);
  if (age) raise("drill.data_age_s", *age);
}

void ReplicationTracker::corrupted(const std::string& vm) {
  if (follows(vm)) guests_.at(vm).corrupted = true;
}

void ReplicationTracker::tampered(const std::string& vm, bool lasting) {
  if (lasting) guests_.at(vm).tampered = true;
}

void ReplicationTracker::clock_stepped(Duration date_offset) {
  clock_behind_ = std::min(clock_behind_, date_offset);
  clock_ahead_ = std::max(clock_ahead_, date_offset);
}

void ReplicationTracker::written(const std::string& vm, const std::string& host, Duration time, std::uint64_t digest) {
  if (guests_.at(vm).replaced.contains(host))
    checker_.on_stale_write(vm, digest);
  else
    checker_.on_write(vm, time, digest);
}

// Damage to the images affects every point, because earlier ones are stored as differences.
void ReplicationTracker::listed(const std::string& vm, const std::string& host, Duration now,
                                const std::set<std::int64_t>& points, Duration keep) {
  const Replicated& guest = guests_.at(vm);
  if (guest.corrupted || guest.tampered || guest.manual)
    points_kept_.forget(vm, host);
  else
    points_kept_.on_listing(now, vm, host, points, keep);
}

bool ReplicationTracker::archived(const std::string& vm, const std::string& host, Duration now) {
  Replicated& guest = guests_.at(vm);
  if (!guest.replaced.contains(host))
    guest.successor_archived = true;
  else if (guest.successor_archived)
    points_kept_.on_stale_point(now, vm, host);
  return host == guest.host;
}

// Between the first copy and a failover, the engine flushes the images only when it has applied a whole recovery point.
void ReplicationTracker::flushed(const std::string& vm, const std::string& host, Duration now, std::uint64_t digest) {
  Replicated& guest = guests_.at(vm);
  if (guest.replica != host || guest.corrupted || guest.tampered || guest.stopped || guest.manual) return;
  checker_.on_recovery(now, {vm, "the replica on " + host, digest});
  guest.applied = digest;
}

void ReplicationTracker::promoted(const std::string& vm, const std::string& host, Duration now, std::uint64_t digest,
                                  bool newest) {
  Replicated& guest = guests_.at(vm);
  guest.promoted_on = host;
  guest.replaced.insert(guest.host);
  guest.replaced.erase(host);
  guest.successor_archived = false;
  const bool intact = guest.replica == host && !guest.corrupted && !guest.tampered;
  const auto loss = checker_.on_recovery(
      now, {vm, "the failover to " + host, digest, guest.promoted_point, guest.stopped.value_or(now),
            guest.manual ? Duration(0) : guest.max_data_loss, newest && intact ? guest.applied : std::nullopt});
  if (loss) raise("failover.data_loss_s", *loss);
}

void ReplicationTracker::add_metrics(reports::Result& result, Duration now) const {
  for (const auto& [name, value] : metrics_) result.metrics[name] = value;
  Duration lag = lag_max_;
  for (const auto& [vm, guest] : guests_) lag = std::max(lag, guest.lag(now));
  if (lag > Duration(0)) result.metrics["replication.lag_s"] = to_seconds(lag);
}

}  // namespace dwcp::scenarios
