// Decides whether and when a staged migration makes another attempt. Pure.
//
// A failure that leaves the guest at its source is retried: before the switchover order without end, and after it
// within limits. The exception is a migration that never worked.
#pragma once

#include <optional>

#include "engine/base/backoff.hpp"
#include "engine/migration/agent.hpp"

namespace dwcp::node {

class Restaging {
 public:
  static constexpr Duration delay_first = std::chrono::seconds(2), delay_max = std::chrono::minutes(5);
  static constexpr Duration delay_max_when_due = std::chrono::seconds(8),
                            delay_max_when_closed = std::chrono::seconds(30);
  // A refusal that lasts this long before anything was sent is permanent.
  static constexpr Duration refusal_max = std::chrono::seconds(30);
  // After the order: the time to find another host for a destination in maintenance mode.
  static constexpr Duration closed_max = std::chrono::seconds(5);

  // After the order.
  struct Limits {
    Duration failing{0};      // from the first failure
    Duration timeout{0};      // from the order; 0: none
    unsigned pauses_max = 3;  // of the guest, by failed switchovers
  };
  explicit Restaging(Limits limits) : limits_(limits) {}

  // The operator was told that the migration waits, and relies on it.
  void note_waiting() { has_waited_ = true; }
  // Both hosts have accepted the guest, and data was sent.
  void note_transfer() { has_begun_ = true; }
  void note_redirection() { backoff_.reset(); }

  // The delay after an attempt that ran from `began` to `now`; none if its report is final. `ordered`: the time of the
  // switchover, if it is due.
  std::optional<Duration> delay_after(const migration::Report& report, TimePoint began, TimePoint now,
                                      std::optional<TimePoint> ordered);

 private:
  bool exceeds_limits(const migration::Report& report, TimePoint now, TimePoint ordered);

  Limits limits_;
  Backoff backoff_{delay_first, delay_max};
  bool has_waited_ = false, has_begun_ = false;
  migration::Interruption last_ = migration::Interruption::none;
  TimePoint last_since_{};  // of consecutive failures of that kind
  std::optional<TimePoint> failing_since_;
  unsigned pauses_ = 0;
};

}  // namespace dwcp::node
