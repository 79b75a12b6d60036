// When to switch over, and what to do when the guest dirties memory faster than the path carries it. Pure: measurements
// in, a decision out.
//
// The guest is paused as soon as the backlog (queue, disks and pages) fits into the budget: the downtime limit minus
// the fixed cost. If the guest's writes keep the backlog from shrinking, the next remedy applies: throttling,
// escalation, and finally the policy for migrations that do not converge. See docs/decisions/0049-convergence.md.
#pragma once

#include <optional>
#include <string>

#include "engine/base/units.hpp"
#include "engine/migration/policy.hpp"
#include "engine/migration/source/convergence/downtime_model.hpp"

namespace dwcp::migration {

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
  Duration downtime_excess{0};     // by which the fixed cost lets the switchover exceed the limit
  Duration round_interval{0};      // rounds should not begin more often
};

class Convergence {
 public:
  // So much of a downtime is for pages, however short it is to be: no throttling makes the rest of it shorter.
  static constexpr Duration time_for_pages_least = std::chrono::milliseconds(30);

  // `fixed_cost` is the part of the downtime that no page causes: stopping, device state, loading, the hand-over's
  // journal. `hot_most`: of the pages that may wait for the guest's stop.
  Convergence(Policy policy, Duration fixed_cost, Bytes hot_most = Bytes(0));
  Decision decide(const Measurement& now);
  // The new limit is binding, and gets a new allowance of rounds.
  void set_downtime(Duration limit);
  // Progress is judged afresh.
  void set_policy(const Policy& policy);
  // Divides the switchover limit, after an attempt that overran.
  void set_caution(unsigned divisor) { caution_ = divisor; }

 private:
  // How long the guest's writes have kept the backlog from shrinking.
  struct Stall {
    double backlog = 0;  // seconds, at the start of the last round that made progress; 0: none yet
    Duration time{0};
    unsigned rounds = 0;
  };
  struct ThrottleRequest {
    TimePoint at;
    unsigned from_percent = 0;
  };

  bool can_throttle(const Measurement& now) const { return now.throttle_percent < policy_.throttle_max; }
  double budget_of(const DowntimeEstimate& estimate, const Measurement& now, bool is_steady) const;
  bool has_become_steady(const DowntimeEstimate& estimate, const Measurement& now, Duration elapsed);
  Bytes room_for_hot(const DowntimeEstimate& estimate, const Measurement& now, double budget, bool round_began);
  bool waits_for_queue(const DowntimeEstimate& estimate, const Measurement& now, double budget);
  void judge_round(const DowntimeEstimate& estimate, const Measurement& now);
  void apply_remedy(const Measurement& now, Decision& decision);
  bool escalate(Decision& decision);
  void throttle(const Measurement& now, Decision& decision);
  void give_up(const Measurement& now, Decision& decision);

  Policy policy_;
  DowntimeModel model_;
  Bytes hot_most_;
  unsigned caution_ = 1;

  std::optional<TimePoint> last_look_;
  unsigned round_seen_ = 0, round_judged_ = 0;
  Duration time_near_budget_{0};
  Stall stall_;
  unsigned rounds_counted_ = 1;  // towards Policy::rounds_max, at most one per second
  std::optional<TimePoint> last_counted_;
  std::optional<ThrottleRequest> throttle_request_;  // not yet in force
  std::optional<double> bulk_ends_;                  // bytes on the wire, from the start
  double share_for_hot_ = 0;                         // of what fits; 0 until a round has not
  bool escalating_ = false, gave_up_ = false, told_of_fixed_cost_ = false;
};

}  // namespace dwcp::migration
