#include "engine/migration/source/convergence/convergence.hpp"

#include <algorithm>
#include <utility>

#include "engine/migration/handover/pause_rules.hpp"

namespace dwcp::migration {
namespace {

// A stall has lasted this long, and two rounds, before the next remedy applies.
constexpr Duration remedy_after = std::chrono::seconds(1), give_up_after = std::chrono::seconds(5);
constexpr unsigned stall_rounds = 2;
// Progress is a backlog below this share of the best one. A guest that converges slowly is throttled, but not given up.
constexpr double progress_to_go_on = 0.9, progress_unthrottled = 0.7;
constexpr unsigned throttle_first = 20, throttle_step = 10;  // as QEMU's auto-converge
constexpr Duration throttle_comes_within = std::chrono::seconds(5);

// Well below the two seconds after which QEMU throttles any guest that is still copied in short rounds.
constexpr Duration time_to_steady = std::chrono::milliseconds(500);
constexpr double default_budget_share = 2.0 / 3;  // of the default limit, for a steady guest instead of throttling
// Shares of the budget that a switchover aims at, where the prediction needs a reserve.
constexpr double aim_while_shrinking = 0.5, aim_when_steady = 0.8;
// Memory that was never sent takes no longer before the pause, and shared CPUs can encode it far below the link's rate.
constexpr double aim_in_first_round = 0.125;
// Shares of the budget for hot pages: while rounds exceed it, and afterwards.
constexpr double share_for_hot_far = 0.7, share_for_hot_near = 0.3;
static_assert(share_for_hot_near < aim_while_shrinking, "hot pages would fill the budget, and rounds would never end");

// A page that is sent again before its last version is acknowledged has no delta base, so a round gets two round trips.
constexpr Duration round_interval_least = std::chrono::milliseconds(10);
constexpr Duration round_interval_most = std::chrono::milliseconds(100);

constexpr double queue_at_switchover = 0.04;  // seconds, as the sender's pipeline is then sized
constexpr double queue_worth_waiting = 0.02;  // seconds
constexpr double bulk_end = 1;                // seconds of the first round
constexpr Duration disks_lag_anyway = std::chrono::milliseconds(100);  // so often QEMU's mirror looks for writes
constexpr Bytes whatever_is_left{~std::uint64_t{0}};

Duration seconds(double s) { return from_seconds(std::min(s, 1e9)); }

bool has_draining_queue(const DowntimeEstimate& estimate) {
  return estimate.queue > queue_worth_waiting && estimate.queue_is_draining;
}

// The downtime if the guest is paused as soon as `limit` allows it.
Duration downtime_at(Bytes limit, const DowntimeEstimate& estimate, const Measurement& now, double budget) {
  const bool fits = estimate.queue + estimate.disks + estimate.pages <= budget;
  const double queue = fits ? estimate.queue : std::max(estimate.queue, queue_at_switchover);
  const double pages = static_cast<double>(std::min(now.remaining, limit).value) / estimate.dirty_bytes_in(1);
  return seconds(estimate.fixed + queue + std::min(estimate.disks, budget / 2) + pages);
}

Duration eta_of(const DowntimeEstimate& estimate, const Measurement& now) {
  const double gain = estimate.rate / estimate.wire_per_unsent - static_cast<double>(now.dirty_rate.value) / 8;
  return gain > 0 ? seconds(static_cast<double>(now.remaining.value) / gain) : Duration(0);
}

}  // namespace

Convergence::Convergence(Policy policy, Duration fixed_cost, Bytes hot_most)
    : policy_(policy), model_(fixed_cost), hot_most_(hot_most) {}

void Convergence::set_downtime(Duration limit) {
  policy_.downtime_max = limit;
  policy_.downtime_is_set = true;
  stall_ = {.backlog = stall_.backlog};
  rounds_counted_ = 0;
  told_of_fixed_cost_ = false;
}

void Convergence::set_policy(const Policy& policy) {
  set_downtime(policy.downtime_max);
  policy_ = policy;
  stall_ = {};
  time_near_budget_ = Duration(0);
}

// The seconds of downtime that the backlog may take.
double Convergence::budget_of(const DowntimeEstimate& estimate, const Measurement& now, bool is_steady) const {
  const double limit = to_seconds(policy_.downtime_max);
  const double within_limit = std::max(limit - estimate.fixed, to_seconds(time_for_pages_least));
  const bool is_binding = has_binding_downtime(policy_);
  if (is_binding && estimate.fixed < limit) return within_limit;
  // Hosts whose hypervisors are slow are slow in all else, so their backlog never gets as small.
  const double usual = std::max(within_limit, to_seconds(model_.host_cost()) / 3);
  if (is_binding || !is_steady) return usual;
  double extended = can_throttle(now) ? default_budget_share * limit : limit;
  if (policy_.downtime_cap > Duration(0))
    extended = std::min(extended, to_seconds(policy_.downtime_cap) - estimate.fixed);
  return std::max(usual, extended);
}

// Steady: the pages have mostly been within the largest budget for a while, so more rounds will gain little. The end of
// a long round is within it too, but for no longer than the limit. While a queue drains, the next round has not had its
// turn, so that time does not count.
bool Convergence::has_become_steady(const DowntimeEstimate& estimate, const Measurement& now, Duration elapsed) {
  const Duration needed = std::max(time_to_steady, policy_.downtime_max * 3 / 2);
  const bool is_near = now.rounds > 1 && estimate.pages + estimate.disks <= budget_of(estimate, now, true);
  if (is_near && has_draining_queue(estimate)) elapsed = Duration(0);
  time_near_budget_ = std::clamp(time_near_budget_ + (is_near ? elapsed : -elapsed), Duration(0), 2 * needed);
  return time_near_budget_ >= needed;
}

Bytes Convergence::room_for_hot(const DowntimeEstimate& estimate, const Measurement& now, double budget,
                                bool round_began) {
  const double fit = estimate.dirty_bytes_in(budget) / caution_;
  // Also when the queue is empty: a guest that has fallen quiet begins no further round.
  if (now.rounds > 1 && (round_began || now.wire_bytes_made == now.wire_bytes_acked)) {
    // For a guest that writes little, holding back pages that an extended limit admits only moves them into the pause.
    const double most = estimate.writes_little ? budget_of(estimate, now, true) : budget;
    if (static_cast<double>(now.remaining.value) > estimate.dirty_bytes_in(most) / caution_)
      share_for_hot_ = share_for_hot_far;
    else if (share_for_hot_ > 0)
      share_for_hot_ = estimate.writes_little ? 0 : share_for_hot_near;
  }
  return std::min(hot_most_, Bytes(static_cast<std::uint64_t>(share_for_hot_ * fit)));
}

// Waiting for a queue that drains costs the guest nothing. A guest that writes little also waits for the bulk: all that
// was unsent when the rest first fitted. A loss in it is then repaired while the guest runs.
bool Convergence::waits_for_queue(const DowntimeEstimate& estimate, const Measurement& now, double budget) {
  const auto made = static_cast<double>(now.wire_bytes_made.value);
  if (!bulk_ends_ || estimate.pages > budget / caution_) bulk_ends_ = made + estimate.pages * estimate.rate;
  if (has_draining_queue(estimate)) return true;
  const double bulk_in_flight = std::min(*bulk_ends_, made) - static_cast<double>(now.wire_bytes_acked.value);
  // The last chunks may be on a stalled stream. A guest that writes nothing loses nothing by waiting for them.
  const double rate = estimate.path_is_stalled && now.dirty_rate == BitRate(0) ? estimate.rate_lately : estimate.rate;
  return estimate.writes_little && bulk_in_flight > queue_worth_waiting * rate;
}

Decision Convergence::decide(const Measurement& now) {
  const DowntimeEstimate estimate = model_.observe(now);
  const Duration elapsed = now.time - std::exchange(last_look_, now.time).value_or(now.time);
  Decision decision;
  decision.goodput = estimate.goodput;
  decision.way_and_back = estimate.rtt;
  decision.round_interval = std::clamp(2 * estimate.rtt, round_interval_least, round_interval_most);
  if (estimate.rate == 0) return decision;

  decision.downtime_predicted = seconds(estimate.total());
  decision.downtime_fixed = seconds(estimate.fixed);
  decision.eta = eta_of(estimate, now);
  // A hypervisor may pause its guest when a round leaves next to nothing, however far the disks are behind.
  const bool in_bulk = now.rounds <= 1 && estimate.pages > bulk_end;
  decision.disks_first = !in_bulk && now.disks_take > std::max(policy_.downtime_max / 2, disks_lag_anyway);
  if (decision.downtime_fixed > policy_.downtime_max && !std::exchange(told_of_fixed_cost_, true))
    decision.reason = "the downtime cannot stay within " + to_string(policy_.downtime_max) +
                      ": this path's round trips and the hypervisors alone take " + to_string(decision.downtime_fixed) +
                      "; " + downtime_option(seconds(estimate.fixed * 4 / 3)) + " can be met";

  const bool is_steady = has_become_steady(estimate, now, elapsed);
  const double budget = budget_of(estimate, now, is_steady);
  if (const double rest = to_seconds(policy_.downtime_max) - estimate.fixed; budget > rest)
    decision.downtime_excess = seconds(budget - rest);
  decision.room_for_hot = room_for_hot(estimate, now, budget, std::exchange(round_seen_, now.rounds) < now.rounds);

  // Rounds shrink slowly while hot pages wait, and a share of a port can halve during the pause. Either
  // would otherwise pause the guest on a prediction just below the limit.
  const bool needs_reserve =
      now.rate_may_drop || now.shares_host || (decision.room_for_hot > Bytes(0) && can_throttle(now));
  const double steady_aim = can_throttle(now) ? aim_when_steady : 1;
  const double shrinking_aim = now.shares_host && now.rounds <= 1 ? aim_in_first_round : aim_while_shrinking;
  const double aim = (!needs_reserve ? 1 : is_steady ? steady_aim : shrinking_aim) / caution_;
  const bool waits = waits_for_queue(estimate, now, budget);
  if (const double for_pages = budget - estimate.queue - estimate.disks; for_pages > 0 && !waits)
    decision.switchover_limit = Bytes(static_cast<std::uint64_t>(estimate.dirty_bytes_in(aim * for_pages)));
  decision.downtime_at_limit = downtime_at(decision.switchover_limit, estimate, now, budget);
  if (gave_up_) {
    decision.switchover_limit = whatever_is_left;
    return decision;
  }

  // No remedy shortens the fixed cost, a queue that drains by itself, or the backlog of disks.
  const bool guest_is_the_cause = estimate.pages > aim * budget || estimate.saturates_path;
  if (now.rounds < 2 || !guest_is_the_cause || decision.disks_first) return decision;
  stall_.time += elapsed;
  if (std::exchange(round_judged_, now.rounds) == now.rounds) return decision;
  judge_round(estimate, now);
  if (now.remaining > decision.switchover_limit) apply_remedy(now, decision);
  return decision;
}

// Rounds are compared at their start, and with the best one: rounds that are larger and smaller by turns gain nothing.
void Convergence::judge_round(const DowntimeEstimate& estimate, const Measurement& now) {
  const double backlog = estimate.queue + estimate.pages;
  const double progress = can_throttle(now) ? progress_unthrottled : progress_to_go_on;
  if (stall_.backlog == 0 || backlog < progress * stall_.backlog)
    stall_ = {.backlog = backlog};
  else
    ++stall_.rounds;
  if (last_counted_ && now.time - *last_counted_ < std::chrono::seconds(1)) return;
  last_counted_ = now.time;
  ++rounds_counted_;
}

void Convergence::apply_remedy(const Measurement& now, Decision& decision) {
  const auto stalled_for = [this](Duration time) { return stall_.rounds >= stall_rounds && stall_.time >= time; };
  const bool stalled = stalled_for(remedy_after);
  const bool exhausted = rounds_counted_ >= policy_.rounds_max || (!can_throttle(now) && stalled_for(give_up_after));
  if (throttle_request_ && throttle_request_->from_percent != now.throttle_percent) throttle_request_.reset();
  // QEMU throttles by its own rule, which spares a quiet guest on an overloaded host.
  const bool is_ignored = throttle_request_ && now.time - throttle_request_->at >= throttle_comes_within;
  if ((exhausted || (stalled && (escalating_ || is_ignored || !can_throttle(now)))) && escalate(decision)) return;

  if (exhausted && policy_.downtime_cap > Duration(0) && policy_.post_copy_on_demand) {
    decision.kind = Decision::Kind::post_copy;
    decision.reason =
        "pre-copy does not converge within " + to_string(policy_.downtime_max) + "; switching to post-copy";
  } else if (exhausted && policy_.when_not_converging != WhenNotConverging::go_on) {
    give_up(now, decision);
  } else if (stalled && can_throttle(now)) {
    throttle(now, decision);
    stall_ = {.backlog = to_seconds(decision.downtime_predicted - decision.downtime_fixed - now.disks_take)};
  }
}

bool Convergence::escalate(Decision& decision) {
  const Duration limit = escalated(policy_, decision.downtime_predicted);
  if (limit == policy_.downtime_max) return false;
  escalating_ = true;
  decision.kind = Decision::Kind::raise_downtime;
  decision.downtime_max = limit;
  decision.reason = "throttling is not enough; raising the downtime limit to " + to_string(limit);
  set_downtime(limit);
  return true;
}

void Convergence::throttle(const Measurement& now, Decision& decision) {
  const unsigned next = now.throttle_percent == 0 ? throttle_first : now.throttle_percent + throttle_step;
  decision.kind = Decision::Kind::throttle;
  decision.throttle_percent = std::min(next, policy_.throttle_max);
  if (throttle_request_) return;  // it has been announced
  throttle_request_ = {now.time, now.throttle_percent};
  decision.reason = "round " + std::to_string(now.rounds) + " left " + to_string(now.remaining) +
                    " dirty, hardly less than earlier rounds; the guest keeps " +
                    std::to_string(100 - decision.throttle_percent) + " % of its vCPU time";
}

void Convergence::give_up(const Measurement& now, Decision& decision) {
  gave_up_ = policy_.when_not_converging == WhenNotConverging::stop_guest;
  decision.kind = gave_up_ ? Decision::Kind::stop_guest : Decision::Kind::cancel;
  decision.reason = "after " + std::to_string(now.rounds) + " rounds the guest still dirties " +
                    to_string(now.dirty_rate) + " and " + to_string(now.remaining) + " remain; " +
                    (gave_up_ ? "pausing it as configured, with a predicted downtime of "
                              : "it stays at the source, because the downtime would be ") +
                    to_string(decision.downtime_predicted) + (gave_up_ ? "" : "; see --escalate and --post-copy");
  if (gave_up_) decision.switchover_limit = whatever_is_left;
}

}  // namespace dwcp::migration
