#include "engine/node/staging/staged_jobs.hpp"

#include <algorithm>

#include "engine/node/archives/uploads.hpp"
#include "engine/node/host/local_host.hpp"
#include "engine/node/recovery/service.hpp"

namespace dwcp::node {
namespace {

using migration::Interruption;
using migration::StagingState;

constexpr Duration staging_poll = std::chrono::seconds(1);

}  // namespace

StagedJobs::StagedJobs(MigrationHost& node)
    : node_(node),
      changed_(node.platform(), node.platform().control()),
      storing_(node.platform(), node.platform().control()) {}

bool StagedJobs::is_due(const Job& job) const { return job.policy.staging->is_due(node_.platform().now()); }

bool StagedJobs::must_end(const Job& job) const {
  return job.cancel_asked || job.policy.staging->has_expired(node_.platform().now());
}

StagedJobs::Entry& StagedJobs::entry_of(const Job& job) {
  if (const auto known = entries_.find(job.id); known != entries_.end()) return known->second;
  Restaging::Limits limits{.failing = node_.config().agent.session.resume_timeout, .timeout = job.policy.timeout};
  if (job.order.switchover_timeout) limits.pauses_max = 1;  // that option promises no retry
  Entry entry{Restaging(limits)};
  if (const auto at = parse_timestamp(job.order.switchover_at))
    entry.time_of_day = std::chrono::ceil<std::chrono::seconds>(*at);
  changed_.notify_all();
  return entries_.emplace(job.id, entry).first->second;
}

// A job that the agent's shutdown interrupts stays stored.
Task<migration::Report> StagedJobs::run(JobPtr job, Attempt attempt) {
  entry_of(*job);
  migration::Report report;
  std::exception_ptr failure;
  try {
    if (!is_due(*job)) co_await store();
    report = co_await repeat(job, std::move(attempt));
  } catch (const boost::system::system_error&) {
    failure = std::current_exception();
  }
  if (!node_.is_ending()) {
    entries_.erase(job->id);
    changed_.notify_all();
    co_await store_or_log();
  }
  if (failure) std::rethrow_exception(failure);
  co_return report;
}

Task<migration::Report> StagedJobs::repeat(JobPtr job, Attempt attempt) {
  platform::Platform& platform = node_.platform();
  Entry& entry = entry_of(*job);
  migration::Report report;
  report.vm = job->order.vm;
  Bytes wire{0};
  Duration downtime{0};  // the longest pause by a failed switchover
  for (Wait next;;) {
    co_await wait(job, next);
    if (must_end(*job)) break;
    const TimePoint began = platform.now();
    std::exception_ptr thrown;
    report = co_await try_once(job, attempt, thrown);
    report.bytes_wire = wire += report.bytes_wire;
    const bool has_yielded =
        std::exchange(entry.is_yielding, false) && report.outcome == migration::Outcome::rolled_back;
    const std::optional<TimePoint> ordered = is_due(*job) ? job->policy.staging->switchover_at : std::nullopt;
    const std::optional<Duration> delay =
        has_yielded ? Duration(0) : entry.restaging.delay_after(report, began, platform.now(), ordered);
    if (ordered && report.interruption != Interruption::guest_paused)
      report.downtime = downtime = std::max(downtime, report.downtime);
    if (!delay || node_.is_ending()) {
      if (thrown) std::rethrow_exception(thrown);
      break;
    }
    if (has_yielded) report.reason = "the hypervisor's pool of workers has shrunk";
    platform.record("staging.interrupted", {{"vm", job->order.vm.text}, {"reason", report.reason}});
    entry.is_turned_away = report.interruption == Interruption::destination_closed;
    next = wait_after(report, *delay);
    if (report.interruption == Interruption::unsupported && !ordered) next.until = TimePoint::max();
    show(*job, next);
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

// What the attempt throws, as when the hypervisor's daemon is down, is reported as a fault and left in `thrown`.
Task<migration::Report> StagedJobs::try_once(JobPtr job, Attempt attempt, std::exception_ptr& thrown) {
  Entry& entry = entry_of(*job);
  if (!is_due(*job)) entry.worker_turn = worker_turns_++;
  migration::Report report;
  try {
    // A paused guest may have become a stale copy since the request.
    if (is_due(*job) && job->state == JobState::running) co_await node_.movable_guest(job->order);
    report = co_await attempt();
  } catch (const Error& error) {
    thrown = std::current_exception();
    report.vm = job->order.vm;
    report.reason = Failure(error.code(), error.detail()).message();
    if (error.code() != Errc::cancelled) report.interruption = Interruption::fault;
  }
  entry.worker_turn.reset();
  changed_.notify_all();
  co_return report;
}

StagedJobs::Wait StagedJobs::wait_after(const migration::Report& report, Duration delay) const {
  Wait next{StagingState::deferred, report.reason, node_.platform().now() + delay};
  if (report.interruption == Interruption::unsupported) {
    next.note += "; the whole migration will take place at the switchover";
  } else if (report.interruption != Interruption::guest_paused && delay > Duration(0)) {
    next.state = StagingState::interrupted;
    next.note += "; the next attempt follows after " + to_string(delay);
  }
  return next;
}

// None: the hypervisor's daemon does not answer. Throws Error(not_found) if the guest is gone.
Task<std::optional<migration::GuestState>> StagedJobs::guest_state(JobPtr job) {
  migration::GuestInfo guest;
  try {
    guest = co_await node_.hypervisor().find(job->order.vm);
  } catch (const Error&) {
    co_return std::nullopt;
  }
  if (guest.uuid != job->order.uuid || (guest.state == migration::GuestState::absent && !job->order.offline))
    throw Error(Errc::not_found, "VM '" + job->order.vm.text + "' was shut down or removed while it was staged");
  co_return guest.state;
}

std::size_t StagedJobs::workers_before(std::uint64_t turn) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      entries_, [turn](const auto& entry) { return entry.second.worker_turn && *entry.second.worker_turn < turn; }));
}

// Why no staged attempt can begin now.
std::optional<StagedJobs::Wait> StagedJobs::obstacle(std::optional<migration::GuestState> guest) const {
  if (!guest) return Wait{StagingState::interrupted, "the hypervisor does not answer; staging starts when it does"};
  if (*guest != migration::GuestState::running)
    return Wait{StagingState::deferred,
                "a guest that is not running cannot be staged; staging starts when it runs, or it moves as it is at "
                "the switchover"};
  const migration::WorkerPool pool = node_.hypervisor().workers();
  const std::optional<unsigned> staged_max = pool.staged_max();
  if (!staged_max || workers_before(worker_turns_) < *staged_max) return std::nullopt;
  return Wait{StagingState::deferred,
              "libvirt's max_workers of " + std::to_string(pool.size) + (pool.is_assumed ? " (assumed)" : "") +
                  " allows " + std::to_string(*staged_max) +
                  " staged guests; the others are staged when there is room, or migrate at the switchover; run 'dwcp "
                  "cluster prepare' on '" +
                  node_.config().agent.node.text + "' to raise it"};
}

void StagedJobs::show(const Job& job, const Wait& what) {
  const TimePoint now = node_.platform().now();
  if (job.state == JobState::waiting) node_.jobs()->begin(job.id, now);
  migration::Progress progress{.vm = job.order.vm, .note = what.note};
  progress.staging = status_of(*job.policy.staging, what.state, now);
  progress.staging->is_active = false;
  node_.jobs()->progress(job.id, progress);
  node_.free_slot();
  entry_of(job).restaging.note_waiting();
}

// Returns when the job may make an attempt, or must end. The switchover order and a new destination cut `what` short.
Task<void> StagedJobs::wait(JobPtr job, Wait what) {
  platform::Platform& platform = node_.platform();
  const bool was_due = is_due(*job);
  // The order may have become due since `what` was decided.
  if (was_due) what.until = std::min(what.until, platform.now() + Restaging::delay_max_when_due);
  const std::string destination = job->order.to;
  while (!must_end(*job)) {
    const std::optional<migration::GuestState> guest = co_await guest_state(job);
    const TimePoint now = platform.now();
    if (is_due(*job) != was_due || job->order.to != destination) what.until = std::min(what.until, now);
    const std::optional<Wait> in_the_way = is_due(*job) ? std::nullopt : obstacle(guest);
    if (must_end(*job) || (!in_the_way && now >= what.until)) break;
    const bool is_paused = in_the_way && guest && *guest != migration::GuestState::running;
    show(*job, in_the_way && (is_paused || now >= what.until) ? *in_the_way : what);
    TimePoint next = now + staging_poll;
    for (const TimePoint time : {what.until, job->policy.staging->switchover_at.value_or(next)})
      if (time > now) next = std::min(next, time);
    co_await changed_.wait_until(next);
  }
  entry_of(*job).is_turned_away = false;
}

bool StagedJobs::is_turned_away(JobId id) const {
  const auto entry = entries_.find(id);
  return entry != entries_.end() && entry->second.is_turned_away;
}

Task<void> StagedJobs::redirect(JobPtr job, std::string to) {
  if (!is_turned_away(job->id)) co_return;
  Entry& entry = entry_of(*job);
  entry.is_turned_away = false;
  entry.restaging.note_redirection();
  node_.platform().record("staging.redirected", {{"vm", job->order.vm.text}, {"from", job->order.to}, {"to", to}});
  node_.jobs()->redirect(job->id, std::move(to));
  changed_.notify_all();
  co_await store_or_log();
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
  const auto found = entries_.find(job.id);
  if (found == entries_.end()) return;
  Entry& entry = found->second;
  if (progress.sent > Bytes(0) || progress.disk_copied > Bytes(0)) entry.restaging.note_transfer();
  if (!progress.staging) return;
  progress.staging->warning = warning_for(job);
  if (must_end(job)) node_.agent().cancel(job.order.vm);
  // A size that is only assumed is no reason to discard a copy.
  const migration::WorkerPool pool = node_.hypervisor().workers();
  const std::optional<unsigned> staged_max = pool.is_assumed ? std::nullopt : pool.staged_max();
  if (staged_max && entry.worker_turn && !is_due(job) && workers_before(*entry.worker_turn) >= *staged_max &&
      node_.agent().cancel(job.order.vm))
    entry.is_yielding = true;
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
