#include "engine/migration/source/outgoing_switchover.hpp"

#include "engine/migration/handover/pause_rules.hpp"
#include "engine/migration/handover/standstill.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

// Not in rounds, which take no time while nothing is dirty.
constexpr Duration preferred_pre_copy_time = std::chrono::seconds(5);

}  // namespace

// Post-copy is only for a guest that has not made it by then.
bool Switchover::post_copy_on_timeout() const {
  const Policy& policy = attempt_.request.policy;
  return policy.post_copy_on_demand || (policy.on_timeout == OnTimeout::post_copy && policy.timeout > Duration(0));
}

// What the user said of a migration that takes too long; and of post-copy without a time: after one round.
Task<void> Switchover::keep_time(const Decision& decision) {
  const Policy& policy = attempt_.request.policy;
  const bool post_copy = attempt_.request.movement == Movement::post_copy;
  const bool late = policy.timeout > Duration(0) && attempt_.agent->platform.now() - attempt_.started > policy.timeout;
  if (late && !timed_out_) give_up_waiting(decision);
  const bool overdue = timed_out_ && policy.on_timeout == OnTimeout::post_copy;
  const bool demanded = post_copy_demanded_ && attempt_.report.rounds > 0 && !decision.disks_first;
  const TimePoint now = attempt_.agent->platform.now();
  if (attempt_.report.rounds <= 1) in_first_round_ = now;
  const bool rounds_are_done =
      attempt_.report.rounds > 1 &&
      (!prefers_pre_copy_ || now - std::max(in_first_round_, data_.began()) >= preferred_pre_copy_time);
  const bool switch_now = demanded || (post_copy_on_timeout() ? overdue : rounds_are_done && !decision.disks_first);
  if (attempt_.watched->held) co_return;  // it writes nothing, so pre-copy ends
  if (attempt_.may_miss_writes()) co_return;
  if (!post_copy || !switch_now || attempt_.cancelled || !vote_.may_stop_guest() || std::exchange(switched_, true))
    co_return;
  attempt_.watched->pages_follow = true;
  attempt_.session->hold_on(in_between_patience);
  co_await attempt_.guest->switch_to_post_copy();
  notice_stop();  // the destination may be prepared already, and waits
}

void Switchover::give_up_waiting(const Decision& decision) {
  const Policy& policy = attempt_.request.policy;
  std::string said = "the migration has taken longer than " + to_string(policy.timeout);
  if (policy.on_timeout == OnTimeout::cancel) throw Error(Errc::timed_out, said);
  if (policy.on_timeout == OnTimeout::stop_guest) {
    const Duration forecast = downtime_if_stopped(decision);
    if (forecast == Duration(0)) return;  // nobody can say yet what that would cost
    accept_downtime(forecast);
    said += "; pausing the guest as configured, for about " + to_string(forecast);
  } else {
    said += "; switching to post-copy as configured";
  }
  timed_out_ = true;
  attempt_.tell(std::move(said));
}

// 0: unknown. Disks go before memory, and of memory nothing is measured until then.
Duration Switchover::downtime_if_stopped(const Decision& decision) const {
  const OutgoingStatus guest = attempt_.guest->status();
  const bool memory_is_measured = guest.rounds > 0 && decision.downtime_predicted > Duration(0);
  if (memory_is_measured || guest.disk_copied >= guest.disk_total) return decision.downtime_predicted;
  if (guest.disk_copied == Bytes(0)) return Duration(0);
  const Bytes rest = guest.disk_total - guest.disk_copied + attempt_.memory;
  return from_seconds(to_seconds(attempt_.agent->platform.now() - data_.began()) * static_cast<double>(rest.value) /
                      static_cast<double>(guest.disk_copied.value));
}

// Whoever has a guest stopped that cannot make it otherwise accepts what that takes: the limit is that of a forecast
// that proves wrong.
void Switchover::accept_downtime(Duration forecast) {
  attempt_.report.forced_stop = true;
  attempt_.report.downtime_predicted = forecast;
  attempt_.watched->may_stand = std::max(attempt_.request.policy.switchover_timeout, 2 * forecast);
}

void Switchover::note_excess(const Decision& decision) {
  const Policy& policy = attempt_.request.policy;
  excess_ = decision.downtime_excess;
  attempt_.report.downtime_note.clear();
  if (excess_ == Duration(0)) return;
  attempt_.report.downtime_note =
      std::string(has_binding_downtime(policy) ? "the downtime limit of " : "the default downtime limit of ") +
      to_string(policy.downtime_max) + " was extended to " + to_string(policy.downtime_max + excess_) +
      ", because the path and the hypervisors alone take " + to_string(decision.downtime_fixed);
}

Task<void> Switchover::act(const Decision& decision) {
  if (!decision.reason.empty()) attempt_.tell(decision.reason);
  if (decision.kind == Decision::Kind::cancel) throw Error(Errc::not_converging, decision.reason);
  if (decision.kind == Decision::Kind::raise_downtime) set_downtime(decision.downtime_max);
  if (decision.kind == Decision::Kind::post_copy) post_copy_demanded_ = true;
  fixed_ = decision.downtime_fixed;
  if (decision.kind == Decision::Kind::stop_guest) accept_downtime(decision.downtime_predicted);
  const bool held = held_limit_ > Bytes(0) && decision.switchover_limit == Bytes(0);
  if (!attempt_.report.forced_stop && !held) attempt_.report.downtime_predicted = decision.downtime_at_limit;
  if (!attempt_.report.forced_stop && !held) note_excess(decision);
  if (decision.kind == Decision::Kind::throttle) co_await attempt_.guest->throttle(decision.throttle_percent);
  // What is in force counts: QEMU throttles by its own rule, whether or not it is asked to.
  attempt_.report.throttle_percent_max =
      std::max(attempt_.report.throttle_percent_max, attempt_.guest->status().throttle_percent);
  // Post-copy does not wait until little is left: it begins, and only then stops the guest.
  const bool waits_for_post_copy = attempt_.request.movement == Movement::post_copy && !post_copy_on_timeout() &&
                                   !attempt_.watched->held && (!prefers_pre_copy_ || switched_);
  if (waits_for_post_copy && !attempt_.report.forced_stop) co_return co_await attempt_.guest->throw_if_failed();
  Bytes limit = attempt_.report.forced_stop ? Bytes(~std::uint64_t{0}) : decision.switchover_limit;
  // A guest that had to wait may have nothing left to send, by which the path could be judged.
  if (limit == Bytes(0)) limit = held_limit_;
  const bool is_silent = attempt_.session->state() != amst::State::connected;
  held_limit_ = limit > Bytes(0) && (attempt_.staged || is_silent || !vote_.may_stop_guest()) ? limit : Bytes(0);
  if (held_limit_ > Bytes(0) || attempt_.may_miss_writes()) limit = Bytes(0);
  if (data_.sender()) {
    data_.sender()->let_hot_pages_wait(decision.room_for_hot);
    const Bytes within = data_.sender()->dirty_within(attempt_.report.forced_stop ? Bytes(0) : limit);
    if (!attempt_.report.forced_stop) limit = within;
  }
  co_await attempt_.guest->allow_switchover(limit);
}

// A guest may write much for a while. Until memory travels nothing is given up for that: a timeout does, if any.
void Switchover::watch_disks(const Decision& decision, const Measurement& now, bool connected) {
  const Bytes behind = data_.disks_behind();
  const bool held_up = connected && (decision.disks_first || behind > now.remaining);
  const Duration stuck = disk_lag_.look(behind + now.remaining, held_up, now.time, now.rounds > 0);
  if (stuck < DiskLag::told_after || attempt_.report.forced_stop) return;
  const std::string said =
      "the copy of the guest's disks does not catch up, and is " + to_string(behind) + " behind" +
      (attempt_.request.disks.sync_writes ? "" : "; with --sync-writes its writes wait for the copy");
  if (!std::exchange(told_of_disks_, true)) attempt_.tell(said);
  const WhenNotConverging policy = attempt_.request.policy.when_not_converging;
  if (const Duration limit = escalated(attempt_.request.policy, decision.downtime_predicted);
      now.rounds > 0 && limit > attempt_.request.policy.downtime_max) {
    attempt_.tell(said + "; raising the downtime limit to " + to_string(limit));
    return set_downtime(limit);
  }
  if (stuck < DiskLag::given_up_after || now.rounds == 0 || policy == WhenNotConverging::go_on) return;
  if (policy == WhenNotConverging::cancel) throw Error(Errc::not_converging, said);
  accept_downtime(decision.downtime_predicted);
  attempt_.tell(said + "; pausing the guest as configured, for about " + to_string(decision.downtime_predicted));
}

// Also at the stream's end, since a switchover may take less time than passes between two looks.
void Switchover::notice_stop() {
  const OutgoingStatus guest = attempt_.guest->status();
  attempt_.watched->held = attempt_.watched->held || guest.held;
  if (attempt_.stopped || !guest.guest_stopped) return;
  // A hypervisor that has not been told when says so by no time at all.
  attempt_.stopped = guest.stopped_at == TimePoint{} ? attempt_.agent->platform.now() : guest.stopped_at;
  attempt_.agent->enter_phase(attempt_.entry, "switchover", {}, attempt_.stopped);
  attempt_.agent->platform.record("migration.guest_stopped",
                                  {{"vm", attempt_.request.vm.text}, {"round", guest.rounds}});
  // The default timeout must not undercut a long downtime limit.
  if (attempt_.request.policy.overrun_factor > 0)
    attempt_.watched->may_stand = std::max(attempt_.watched->may_stand, 2 * attempt_.request.policy.downtime_max);
  attempt_.session->hurry(attempt_.watched->may_stand);
  const Policy& policy = attempt_.request.policy;
  const Duration allowed = has_binding_downtime(policy) ? Duration(0) : policy.downtime_max + excess_;
  // A hypervisor may pause a small guest before anything has been acknowledged, and so before the first prediction.
  const Duration unpredicted = attempt_.fixed_cost() + attempt_.session->path().rtt_min * 3 / 2;
  pause_limit_ = pause_limit(policy, std::max({fixed_, unpredicted, allowed}));
  const Duration stopping = attempt_.agent->platform.now() - *attempt_.stopped;
  if (stopping > policy.downtime_max) slow_stop_ = stopping;
  attempt_.changed.notify_all();
}

// A hypervisor that moves the guest by itself may say later than the destination that it is paused; while it runs,
// nobody else has all of it, whatever is said. From the moment at which its pages follow it there is no way back:
// however long the destination takes, the guest can run there only.
Task<void> Switchover::wait_until_prepared() {
  while (!attempt_.prepared || !attempt_.stopped) {
    attempt_.heed_user();
    if (attempt_.watched->rescued) throw Error(*attempt_.watched->rescued);
    if (!attempt_.stopped || attempt_.watched->pages_follow) {
      co_await attempt_.changed.wait();
      continue;
    }
    const bool bounded = pause_limit_ < attempt_.watched->may_stand - uncounted_pause() &&
                         !attempt_.report.forced_stop && !attempt_.watched->held;
    const Duration limit = attempt_.watched->held ? standstill_max
                           : bounded              ? pause_limit_ + uncounted_pause()
                                                  : attempt_.watched->may_stand;
    if (attempt_.agent->platform.now() < *attempt_.stopped + limit)
      co_await attempt_.changed.wait_until(*attempt_.stopped + limit);
    else if (bounded)
      abandon();
    else
      throw Error(Errc::timed_out,
                  "the guest has been paused for " + to_string(limit) + " and the destination is not prepared");
  }
}

// The part of the pause that does not count towards its bound. The default limit yields where starting again would not
// help: while the hypervisor waits for the guest's disk I/O, and while the path delivers a retry's few pages.
Duration Switchover::uncounted_pause() const {
  if (has_binding_downtime(attempt_.request.policy)) return Duration(0);
  return attempt_.caution == 1 ? slow_stop_ : std::max(slow_stop_, last_delivery_ - *attempt_.stopped);
}

Policy Switchover::policy_in_force() const {
  Policy policy = attempt_.request.policy;
  // A guest that needs throttling starts again as an ordinary migration.
  if (attempt_.cannot_throttle() && std::exchange(policy.throttle_max, 0U) > 0) {
    policy.when_not_converging = WhenNotConverging::cancel;
    policy.downtime_cap = Duration(0);
  }
  if (!attempt_.staged) return policy;
  policy.when_not_converging = WhenNotConverging::go_on;
  policy.downtime_is_set = true;  // time spent staged is no reason to extend the limit
  policy.downtime_cap = Duration(0);
  return policy;
}

void Switchover::begin() {
  convergence_.emplace(policy_in_force(), attempt_.fixed_cost(),
                       attempt_.movement == Movement::pre_copy ? attempt_.encoding.hot_pages : Bytes(0));
  convergence_->set_caution(attempt_.caution);
}

bool Switchover::disks_go_first(const Decision& decision, const Measurement& now) {
  return disk_lag_.moves(attempt_.guest->status().disk_copied, now.time) && decision.disks_first && !attempt_.stopped &&
         !attempt_.report.forced_stop;
}

void Switchover::set_downtime(Duration limit) {
  attempt_.request.policy.downtime_max = limit;
  attempt_.request.policy.downtime_is_set = true;
  if (convergence_) convergence_->set_downtime(limit);
}

Decision Switchover::judge(const Measurement& now) {
  // For a hypervisor that pauses the guest by itself.
  const Duration budget = attempt_.request.policy.downtime_max + excess_ - fixed_;
  const bool is_extended = excess_ > Duration(0) && !has_binding_downtime(attempt_.request.policy);
  attempt_.guest->set_downtime(
      std::max(attempt_.time_for_pages(), is_extended ? budget / attempt_.caution : Duration(0)));
  const amst::Stats session = attempt_.session->stats();
  if (session.window > Bytes(0) || attempt_.session->state() != amst::State::connected) last_transfer_ = now.time;
  if (session.window > Bytes(0) && attempt_.session->state() == amst::State::connected) last_delivery_ = now.time;
  return convergence_->decide(now);
}

void Switchover::abandon() {
  overran_ = true;
  const Duration limit = attempt_.request.policy.downtime_max;
  const Duration paused = pause_limit_ + uncounted_pause();
  const Duration idle = attempt_.agent->platform.now() - std::max(last_transfer_, *attempt_.stopped);
  const std::string cause = idle > pause_limit_ / 2
                                ? "saving and loading the guest's devices alone took more than " + to_string(idle)
                                : "data was still in flight";
  attempt_.agent->platform.record("migration.switchover_abandoned",
                                  {{"vm", attempt_.request.vm.text}, {"paused_ns", paused}});
  throw Error(Errc::timed_out, "the switchover was abandoned after " + to_string(paused) +
                                   ", with a downtime limit of " + to_string(limit) + ": " + cause + "; try " +
                                   downtime_option(2 * paused) + ", or --escalate");
}

}  // namespace dwcp::migration
