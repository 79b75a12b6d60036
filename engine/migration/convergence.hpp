// When to switch over, and what to do when the guest dirties memory faster than the path carries it. Pure: measurements
// in, a decision out.
#pragma once

#include <deque>
#include <optional>
#include <string>

#include "engine/base/units.hpp"
#include "engine/migration/policy.hpp"

namespace dwcp::migration {

// One look at a running migration.
struct Measurement {
  TimePoint time;
  unsigned rounds = 0;  // as OutgoingStatus
  Bytes remaining{0};   // dirty in the guest and not yet read from the stream, or waiting as hot pages
  BitRate dirty_rate{0};
  unsigned throttle_percent = 0;
  Bytes guest_bytes_read{0};      // from the stream, since its start
  Bytes wire_bytes_made{0};       // what the encoder made of them
  Bytes wire_bytes_acked{0};      // acknowledged by the destination
  BitRate link{0};                // what the path carries (SenderCounters)
  Duration rtt{0};                // smoothed, with what waits in the path's queues
  Duration rtt_min{0};            // without; 0: unknown
  std::uint64_t retransmits = 0;  // segments that the transport had to repeat, since the start
  Duration disks_take{0};         // for what has not arrived of disks that travel
  Bytes zero_bytes_read{0};       // of guest_bytes_read
};

struct Decision {
  enum class Kind { go_on, throttle, stop_guest, cancel, raise_downtime, post_copy };
  Kind kind = Kind::go_on;
  Bytes switchover_limit{0};       // dirty memory whose transfer fits into the downtime; 0: not yet
  unsigned throttle_percent = 0;   // for throttle
  Duration downtime_predicted{0};  // if the guest were stopped now
  Duration downtime_at_limit{0};   // if it is stopped when the limit allows it
  Duration way_and_back{0};        // of a chunk and its acknowledgement without waiting in line
  BitRate goodput{0};              // of the wire, over the last window
  Duration eta{0};                 // until the switchover, 0: unknown
  std::string reason;              // said aloud when not empty
  Bytes room_for_hot{0};           // memory that may wait for the guest's stop, of what it writes most often
  bool disks_first = false;        // memory is to wait until they have caught up
  Duration downtime_fixed{0};      // without any dirty page
  Duration downtime_max{0};        // for raise_downtime
};

class Convergence {
 public:
  // So much of a downtime is for pages, however short it is to be: no throttling makes the rest of it shorter.
  static constexpr Duration time_for_pages_least = std::chrono::milliseconds(30);

  // `fixed_cost` is the part of the downtime that no page causes: stopping, device state, loading, the hand-over's
  // journal. `hot_most`: of the pages that may wait for the guest's stop.
  Convergence(Policy policy, Duration fixed_cost, Bytes hot_most = Bytes(0));
  Decision decide(const Measurement& now);
  // A new limit gets a new allowance of rounds.
  void set_downtime(Duration limit);
  // Likewise.
  void set_policy(const Policy& policy) {
    policy_ = policy;
    remaining_to_beat_ = Bytes(0);
    set_downtime(policy.downtime_max);
  }
  // Divides the switchover limit, after an attempt that overran.
  void set_caution(unsigned divisor) { caution_ = divisor; }

 private:
  struct Recent {
    BitRate goodput;         // acknowledged wire bytes
    double wire_per_guest;   // what one byte of dirty memory costs on the wire
    double wire_per_unsent;  // the same for the rest of this round, which may have zero pages
  };
  Recent recent(const Measurement& now) const;
  // The newest measurement that is at least so old; the oldest when none is.
  const Measurement& before(Duration age) const;
  double chance_of_repeat(double bytes) const;
  bool line_empties() const;
  bool guest_fills_line(BitRate path) const;
  bool bulk_is_under_way(const Measurement& now, double bytes_per_second, double wire_per_guest, double pages_that_fit);
  bool escalate(Decision& decision);
  Decision when_dirtying_wins(const Measurement& now, Decision decision);

  Policy policy_;
  Duration fixed_cost_;
  Bytes hot_most_;
  std::deque<Measurement> window_;
  unsigned round_judged_ = 0;                     // the newest round that throttling was decided on
  unsigned round_seen_ = 0, rounds_excused_ = 0;  // those said nothing of convergence
  Bytes remaining_to_beat_{0};
  unsigned rounds_without_progress_ = 0;
  struct Asked {
    TimePoint at;
    unsigned beside = 0;  // percent that were in force
  };
  std::optional<Asked> throttle_asked_;  // and not yet in force
  std::optional<double> bulk_ends_;      // bytes on the wire, from the start
  double share_for_hot_ = 0;             // of what fits; 0 until a round has not
  unsigned caution_ = 1;
  bool escalating_ = false;
  bool gave_up_ = false;
  bool told_of_latency_ = false;
};

}  // namespace dwcp::migration
