#include "engine/migration/convergence.hpp"
#include "engine/migration/pause_rules.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace dwcp::migration {
namespace {

constexpr Duration window_length = std::chrono::seconds(2);
constexpr std::size_t window_samples_max = 256;
constexpr unsigned throttle_first = 20, throttle_step = 10;  // QEMU's auto-converge
constexpr double seconds_in_line_then = 0.04;                // seconds, as the sender's pipeline is then sized
constexpr double line_worth_waiting_for = 0.02;              // seconds
constexpr double bulk_end = 1;                               // seconds of the first round
constexpr Duration disks_lag_anyway = std::chrono::milliseconds(100);  // so often QEMU's mirror looks for writes
constexpr Duration line_looked_at_over = std::chrono::milliseconds(300);
constexpr unsigned patience_rounds = 2;  // without progress, before the guest is throttled (further)
// QEMU throttles by itself, a step in two seconds or so. Rounds until then are not held against the guest.
constexpr Duration throttle_comes_within = std::chrono::seconds(5);
// Of what the last round that made progress left. Throttling is for guests that would get there slowly, too, as QEMU's
// is; none of these is given up.
constexpr double progress_to_go_on = 0.9, progress_unthrottled = 0.7;
// Of the downtime's time for pages, for hot ones. While rounds are larger than that: all but what may be in line, as a
// hypervisor stops a guest by itself as soon as that has written nothing. Then those that are sure to come again;
// of a guest that writes little none, which would only stand still for longer.
constexpr double share_for_hot_far = 0.7, share_for_hot_near = 0.3;
// Rounds whose hot pages wait shrink slowly, and would fit first when they take all of the downtime.
constexpr double share_aimed_at = 0.5;
static_assert(share_for_hot_near < share_aimed_at, "what waits would leave no room, and rounds would never end");

double under_way(const Measurement& m) { return static_cast<double>((m.wire_bytes_made - m.wire_bytes_acked).value); }

bool writes_little(const Measurement& m, double bytes_per_second, double wire_per_guest) {
  return static_cast<double>(m.dirty_rate.value) / 8 * wire_per_guest <= bytes_per_second / 2;
}

Duration seconds(double s) { return from_seconds(std::min(s, 1e9)); }

}  // namespace

Convergence::Convergence(Policy policy, Duration fixed_cost, Bytes hot_most)
    : policy_(policy), fixed_cost_(fixed_cost), hot_most_(hot_most) {}

Convergence::Recent Convergence::recent(const Measurement& now) const {
  const Measurement& old = window_.front();
  const auto ratio = [](Bytes wire, Bytes guest) {
    return guest.value == 0 ? 1.0 : static_cast<double>(wire.value) / static_cast<double>(guest.value);
  };
  // Too few bytes in the window say nothing of the ratio: take the whole migration's.
  const auto lately = [&](Bytes total, Bytes earlier) {
    const Bytes guest = total - std::min(total, earlier);
    return guest < MiB(1) ? ratio(now.wire_bytes_made, total)
                          : ratio(now.wire_bytes_made - std::min(now.wire_bytes_made, old.wire_bytes_made), guest);
  };
  const double unsent = std::max(lately(now.guest_bytes_read, old.guest_bytes_read), 1e-4);
  // Pages that the guest writes are not like the run of zero or identical pages with which a first round may end.
  const auto content = [](const Measurement& m) { return m.guest_bytes_read - m.zero_bytes_read; };
  double dirty = lately(content(now), content(old));
  if (old.rounds <= 1) dirty = std::max(dirty, ratio(now.wire_bytes_made, content(now)));
  dirty = std::max(std::min(dirty, 1.0), unsent);
  return {rate_of(now.wire_bytes_acked - old.wire_bytes_acked, now.time - old.time), dirty,
          now.rounds <= 1 ? unsent : dirty};
}

void Convergence::set_downtime(Duration limit) {
  policy_.downtime_max = limit;
  rounds_excused_ = round_seen_;
  rounds_without_progress_ = 0;
  told_of_latency_ = false;
}

const Measurement& Convergence::before(Duration age) const {
  const auto found = std::find_if(window_.rbegin(), window_.rend(),
                                  [&](const Measurement& m) { return window_.back().time - m.time >= age; });
  return found == window_.rend() ? window_.front() : *found;
}

// That one of so many bytes has to be sent again. Losses come in bursts, as where a queue overflowed once: so it is
// judged by the share of looks that saw some, and by how many there are in such a time.
double Convergence::chance_of_repeat(double bytes) const {
  unsigned looks = 0, bad_looks = 0;
  for (std::size_t i = 1; i < window_.size(); ++i) {
    if (window_[i].wire_bytes_acked > window_[i - 1].wire_bytes_acked) ++looks;
    if (window_[i].retransmits > window_[i - 1].retransmits) ++bad_looks;
  }
  if (bad_looks == 0) return 0;
  const double share = std::min(1.0, static_cast<double>(bad_looks) / std::max(1u, looks));
  const auto& first = window_.front();
  const auto& last = window_.back();
  const auto repeats = static_cast<double>(last.retransmits - std::min(last.retransmits, first.retransmits));
  const auto acked = static_cast<double>(std::max(Bytes(1), last.wire_bytes_acked - first.wire_bytes_acked).value);
  return share * (1 - std::exp(-bytes * repeats / acked / share));
}

// Whether the guest adds less than half of what leaves. Over a while, since acknowledgements come in bursts.
bool Convergence::line_empties() const {
  const Measurement& now = window_.back();
  const Measurement& old = before(line_looked_at_over);
  return (now.wire_bytes_made - std::min(now.wire_bytes_made, old.wire_bytes_made)) * 2 <
         now.wire_bytes_acked - old.wire_bytes_acked;
}

// Whether it has long given the path about as much as that carries.
bool Convergence::guest_fills_line(BitRate path) const {
  const Measurement &old = window_.front(), &now = window_.back();
  const Bytes made = now.wire_bytes_made - std::min(now.wire_bytes_made, old.wire_bytes_made);
  return old.rounds > 1 && now.time - old.time >= window_length / 2 &&
         made > bytes_in(now.time - old.time, path) * 4 / 5;
}

// Of a guest that writes little: whether something has still to arrive of what was there to send when that first would
// have fitted. A segment of it that is lost is then repaired while the guest runs.
bool Convergence::bulk_is_under_way(const Measurement& now, double bytes_per_second, double wire_per_guest,
                                    double pages_that_fit) {
  const auto remaining = static_cast<double>(now.remaining.value),
             made = static_cast<double>(now.wire_bytes_made.value);
  if (remaining > pages_that_fit || !bulk_ends_) bulk_ends_ = made + remaining * wire_per_guest;
  if (!writes_little(now, bytes_per_second, wire_per_guest)) return false;
  const double left = std::min(*bulk_ends_, made) - static_cast<double>(now.wire_bytes_acked.value);
  // The last chunks may be on a stream that has stalled. A guest that writes nothing loses nothing by waiting for them.
  const Measurement& old = before(line_looked_at_over);
  const BitRate lately = rate_of(now.wire_bytes_acked - old.wire_bytes_acked, now.time - old.time);
  const double pace = static_cast<double>(lately.value) / 8;
  const bool has_stalled = now.time - old.time >= line_looked_at_over && pace < bytes_per_second / 4;
  return left > line_worth_waiting_for * (has_stalled && now.dirty_rate == BitRate(0) ? pace : bytes_per_second);
}

Decision Convergence::decide(const Measurement& now) {
  while (!window_.empty() && (now.time - window_.front().time > window_length || window_.size() >= window_samples_max))
    window_.pop_front();
  window_.push_back(now);

  Decision decision;
  const Recent r = recent(now);
  decision.goodput = r.goodput;
  decision.way_and_back = now.rtt_min > Duration(0) ? now.rtt_min : now.rtt;
  // A guest so small that it never filled the path is judged by what it got.
  const BitRate path = now.link.value > 0 ? now.link : r.goodput;
  if (path.value == 0) return decision;  // nothing is known of the path yet

  const double bytes_per_second = static_cast<double>(path.value) / 8;
  // A hypervisor stops its guest by itself when a round leaves next to nothing, however far the disks are behind.
  const bool bulk_goes_on =
      now.rounds <= 1 && static_cast<double>(now.remaining.value) * r.wire_per_unsent > bulk_end * bytes_per_second;
  decision.disks_first = !bulk_goes_on && now.disks_take > std::max(policy_.downtime_max / 2, disks_lag_anyway);
  const double way_and_back = to_seconds(decision.way_and_back);
  // What is on its way does not wait; only the rest of what is unacknowledged does, at the rate at which it now gets
  // less: of several paths the slowest may be the only one that is still busy.
  double line = 0;  // seconds
  if (const double waits = under_way(now) - bytes_per_second * way_and_back; waits > 0) {
    const Measurement& old = before(line_looked_at_over);
    const BitRate lately = rate_of(now.wire_bytes_acked - old.wire_bytes_acked, now.time - old.time);
    const double pace = std::clamp(static_cast<double>(lately.value) / 8, bytes_per_second / 4, bytes_per_second);
    line = under_way(now) / pace - way_and_back;
  }
  const double disks = to_seconds(now.disks_take);
  const double remaining_on_wire = static_cast<double>(now.remaining.value) * r.wire_per_unsent;
  // The way of the last page, of the destination's promise, and of the commit; the guest then runs. A round trip more
  // when some of the last pages need a second try.
  const double fixed = to_seconds(fixed_cost_) + 1.5 * way_and_back +
                       way_and_back * chance_of_repeat(under_way(now) + remaining_on_wire);
  decision.downtime_predicted = seconds(fixed + line + disks + remaining_on_wire / bytes_per_second);

  decision.downtime_fixed = seconds(fixed);
  if (fixed > to_seconds(policy_.downtime_max) && !std::exchange(told_of_latency_, true))
    decision.reason = "the downtime cannot stay within " + to_string(policy_.downtime_max) +
                      ": this path's round trips and the hypervisors alone take " + to_string(seconds(fixed)) + "; " +
                      downtime_option(seconds(fixed * 4 / 3)) + " can be met";
  // Where the path's own round trips take it all no throttling helps: the guest is stopped with as little as can be.
  // Hosts whose hypervisors take long are slow in all else, and their rounds are no shorter.
  const double time_for_pages =
      std::max(to_seconds(policy_.downtime_max) - fixed, to_seconds(std::max(time_for_pages_least, fixed_cost_ / 3)));
  const double pages_that_fit = time_for_pages * bytes_per_second / r.wire_per_guest / caution_;
  const unsigned rounds_begun = now.rounds - std::min(now.rounds, std::exchange(round_seen_, now.rounds));
  // Also when the line has run empty: a guest that has fallen quiet begins no further round.
  if ((rounds_begun > 0 || under_way(now) == 0) && now.rounds > 1) {
    if (static_cast<double>(now.remaining.value) > pages_that_fit)
      share_for_hot_ = share_for_hot_far;
    else if (share_for_hot_ > 0)
      share_for_hot_ = writes_little(now, bytes_per_second, r.wire_per_guest) ? 0 : share_for_hot_near;
  }
  decision.room_for_hot = std::min(hot_most_, Bytes(static_cast<std::uint64_t>(share_for_hot_ * pages_that_fit)));
  const bool aims_lower = decision.room_for_hot > Bytes(0) && now.throttle_percent < policy_.throttle_max;
  const double aim = (aims_lower ? share_aimed_at : 1) / caution_;
  // To wait for a line that empties costs the guest nothing.
  const bool bulk_travels = bulk_is_under_way(now, bytes_per_second, r.wire_per_unsent,
                                              pages_that_fit * r.wire_per_guest / r.wire_per_unsent);
  const bool wait = bulk_travels || (line > line_worth_waiting_for && line_empties());
  if (const double left = time_for_pages - line - disks; left > 0 && !wait)
    decision.switchover_limit = Bytes(static_cast<std::uint64_t>(aim * left * bytes_per_second / r.wire_per_guest));
  const auto allowed = std::min(now.remaining, decision.switchover_limit);
  const double allowed_on_wire = static_cast<double>(allowed.value) * r.wire_per_guest;
  // What does not fit yet moves from the guest into the line, up to what may wait there then.
  const bool fits = line + disks + remaining_on_wire / bytes_per_second <= time_for_pages;
  const double line_then = (fits ? line : std::max(line, seconds_in_line_then)) + std::min(disks, time_for_pages / 2);
  decision.downtime_at_limit = seconds(fixed + line_then + allowed_on_wire / bytes_per_second);
  const double net = bytes_per_second / r.wire_per_unsent - static_cast<double>(now.dirty_rate.value) / 8;
  if (net > 0) decision.eta = seconds(static_cast<double>(now.remaining.value) / net);
  // When what is left would fit, only the line has to empty: then the rounds say nothing of convergence.
  // Nor do they while memory waits for disks.
  const bool would_fit = remaining_on_wire / bytes_per_second <= aim * time_for_pages && !guest_fills_line(path);
  if (!gave_up_ && (would_fit || decision.disks_first)) {
    rounds_excused_ += rounds_begun;
    return decision;
  }
  if (throttle_asked_ && now.throttle_percent != throttle_asked_->beside) throttle_asked_.reset();
  const bool throttle_comes = throttle_asked_ && now.time - throttle_asked_->at < throttle_comes_within;
  // Many rounds between two looks are so short that nothing was left: dozens a second, while disks catch up.
  if (throttle_comes)
    rounds_excused_ += rounds_begun;
  else if (rounds_begun > 2)
    rounds_excused_ += rounds_begun - 1;
  return when_dirtying_wins(now, std::move(decision));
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

Decision Convergence::when_dirtying_wins(const Measurement& now, Decision decision) {
  if (gave_up_) {
    decision.switchover_limit = Bytes(~std::uint64_t{0});
    return decision;
  }
  if (now.rounds < 2 || now.rounds == round_judged_) return decision;
  // A round is judged once, at its start, and beside the last one that made progress: rounds that are larger and
  // smaller by turns make none.
  const bool throttle_left = now.throttle_percent < policy_.throttle_max;
  const bool progress =
      remaining_to_beat_ == Bytes(0) ||
      static_cast<double>(now.remaining.value) <
          (throttle_left ? progress_unthrottled : progress_to_go_on) * static_cast<double>(remaining_to_beat_.value);
  if (progress) remaining_to_beat_ = now.remaining;
  rounds_without_progress_ = progress ? 0 : rounds_without_progress_ + 1;
  round_judged_ = now.rounds;
  if (now.remaining <= decision.switchover_limit) return decision;

  const bool stuck = rounds_without_progress_ >= patience_rounds;
  const bool exhausted = now.rounds >= policy_.rounds_max + rounds_excused_ || (stuck && !throttle_left);
  // An overloaded host misses the limit although the guest writes little. The hypervisor does not throttle it then.
  const bool unthrottled = throttle_asked_ && now.time - throttle_asked_->at >= throttle_comes_within;
  if ((exhausted || (stuck && (escalating_ || unthrottled))) && escalate(decision)) return decision;
  if (exhausted && policy_.downtime_cap > Duration(0) && policy_.post_copy_on_demand) {
    decision.kind = Decision::Kind::post_copy;
    decision.reason =
        "pre-copy does not converge within " + to_string(policy_.downtime_max) + "; switching to post-copy";
  } else if (stuck && throttle_left) {
    rounds_without_progress_ = 0;
    remaining_to_beat_ = now.remaining;
    const unsigned next = now.throttle_percent == 0 ? throttle_first : now.throttle_percent + throttle_step;
    if (!throttle_asked_) throttle_asked_ = {now.time, now.throttle_percent};
    decision.kind = Decision::Kind::throttle;
    decision.throttle_percent = std::min(next, policy_.throttle_max);
    decision.reason = "round " + std::to_string(now.rounds) + " left " + to_string(now.remaining) +
                      " dirty, hardly less than earlier rounds; the guest keeps " +
                      std::to_string(100 - decision.throttle_percent) + " % of its vCPU time";
  } else if (policy_.when_not_converging != WhenNotConverging::go_on && exhausted) {
    const bool stop = policy_.when_not_converging == WhenNotConverging::stop_guest;
    gave_up_ = stop;
    decision.kind = stop ? Decision::Kind::stop_guest : Decision::Kind::cancel;
    decision.reason = "after " + std::to_string(now.rounds) + " rounds the guest still dirties " +
                      to_string(now.dirty_rate) + " and " + to_string(now.remaining) + " remain; " +
                      (stop ? "pausing it as configured, with a predicted downtime of "
                            : "it stays at the source, because the downtime would be ") +
                      to_string(decision.downtime_predicted) + (stop ? "" : "; see --escalate and --post-copy");
    if (stop) decision.switchover_limit = Bytes(~std::uint64_t{0});
  }
  return decision;
}

}  // namespace dwcp::migration
