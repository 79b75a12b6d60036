#include "engine/node/staging/restaging.hpp"

#include <algorithm>
#include <utility>

namespace dwcp::node {

bool Restaging::exceeds_limits(const migration::Report& report, TimePoint now, TimePoint ordered) {
  if (!failing_since_) {
    failing_since_ = now;
    last_since_ = now;
    backoff_.reset();
  }
  pauses_ += std::max(report.switchovers_abandoned, report.downtime > Duration(0) ? 1U : 0U);
  return pauses_ >= limits_.pauses_max || now - *failing_since_ >= limits_.failing ||
         (limits_.timeout > Duration(0) && now - ordered >= limits_.timeout) ||
         (last_ == migration::Interruption::destination_closed && now - last_since_ >= closed_max);
}

std::optional<Duration> Restaging::delay_after(const migration::Report& report, TimePoint began, TimePoint now,
                                               std::optional<TimePoint> ordered) {
  using migration::Interruption;
  const Interruption why = report.interruption;
  if (report.outcome != migration::Outcome::rolled_back || why == Interruption::none) return std::nullopt;
  if (std::exchange(last_, why) != why) last_since_ = now;
  if (report.bytes_guest > Bytes(0) || report.switchovers_abandoned > 0) note_transfer();
  // These two end only an attempt that began before the order, so they do not repeat after it.
  if (why == Interruption::guest_paused || why == Interruption::unsupported) return ordered ? Duration(0) : delay_first;
  if (why == Interruption::destination_busy) note_waiting();
  const bool is_permanent = why == Interruption::fault && now - last_since_ >= refusal_max;
  if (!has_begun_ && (!has_waited_ || is_permanent)) return std::nullopt;
  if (ordered && exceeds_limits(report, now, *ordered)) return std::nullopt;

  if (why == Interruption::destination_busy || now - began >= delay_max) backoff_.reset();
  const Duration delay = backoff_.pause();
  backoff_.grow();
  if (ordered) return std::min(delay, delay_max_when_due);
  return why == Interruption::destination_closed ? std::min(delay, delay_max_when_closed) : delay;
}

}  // namespace dwcp::node
