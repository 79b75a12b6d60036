// What the user wants of a migration.
#pragma once

#include <chrono>
#include <optional>

#include "engine/base/units.hpp"
#include "engine/migration/staging.hpp"

namespace dwcp::migration {

// What is done when the guest dirties memory faster than the path carries it and throttling (to throttle_max) did not
// help.
//   go_on  nothing: `timeout` ends it
enum class WhenNotConverging { stop_guest, cancel, go_on };

// What is done when a migration takes longer than the user allows.
//   cancel     the guest stays at the source
//   stop_guest it is stopped, and moved with the downtime that this costs
//   post_copy  it is moved at once, and fetches the rest of its memory from the source; Movement::post_copy only
enum class OnTimeout { cancel, stop_guest, post_copy };

constexpr Duration default_downtime = std::chrono::milliseconds(300);

struct Policy {
  Duration downtime_max = default_downtime;  // the switchover begins when this is predicted to hold
  unsigned throttle_max = 99;                // percent; 0: never throttle
  unsigned rounds_max = 30;                  // after these WhenNotConverging applies; >= 2
  WhenNotConverging when_not_converging = WhenNotConverging::stop_guest;
  Duration timeout{0};  // of the whole migration until the guest stops; 0: none
  OnTimeout on_timeout = OnTimeout::cancel;
  // The guest is stopped and the destination does not report that it is prepared: roll back, the guest runs on at the
  // source. A guest that was stopped although it cannot make it in time has twice its forecast, if that is more.
  Duration switchover_timeout = std::chrono::seconds(30);
  // Wanted to be over so long after it was asked for: it gets what it needs for that of lines that several share, and
  // goes on when it is late. 0: no matter.
  Duration within{0};
  unsigned priority = 0;  // 0..9: its share of such lines has the weight 1 + priority
  // A switchover that takes this many times `downtime_max` is abandoned, and the migration is retried. 0: never.
  unsigned overrun_factor = 0;
  // Escalation: if throttling is not enough, `downtime_max` rises up to this cap. 0: no escalation.
  Duration downtime_cap{0};
  // With Movement::post_copy: pre-copy continues until escalation is exhausted, or Tuning::post_copy asks for the
  // switch.
  bool post_copy_on_demand = false;
  BitRate bandwidth_max{0};  // while the guest runs at the source; 0: no limit
  // Needs Encoding::engine. `timeout` and `within` count from the switchover request.
  std::optional<Staging> staging = {};
  // An operator chose `downtime_max`. That is implied if it differs from the default.
  bool downtime_is_set = false;
};

// Only the default limit may be exceeded by the fixed cost of a switchover.
inline bool has_binding_downtime(const Policy& policy) {
  return policy.downtime_is_set || policy.downtime_max != default_downtime;
}

// What a host wants of migrations whose order says nothing else. Nobody's guest stands still for longer than its owner
// allows, unless he asks for it (OnTimeout::stop_guest).
struct UsualPolicy : Policy {
  UsualPolicy() {
    when_not_converging = WhenNotConverging::cancel;
    overrun_factor = 4;
  }
};

// Changes to a running migration.
struct Tuning {
  std::optional<BitRate> bandwidth_max = {};
  std::optional<Duration> downtime_max = {};
  bool post_copy = false;                       // switch now; needs Movement::post_copy
  std::optional<TimePoint> switchover_at = {};  // of a staged migration
};

}  // namespace dwcp::migration
