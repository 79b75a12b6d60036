// When staged migrations switch over: schedules are set, follow the clock, and are stored for the agent's next run.
#include "engine/node/host/local_host.hpp"
#include "engine/node/staging/staged_jobs.hpp"
#include "engine/node/staging/stored_orders.hpp"
#include "engine/node/staging/time_of_day.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/state_file.hpp"

namespace dwcp::node {
namespace {

constexpr Duration staging_resume_poll = std::chrono::seconds(1), staging_ready_poll = std::chrono::milliseconds(100);
constexpr Duration staging_resume_patience = std::chrono::minutes(2);  // for a guest that a rollback has yet to resume
constexpr Duration clock_poll = std::chrono::seconds(1);
constexpr Duration clock_resolution = std::chrono::seconds(1);  // of Platform::wall_time()

}  // namespace

// Those who wait for the lock share one write.
Task<void> StagedJobs::store() {
  const std::uint64_t request = ++stores_requested_;
  while (!is_loaded_) co_await changed_.wait();
  const auto guard = co_await storing_.lock();
  if (stores_written_ >= request) co_return;
  const std::uint64_t covered = stores_requested_;
  platform::Platform& platform = node_.platform();
  const auto wall_time_of = [&](TimePoint time) {
    return platform.wall_time() + std::chrono::ceil<std::chrono::seconds>(time - platform.now());
  };
  std::vector<StoredOrder> orders = unresumed_;
  for (const auto& [id, entry] : entries_) {
    const JobPtr job = node_.jobs()->find(id);
    if (!job || job->cancel_asked) continue;
    const migration::Staging& staging = *job->policy.staging;
    StoredOrder& stored = orders.emplace_back(StoredOrder{job->order, wall_time_of(staging.expires)});
    stored.order.switchover_at.clear();
    stored.order.switchover_in.reset();
    if (!staging.switchover_at) continue;
    const bool follows_clock = entry.time_of_day && !is_due(*job);
    stored.switchover_at = follows_clock ? *entry.time_of_day : wall_time_of(*staging.switchover_at);
    if (!follows_clock) stored.order.switchover_in = Duration(0);
  }
  ByteVector bytes = serialize(orders);
  co_await platform::write_state_file(platform.storage(), StoredOrder::file, StoredOrder::version, std::move(bytes));
  stores_written_ = covered;
}

Task<void> StagedJobs::store_or_log() {
  try {
    co_await store();
  } catch (const Error& error) {
    node_.platform().record("staging.not_stored", {{"reason", error.what()}});
  }
}

// False: the order is worth another try.
Task<bool> StagedJobs::try_resume(StoredOrder stored, TimePoint deadline) {
  platform::Platform& platform = node_.platform();
  try {
    std::optional<Order> order = resumed_order(stored, platform.wall_time());
    if (!order) throw Error(Errc::timed_out, "its time limit has passed");
    const JobPtr job = co_await node_.start(std::move(*order));
    entry_of(*job).restaging.note_transfer();
    platform.record("staging.resumed", {{"vm", stored.order.vm.text}, {"to", stored.order.to}});
  } catch (const Error& error) {
    if (error.code() != Errc::not_found && error.code() != Errc::timed_out && platform.now() < deadline &&
        !node_.jobs()->under_way(stored.order.vm))
      co_return false;
    platform.record("staging.not_resumed", {{"vm", stored.order.vm.text}, {"reason", error.what()}});
  }
  co_return true;
}

// An order that has to wait, as for an unsettled hand-over, stays stored and delays no other.
Task<void> StagedJobs::resume() {
  platform::Platform& platform = node_.platform();
  try {
    const auto bytes = co_await platform::read_state_file(platform.storage(), StoredOrder::file, StoredOrder::version);
    if (bytes) unresumed_ = parse_stored_orders(*bytes).value();
  } catch (const Error& error) {
    platform.record("staging.not_resumed", {{"reason", error.what()}});
  }
  while (!unresumed_.empty() && !node_.ready()) co_await platform::sleep_for(platform, staging_ready_poll);
  const TimePoint deadline = platform.now() + staging_resume_patience;
  for (;;) {
    const std::size_t before = unresumed_.size();
    for (std::size_t i = 0; i < unresumed_.size();) {
      const bool is_done = co_await try_resume(unresumed_[i], deadline);
      if (is_done)
        unresumed_.erase(unresumed_.begin() + static_cast<std::ptrdiff_t>(i));
      else
        ++i;
    }
    is_loaded_ = true;
    changed_.notify_all();
    if (unresumed_.size() < before) co_await store_or_log();
    if (unresumed_.empty()) co_return;
    co_await platform::sleep_for(platform, staging_resume_poll);
  }
}

// A time of day moves with the clock. A delay does not, so the time that is stored for it changes.
Task<void> StagedJobs::follow_clock() {
  platform::Platform& platform = node_.platform();
  const auto clock_offset = [&platform] {
    return platform.wall_time() - std::chrono::floor<std::chrono::seconds>(platform.now().time_since_epoch());
  };
  for (platform::WallTime stored_offset = clock_offset();;) {
    while (entries_.empty()) co_await changed_.wait();
    co_await platform::sleep_for(platform, clock_poll);
    for (const auto& [id, entry] : entries_) {
      const JobPtr job = node_.jobs()->find(id);
      if (!entry.time_of_day || !job || job->state == JobState::ended || is_due(*job)) continue;
      const std::chrono::seconds left =
          std::clamp(*entry.time_of_day - platform.wall_time(), std::chrono::seconds(0), 2 * staging_horizon);
      const TimePoint at = platform.now() + left;
      const Duration shift = at - job->policy.staging->switchover_at.value_or(at);
      if (std::chrono::abs(shift) <= clock_resolution) continue;
      platform.record("staging.clock_followed", {{"vm", job->order.vm.text}, {"delay_ns", Duration(left)}});
      set_switchover(*job, at);
    }
    if (std::chrono::abs(clock_offset() - stored_offset) <= std::chrono::seconds(2)) continue;
    stored_offset = clock_offset();
    co_await store_or_log();
  }
}

void StagedJobs::set_switchover(const Job& job, TimePoint at) {
  const migration::Tuning tuning{.switchover_at = at};
  node_.jobs()->tune(job.id, tuning);
  try {
    node_.agent().tune(job.order.vm, tuning);
  } catch (const Error&) {
    // No attempt is running. observe() tells the next one.
  }
  changed_.notify_all();
  node_.free_slot();
}

Task<void> StagedJobs::schedule(VmId vm, Duration delay, std::optional<platform::WallTime> time_of_day) {
  const JobPtr job = node_.jobs()->under_way(vm);
  if (!job) throw Error(Errc::not_found, "VM '" + vm.text + "' has no migration in progress on this node");
  if (!job->policy.staging)
    throw Error(ErrorKind::precondition,
                "the migration of VM '" + vm.text + "' is not staged, and switches over by itself");
  if (is_due(*job)) co_return;
  if (const auto entry = entries_.find(job->id); entry != entries_.end()) entry->second.time_of_day = time_of_day;
  node_.platform().record("staging.switchover_requested", {{"vm", vm.text}, {"delay_ns", delay}});
  set_switchover(*job, node_.platform().now() + delay);
  // A switchover that has begun is not reported as failed.
  Task<void> storing = delay > Duration(0) ? store() : store_or_log();
  co_await std::move(storing);
}

Task<void> StagedJobs::schedule_switchover(VmId vm, Duration delay) { return schedule(std::move(vm), delay, {}); }

Task<void> StagedJobs::schedule_switchover(VmId vm, CalendarTime at) {
  const Duration delay = delay_until(at, node_.platform().wall_time());
  const std::optional<platform::WallTime> time_of_day = std::chrono::ceil<std::chrono::seconds>(at);
  co_await schedule(std::move(vm), delay, time_of_day);
}

}  // namespace dwcp::node
