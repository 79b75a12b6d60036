#include "engine/replication/loop.hpp"

#include "engine/base/backoff.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/replication/attempt.hpp"
#include "engine/replication/messages.hpp"
#include "engine/replication/stopped_errors.hpp"

namespace dwcp::replication {
namespace {

constexpr Duration pass_gap = std::chrono::milliseconds(200);  // in which an operator's waiting job gets its turn
constexpr Duration backoff_min = std::chrono::seconds(1), settings_poll_interval = std::chrono::seconds(1);
constexpr Duration watch_interval_max = std::chrono::seconds(5);
constexpr Duration sync_stall_max = std::chrono::seconds(30);
constexpr std::size_t sync_requests_max = 256;

// The guest is off, and no round can fetch its last writes.
bool is_unreadable(const SourceStatus& status) {
  return status.state == SourceState::guest_off && !status.problem.empty();
}

bool is_failing(const SourceStatus& status) { return status.state == SourceState::failing || is_unreadable(status); }

}  // namespace

Loop::Loop(platform::Platform& platform, Replicating& hypervisor, Source& source, Sink& sink, Duration backoff_max)
    : platform_(platform),
      hypervisor_(hypervisor),
      source_(source),
      sink_(sink),
      backoff_max_(backoff_max),
      started_(platform.now()),
      wake_(platform, platform.control()),
      healthy_at_(started_) {}

void Loop::start(platform::Scope& scope) {
  scope.spawn(run(scope));
  scope.spawn(watch(scope));
}

Task<void> Loop::run(const platform::Scope& scope) {
  for (Backoff backoff(backoff_min, backoff_max_); !scope.cancelled();) {
    const Failure failure = co_await attempt(step());
    record_outcome(failure);
    is_failing(source_.status) ? backoff.grow() : backoff.reset();
    if (!scope.cancelled()) co_await wait_until_due(backoff.pause(), static_cast<bool>(failure.code));
  }
}

Task<void> Loop::step() {
  SourceStatus& status = source_.status;
  step_began_ = platform_.now();
  if (!in_round_) round_began_ = step_began_;
  guest_changed_ = false;
  source_.check_turn();
  const bool active = co_await sink_.is_guest_active();
  for (auto& [id, request] : requests_) {
    if (!active || !request.last || request.state != SyncRequest::State::running || request.asked > step_began_)
      continue;
    request.state = SyncRequest::State::failed;
    request.problem = guest_is_active;
  }
  if (!active && !in_round_ && !has_request({}, false)) {
    const bool is_done = co_await is_final();
    if (is_done) {
      final_at_ = unchanged_at_ = step_began_;
      status.state = SourceState::guest_off;
      source_.warning.clear();
      co_return;
    }
  }
  if (status.state == SourceState::guest_off && (active || !is_unreadable(status))) status.state = SourceState::syncing;
  const Progress progress = co_await sink_.advance();
  in_round_ = progress != Progress::committed;
  if (!in_round_)
    status.state = source_.last_snapshot.stopped ? SourceState::guest_off : SourceState::replicating;
  else if (progress == Progress::syncing || status.state == SourceState::syncing)
    status.state = SourceState::syncing;
  else
    status.state = SourceState::replicating;
}

// Whether the sink has the stopped guest as it is now. The sink is asked each time, because it can lose a point.
Task<bool> Loop::is_final() {
  const std::optional<Instant> known = source_.newest_point;
  co_await sink_.find_newest_point();
  if (known && (!source_.newest_point || source_.newest_point->mark != known->mark)) unchanged_at_.reset();
  if (!source_.newest_point || sink_.needs_round()) co_return false;
  checking_ = true;
  const bool unchanged = co_await hypervisor_.is_unchanged(source_.vm, source_.newest_point->mark);
  checking_ = false;
  co_return unchanged;
}

void Loop::record_outcome(const Failure& failure) {
  SourceStatus& status = source_.status;
  if (failure.code) {
    sink_.abandon_round();
    in_round_ = checking_ = false;
    const bool yields = failure.code == Errc::ownership_conflict || source_.must_yield();
    status.state = yields ? SourceState::paused : SourceState::failing;
    if (failure.code == unreadable_while_stopped) status.state = SourceState::guest_off;
  }
  const std::string& problem = failure.code ? failure.detail : source_.warning;
  if (failure.code && status.state != SourceState::paused && problem != status.problem)
    platform_.record("replication.failed", {{"vm", source_.vm.text}, {"reason", problem}});
  status.problem = problem;
  for (auto& [id, request] : requests_)
    if (is_unreadable(status) && request.state == SyncRequest::State::running && request.asked <= step_began_)
      request = {request.asked, request.last, SyncRequest::State::failed, problem};
  resolve_requests();
}

// Data is oldest just before a round commits, at the interval plus the round's duration. Each gets half of the RPO.
Task<void> Loop::wait_until_due(Duration backoff, bool failed) {
  const TimePoint ended = platform_.now();
  co_await platform::sleep_for(platform_, pass_gap);
  for (;;) {
    // After a failure, only a new request shortens the wait.
    const TimePoint since = failed ? step_began_ + Duration(1) : TimePoint{};
    if (has_request(since, false) || has_request(since, true)) co_return;
    if (!failed && (in_round_ || guest_changed_ || sink_.needs_round())) co_return;
    const TimePoint due = failed ? ended + backoff : round_began_ + source_.rpo / 2;
    if (platform_.now() >= due) co_return;
    co_await wake_.wait_until(std::min(due, platform_.now() + settings_poll_interval));
  }
}

// Beside the rounds, which may be far apart or wait for the sink.
Task<void> Loop::watch(const platform::Scope& scope) {
  while (!scope.cancelled()) {
    co_await platform::sleep_for(platform_, std::min(source_.rpo / 2, watch_interval_max));
    const std::optional<Instant>& newest = source_.newest_point;
    const bool was_stopped = newest && (newest->stopped || unchanged_at_ >= newest->time);
    if (!was_stopped && source_.rpo / 2 <= watch_interval_max) continue;
    const Failure failure = co_await attempt(look_at_guest());
    if (failure.code && source_.status.state == SourceState::guest_off) guest_changed_ = true;  // the step reports it
  }
}

Task<void> Loop::look_at_guest() {
  const TimePoint asked = platform_.now();
  const std::optional<Instant> newest = source_.newest_point;
  const bool active = co_await sink_.is_guest_active();
  bool unchanged = false;
  if (!active && newest) unchanged = co_await hypervisor_.is_unchanged(source_.vm, newest->mark);
  if (unchanged)
    unchanged_at_ = std::max(unchanged_at_.value_or(asked), asked);
  else if (!active || source_.status.state == SourceState::guest_off)
    guest_changed_ = true;
}

// A first copy has no deadline, unless it keeps failing. An old point of a stopped guest is late only once it has
// changed.
bool Loop::misses_rpo() const {
  const SourceStatus& status = source_.status;
  if (checking_ && !unchanged_at_) return status.rpo_missed;
  const std::optional<Instant>& newest = source_.newest_point;
  if (!newest && !status.rpo_missed && !is_failing(status)) return false;
  if (!newest) return platform_.now() - started_ > source_.rpo;
  return platform_.now() - std::max(newest->time, unchanged_at_.value_or(newest->time)) > source_.rpo;
}

void Loop::tick() {
  const bool missed = misses_rpo();
  if (!std::exchange(source_.status.rpo_missed, missed) && missed) {
    ++source_.status.rpo_misses;
    platform_.record("replication.rpo_missed", {{"vm", source_.vm.text}});
  }
  resolve_requests();
}

SourceStatus Loop::status() const {
  SourceStatus status = source_.status;
  if (source_.newest_point) status.lag = platform_.now() - source_.newest_point->time;
  status.rpo_missed = misses_rpo();
  status.verifying = source_.verification.has_value();
  if (std::string outage = sink_.outage(); !outage.empty()) {
    status.state = SourceState::failing;
    status.problem = std::move(outage);
  }
  return status;
}

std::uint64_t Loop::request_sync(bool last) {
  if (requests_.size() >= sync_requests_max) {
    const auto oldest = std::ranges::min_element(requests_, {}, [](const auto& entry) {
      return std::pair(entry.second.state == SyncRequest::State::running, entry.second.asked);
    });
    if (oldest->second.state == SyncRequest::State::running)
      throw Error(Errc::out_of_budget, std::to_string(sync_requests_max) + " requests wait for a recovery point of '" +
                                           source_.vm.text + "'; retry when it has one");
    requests_.erase(oldest);
  }
  const std::uint64_t id = random_id(platform_);
  requests_[id] = {platform_.now(), last};
  wake_.notify_all();
  return id;
}

const SyncRequest* Loop::find_sync(std::uint64_t id) const {
  const auto found = requests_.find(id);
  return found == requests_.end() ? nullptr : &found->second;
}

bool Loop::has_request(TimePoint since, bool last) const {
  return std::ranges::any_of(requests_, [&](const auto& entry) {
    const SyncRequest& request = entry.second;
    return request.state == SyncRequest::State::running && request.last == last && request.asked >= since;
  });
}

void Loop::resolve_requests() {
  const SourceStatus now = status();
  // A first copy shows as syncing during each attempt, and keeps the problem of the last.
  const bool is_retrying = now.state == SourceState::syncing && !now.problem.empty() && now.problem != source_.warning;
  if (!is_failing(now) && !is_retrying) healthy_at_ = platform_.now();
  const std::optional<Instant>& newest = source_.newest_point;
  // The time of a point that the sink has reported proves nothing: it comes from another clock.
  const bool is_own = newest && newest->mark == source_.last_snapshot.mark;
  const Instant& snapshot = source_.last_snapshot;
  for (auto& [id, request] : requests_) {
    if (request.state != SyncRequest::State::running) continue;
    const bool is_covered = is_own && snapshot.time >= request.asked && (snapshot.stopped || !request.last);
    request.problem = now.problem;
    if (is_covered || (request.last && final_at_ && *final_at_ >= request.asked))
      request = {request.asked, request.last, SyncRequest::State::succeeded};
    else if (is_failing(now) && platform_.now() - std::max(healthy_at_, request.asked) > sync_stall_max)
      request.state = SyncRequest::State::failed;
  }
}

}  // namespace dwcp::replication
