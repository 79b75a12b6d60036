#include "engine/node/staging/staged_jobs.hpp"

#include "engine/base/backoff.hpp"
#include "engine/node/archives/uploads.hpp"
#include "engine/node/host/local_host.hpp"
#include "engine/node/recovery/service.hpp"
#include "engine/node/staging/stored_orders.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/state_file.hpp"

namespace dwcp::node {
namespace {

using migration::Interruption;
using migration::StagingState;

constexpr Duration staging_poll = std::chrono::seconds(1), staging_ready_poll = std::chrono::milliseconds(100);
constexpr Duration restage_delay_first = std::chrono::seconds(2), restage_delay_max = std::chrono::minutes(5);
constexpr Duration staging_resume_patience = std::chrono::minutes(2);  // for a guest that a rollback has yet to resume

}  // namespace

StagedJobs::StagedJobs(MigrationHost& node)
    : node_(node),
      changed_(node.platform(), node.platform().control()),
      storing_(node.platform(), node.platform().control()) {}

bool StagedJobs::is_due(const Job& job) const { return job.policy.staging->is_due(node_.platform().now()); }

bool StagedJobs::must_end(const Job& job) const {
  return job.cancel_asked || job.policy.staging->has_expired(node_.platform().now());
}

Task<void> StagedJobs::store() {
  while (!is_loaded_) co_await changed_.wait();
  const auto guard = co_await storing_.lock();
  platform::Platform& platform = node_.platform();
  const auto wall_time_of = [&](TimePoint time) {
    return platform.wall_time() + std::chrono::ceil<std::chrono::seconds>(time - platform.now());
  };
  std::vector<StoredOrder> orders;
  for (const JobId id : stored_) {
    const JobPtr job = node_.jobs()->find(id);
    if (!job || job->cancel_asked || is_due(*job)) continue;
    const migration::Staging& staging = *job->policy.staging;
    StoredOrder& stored = orders.emplace_back(StoredOrder{job->order, wall_time_of(staging.expires)});
    if (staging.switchover_at) stored.switchover_at = wall_time_of(*staging.switchover_at);
  }
  ByteVector bytes = serialize(orders);
  co_await platform::write_state_file(platform.storage(), StoredOrder::file, StoredOrder::version, std::move(bytes));
}

Task<void> StagedJobs::store_or_log() {
  try {
    co_await store();
  } catch (const Error& error) {
    node_.platform().record("staging.not_stored", {{"reason", error.what()}});
  }
}

Task<void> StagedJobs::resume() {
  platform::Platform& platform = node_.platform();
  std::vector<StoredOrder> orders;
  try {
    const auto bytes = co_await platform::read_state_file(platform.storage(), StoredOrder::file, StoredOrder::version);
    if (bytes) orders = parse_stored_orders(*bytes).value();
  } catch (const Error& error) {
    platform.record("staging.not_resumed", {{"reason", error.what()}});
  }
  while (!orders.empty() && !node_.ready()) co_await platform::sleep_for(platform, staging_ready_poll);
  const TimePoint deadline = platform.now() + staging_resume_patience;
  for (const StoredOrder& stored : orders) {
    for (bool again = true; again;) {
      again = false;
      try {
        std::optional<Order> order = resumed_order(stored, platform.wall_time());
        if (!order) throw Error(Errc::timed_out, "its time limit has passed");
        const JobPtr job = co_await node_.start(std::move(*order));
        resumed_.insert(job->id);
        stored_.insert(job->id);
        platform.record("staging.resumed", {{"vm", stored.order.vm.text}, {"to", stored.order.to}});
      } catch (const Error& error) {
        again = error.code() != Errc::not_found && error.code() != Errc::timed_out && platform.now() < deadline &&
                !node_.jobs()->under_way(stored.order.vm);
        if (!again) platform.record("staging.not_resumed", {{"vm", stored.order.vm.text}, {"reason", error.what()}});
      }
      if (again) co_await platform::sleep_for(platform, staging_poll);
    }
  }
  is_loaded_ = true;
  changed_.notify_all();
  if (!orders.empty()) co_await store_or_log();
}

// A job that the agent's shutdown interrupts stays stored.
Task<migration::Report> StagedJobs::run(JobPtr job, Attempt attempt) {
  stored_.insert(job->id);
  migration::Report report;
  std::exception_ptr failure;
  try {
    if (!is_due(*job)) co_await store();
    report = co_await repeat(job, std::move(attempt));
  } catch (const Error&) {
    failure = std::current_exception();
  }
  if (!node_.is_ending()) {
    stored_.erase(job->id);
    resumed_.erase(job->id);
    co_await store_or_log();
  }
  if (failure) std::rethrow_exception(failure);
  co_return report;
}

Task<migration::Report> StagedJobs::repeat(JobPtr job, Attempt attempt) {
  platform::Platform& platform = node_.platform();
  const migration::GuestInfo guest = co_await node_.hypervisor().find(job->order.vm);
  migration::Report report;
  report.vm = job->order.vm;
  if (guest.state != migration::GuestState::running) report.interruption = Interruption::guest_paused;
  Bytes wire_before{0};
  bool has_begun = resumed_.contains(job->id);
  for (Backoff backoff(restage_delay_first, restage_delay_max);;) {
    Wait next{StagingState::deferred, {}, TimePoint::max()};
    if (report.interruption == Interruption::guest_paused) {
      next.note = "a guest that is not running cannot be staged; staging starts when it runs";
      next.until = platform.now() + restage_delay_first;
    } else if (report.interruption == Interruption::unsupported) {
      next.note = report.reason + "; the whole migration will take place at the switchover";
    } else {
      next = {StagingState::interrupted, report.reason + "; staging starts again in " + to_string(backoff.pause()),
              platform.now() + backoff.pause()};
    }
    if (report.interruption != Interruption::none) co_await wait(job, std::move(next));
    if (must_end(*job)) break;

    const TimePoint began = platform.now();
    report = co_await attempt();
    report.bytes_wire += wire_before;
    wire_before = report.bytes_wire;
    has_begun = has_begun || report.bytes_guest > Bytes(0) || report.interruption == Interruption::destination_busy;
    const bool is_lost = report.interruption == Interruption::connection;
    if (report.interruption == Interruption::none || report.outcome != migration::Outcome::rolled_back ||
        (is_lost && !has_begun) || node_.is_ending())
      break;
    const bool backs_off = is_lost && platform.now() - began < restage_delay_max;
    backs_off ? backoff.grow() : backoff.reset();
    platform.record("staging.interrupted", {{"vm", job->order.vm.text}, {"reason", report.reason}});
  }
  if (report.outcome == migration::Outcome::rolled_back && must_end(*job)) {
    const bool has_expired = job->policy.staging->has_expired(platform.now());
    report.reason = has_expired ? "no switchover was requested within the staging time limit; see --stage-limit"
                                : Failure(Errc::cancelled, "requested by the user").message();
    node_.jobs()->ask_cancel(job->id);
  }
  if (job->began > TimePoint{}) report.total_time = platform.now() - job->began;
  co_return report;
}

// Returns after `what.until` once the guest runs, or when the job must switch over or end.
Task<void> StagedJobs::wait(JobPtr job, Wait what) {
  platform::Platform& platform = node_.platform();
  if (job->state == JobState::waiting) node_.jobs()->begin(job->id, platform.now());
  while (!is_due(*job) && !must_end(*job)) {
    migration::Progress progress{.vm = job->order.vm, .note = what.note};
    progress.staging = status_of(*job->policy.staging, what.state, platform.now());
    progress.staging->is_active = false;
    node_.jobs()->progress(job->id, progress);
    node_.free_slot();
    const auto& at = job->policy.staging->switchover_at;
    co_await changed_.wait_until(std::min(platform.now() + staging_poll, at.value_or(TimePoint::max())));
    std::optional<migration::GuestInfo> guest;
    try {
      guest = co_await node_.hypervisor().find(job->order.vm);
    } catch (const Error&) {
      continue;  // its daemon may be restarting
    }
    const bool is_off = guest->state == migration::GuestState::absent;
    if (guest->uuid != job->order.uuid || (is_off && !job->order.offline))
      throw Error(Errc::not_found, "VM '" + job->order.vm.text + "' was shut down or removed while it was staged");
    if (guest->state == migration::GuestState::running && platform.now() >= what.until) co_return;
  }
}

Task<void> StagedJobs::schedule_switchover(VmId vm, Duration delay) {
  const JobPtr job = node_.jobs()->under_way(vm);
  if (!job) throw Error(Errc::not_found, "VM '" + vm.text + "' has no migration in progress on this node");
  if (!job->policy.staging)
    throw Error(ErrorKind::precondition,
                "the migration of VM '" + vm.text + "' is not staged, and switches over by itself");
  if (is_due(*job)) co_return;
  const migration::Tuning tuning{.switchover_at = node_.platform().now() + delay};
  node_.jobs()->tune(job->id, tuning);
  node_.platform().record("staging.switchover_requested", {{"vm", vm.text}, {"delay_ns", delay}});
  try {
    node_.agent().tune(vm, tuning);
  } catch (const Error&) {
    // No attempt is running. observe() tells the next one.
  }
  changed_.notify_all();
  node_.free_slot();
  if (delay > Duration(0)) co_await store();
}

std::string StagedJobs::warning_for(const Job& job) const {
  std::string warning = "libvirt refuses backups, snapshots and device changes of this guest while it is staged";
  if (!node_.has_registry()) return warning;
  const ReplicationPolicy* policy = node_.replication().policies().active(job.order.uuid);
  if (!policy) policy = node_.replication().archives().policies().active(job.order.uuid);
  if (!policy) return warning;
  return "replication pauses while this guest is staged, so its RPO of " + to_string(policy->settings.rpo) +
         " will be missed; " + warning;
}

void StagedJobs::observe(const Job& job, migration::Progress& progress) {
  if (!job.policy.staging || !progress.staging) return;
  progress.staging->warning = warning_for(job);
  if (must_end(job)) node_.agent().cancel(job.order.vm);
  const std::optional<TimePoint>& at = job.policy.staging->switchover_at;
  const TimePoint now = node_.platform().now();
  if (!at || progress.staging->switchover_in == *at - std::min(*at, now)) return;
  try {
    node_.agent().tune(job.order.vm, {.switchover_at = at});
  } catch (const Error&) {
    // The attempt has not started yet, or is ending.
  }
}

}  // namespace dwcp::node
