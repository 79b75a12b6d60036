// Notices disks that do not catch up with what their guest writes, or stand still. Pure.
#pragma once

#include <utility>

#include "engine/base/units.hpp"

namespace dwcp::migration {

class DiskLag {
 public:
  // After so long without progress it is told; and the policy for guests that do not converge applies.
  static constexpr Duration told_after = std::chrono::seconds(20), given_up_after = std::chrono::minutes(2);

  // For how long the disks have held the migration up since it was nearer to its end than ever. `left`: of disks and
  // memory. It leaps when memory begins to travel, so the count begins anew then.
  Duration look(Bytes left, bool held_up, TimePoint now, bool memory_travels) {
    if (memory_travels && !std::exchange(memory_travels_, true)) {
      least_ = nothing_seen;
      stuck_ = Duration(0);
    }
    const TimePoint before = std::exchange(looked_, now);
    if (!held_up) return stuck_;
    stuck_ = left < least_ ? Duration(0) : stuck_ + (now - before);
    least_ = std::min(least_, left);
    return stuck_;
  }

  // Whether more of the disks has arrived of late. Only then may memory wait for them: QEMU, on either host, may do
  // nothing else while it waits for memory to travel.
  bool moves(Bytes copied, TimePoint now) {
    if (std::exchange(copied_, copied) != copied) moved_at_ = now;
    return now - moved_at_ < stands_after;
  }

 private:
  static constexpr Duration stands_after = std::chrono::milliseconds(200);
  static constexpr Bytes nothing_seen{~std::uint64_t{0}};

  Bytes copied_{0};
  TimePoint moved_at_{};
  bool memory_travels_ = false;
  Bytes least_ = nothing_seen;
  TimePoint looked_{};
  Duration stuck_{0};
};

}  // namespace dwcp::migration
