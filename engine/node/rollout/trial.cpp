#include "engine/node/rollout/trial.hpp"

#include <algorithm>

#include "engine/node/plans/plan_options.hpp"
#include "engine/node/rollout/gate.hpp"

namespace dwcp::node {
namespace {

using Trial = RolloutHost::Trial;

constexpr std::ptrdiff_t timed_hosts_per_stage = 3;
constexpr unsigned trial_attempts = 3;
constexpr Duration trial_retry_delay = std::chrono::seconds(1);
// The code of a migration that ran and failed, unlike one that could not be started or followed.
constexpr Errc migration_failed = Errc::hypervisor_failed;

bool is_to_be_timed(const Rollout& rollout) {
  if (rollout.stage > 0 && rollout.stage + 1U == rollout.stages()) return false;  // no host is left to protect
  const auto timed = std::ranges::count_if(rollout.hosts, [&](const RolloutHost& host) {
    return host.stage == rollout.stage && host.trial >= Trial::as_fast;
  });
  return timed + std::ranges::count_if(rollout.batch, [](const BatchHost& one) { return one.guest != 0; }) <
         timed_hosts_per_stage;
}

class HostTrial {
 public:
  HostTrial(StepContext& context, std::size_t member)
      : context_(context),
        index_(member),
        member_(context.rollout.batch[member]),
        host_(context.rollout.name_of(member_)) {}

  Task<void> before_hook() {
    timed_ = true;
    co_await while_open(&HostTrial::try_candidates);
    if (result_ != Trial::passed) co_return;
    RolloutEdit store = [this](Rollout& rollout) {
      BatchHost& stored = rollout.batch[index_];
      stored.guest = name_fingerprint(guest_.uuid);
      stored.peer = name_fingerprint(guest_.host);
      stored.baseline = took_;
    };
    co_await context_.commit(std::move(store));
  }

  Task<void> after_hook() {
    if (!member_.keep_closed) co_await while_open(&HostTrial::test_release);
    RolloutEdit store = [this](Rollout& rollout) {
      if (!defect_.empty()) return rollout.reject(defect_);
      RolloutHost& stored = rollout.hosts[member_.host];
      stored.trial = result_;
      if (timed_)
        stored.slowdown_percent = static_cast<std::uint8_t>(std::min(slowdown_percent(took_, member_.baseline), 255U));
    };
    co_await context_.commit(std::move(store));
  }

 private:
  Task<void> while_open(Task<void> (HostTrial::*work)()) {
    const bool is_open = co_await context_.set_open(host_, true);
    std::exception_ptr failure;
    try {
      if (is_open) co_await (this->*work)();
    } catch (const Error&) {
      failure = std::current_exception();
    }
    // Also after a pause, which has ended the term.
    if (stored_rollout(context_.cluster.node()).in_batch(host_))
      co_await context_.cluster.hold(host_, true, context_.hold());
    if (failure || !defect_.empty()) {
      // An operator has closed the host meanwhile, so the failure says nothing about the release.
      const RolloutView view = co_await view_for_rollout(context_.cluster);
      const auto is_foreign = [](const Hold& hold) { return hold.owner != Hold::by_rollout; };
      if (view.figures(host_) && std::ranges::any_of(view.figures(host_)->holds, is_foreign)) {
        defect_.clear();
        result_ = Trial::no_guest;
        co_return;
      }
    }
    if (failure) std::rethrow_exception(failure);
  }

  Order order_to(const std::string& host) const {
    Order order = without_staging(order_for({}, {.migration = context_.rollout.spec.migration}));
    order.vm = VmId(guest_.uuid);
    order.to = host;
    order.asked_by = context_.rollout.asked_by;
    // A failed post-copy would lose the guest. The encoder's caches would make a repeated migration faster.
    const bool carry =
        order.movement == migration::Movement::carried || (timed_ && order.encoding == migration::Encoding::by_path);
    order.movement = carry ? migration::Movement::carried : migration::Movement::pre_copy;
    order.allow_post_copy = false;
    order.timeout = context_.rollout.spec.timeout;
    order.on_timeout = migration::OnTimeout::cancel;
    return order;
  }

  Task<ClusterMigration> follow(ClusterMigration move) {
    while (move.state != JobState::ended) {
      co_await context_.sleep();
      if (move.from != context_.cluster.name()) context_.cluster.has_moved(move.from);
      const RolloutView view = co_await view_for_rollout(context_.cluster);
      const auto found = std::ranges::find(*view.cluster.migrations, move.id, &ClusterMigration::id);
      if (found == view.cluster.migrations->end() || !view.figures(move.from))
        throw Error(Errc::unreachable, "host " + move.from + " no longer reports the trial migration " + move.id);
      move = *found;
    }
    if (move.to != context_.cluster.name()) context_.cluster.has_moved(move.to);
    co_return move;
  }

  // Returns the duration by the source's clock; 0 if the guest is already there.
  Task<Duration> move_to(std::string host) {
    const RolloutView view = co_await view_for_rollout(context_.cluster);
    const std::string from = find_guest(view.cluster, guest_.uuid).host;
    if (from == host) co_return Duration(0);
    const std::string what = "the trial migration of " + guest_.name + " from " + from + " to " + host;
    if (!may_visit(view, guest_.uuid, host)) throw Error(ErrorKind::precondition, what + " is not possible now");
    Order order = order_to(host);
    ClusterMigration move = co_await context_.cluster.migrate_from(from, std::move(order));
    move = co_await follow(move);
    const auto began = calendar_time(move.began_at), ended = calendar_time(move.ended_at);
    if (move.outcome != "completed" || !began || !ended)
      throw Error(migration_failed, what + " failed: " + move.reason);
    co_return std::max<Duration>(*ended - *began, Duration(0));
  }

  Task<RoundTrip> visit(std::string host) {
    co_await move_to(guest_.host);  // after an interrupted trip
    RoundTrip took;
    took.in = co_await move_to(std::move(host));
    if (timed_ || !context_.rollout.spec.trial_guest.empty()) took.out = co_await move_to(guest_.host);
    co_return took;
  }

  // A host may refuse one guest for reasons of that guest, such as a missing network.
  Task<void> try_candidates() {
    const RolloutView view = co_await view_for_rollout(context_.cluster);
    if (!view.figures(host_)) throw Error(Errc::unreachable, "host " + host_ + " does not answer");
    const std::vector<ClusterGuest> candidates = trial_guests(view, context_.rollout, host_);
    if (candidates.empty() && !context_.rollout.spec.trial_guest.empty())
      throw Error(ErrorKind::no_destination,
                  "the trial guest cannot migrate to " + host_ +
                      "; it must run on another host, and rules and capacity must allow the move");
    for (const ClusterGuest& guest : candidates) {
      guest_ = guest;
      try {
        took_ = co_await visit(host_);
        result_ = Trial::passed;
        co_return;
      } catch (const Error& error) {
        if (error.code() != migration_failed || &guest == &candidates.back()) throw;
      }
    }
  }

  bool find_baseline_guest(const RolloutView& view) {
    const auto guest = std::ranges::find_if(*view.cluster.guests, [this](const ClusterGuest& one) {
      return one.state == Running::running && name_fingerprint(one.uuid) == member_.guest;
    });
    const auto peer = std::ranges::find_if(
        *view.cluster.hosts, [this](const ClusterHost& one) { return name_fingerprint(one.name) == member_.peer; });
    if (guest == view.cluster.guests->end() || peer == view.cluster.hosts->end()) return false;
    guest_ = *guest;
    guest_.host = peer->name;
    return guest->host == peer->name || guest->host == host_;
  }

  bool is_slower_than(const RoundTrip& reference) const {
    return slowdown_percent(took_, reference) > context_.rollout.spec.max_slowdown_percent;
  }

  // Noise only adds time, so the fastest attempt counts. Returns the failure, if there is one.
  Task<std::string> repeat_baseline_trip() {
    try {
      const RoundTrip took = co_await visit(host_);
      took_ = result_ == Trial::no_guest ? took : RoundTrip{std::min(took.in, took_.in), std::min(took.out, took_.out)};
      result_ = is_slower_than(member_.baseline) ? Trial::inconclusive : Trial::as_fast;
      co_return "";
    } catch (const Error& error) {
      if (error.code() != migration_failed) throw;
      co_return error.detail();
    }
  }

  Task<void> test_release() {
    const RolloutView view = co_await view_for_rollout(context_.cluster);
    timed_ = member_.guest != 0 && find_baseline_guest(view);
    if (!timed_) co_return co_await try_candidates();
    const std::string control = control_host(view, context_.rollout, guest_, host_);
    std::optional<RoundTrip> reference;
    std::string failure;
    for (unsigned attempt = 1; attempt <= trial_attempts && result_ != Trial::as_fast; ++attempt) {
      if (attempt > 1) co_await context_.sleep(trial_retry_delay);
      // The control runs between two attempts, so that a disturbance that ends is not blamed on the release.
      if (attempt == trial_attempts && !control.empty() && control != guest_.host) reference = co_await visit(control);
      failure = co_await repeat_baseline_trip();
    }
    if (result_ == Trial::inconclusive && reference && is_slower_than(*reference)) result_ = Trial::slower;
    if (result_ != Trial::no_guest) co_return;
    if (!reference) throw Error(migration_failed, failure);
    defect_ = "migrations worked before the hook and still work with " + control + ", but " + failure;
  }

  StepContext& context_;
  std::size_t index_;
  BatchHost member_;
  std::string host_;
  ClusterGuest guest_;  // `host` is where its trips start
  bool timed_ = false;
  Trial result_ = Trial::no_guest;  // until a trip has succeeded
  RoundTrip took_;
  std::string defect_;
};

}  // namespace

Task<void> measure_baseline(StepContext& context, std::size_t member) {
  const BatchHost& host = context.rollout.batch[member];
  if (host.guest != 0 || host.keep_closed || host.run != 0 || !is_to_be_timed(context.rollout)) co_return;
  HostTrial trial(context, member);
  co_await trial.before_hook();
}

Task<void> run_trial(StepContext& context, std::size_t member) {
  HostTrial trial(context, member);
  co_await trial.after_hook();
}

}  // namespace dwcp::node
