// Notices a peer that is there, says so all the time, and does not do its part: no limit on silence ends that.
#pragma once

#include <algorithm>
#include <cstdint>

#include "engine/base/units.hpp"

namespace dwcp::migration {

// As long as a session waits for a peer that is gone.
constexpr Duration standstill_max = std::chrono::minutes(5);

// Replaces standstill_max while the destination's hypervisor starts, which may preallocate or pin all of the memory.
constexpr Duration start_time_max(Bytes memory) {
  const std::uint64_t gibibytes = std::min<std::uint64_t>(memory.value >> 30, 16384);
  return std::chrono::minutes(30) + std::chrono::seconds(4 * static_cast<std::int64_t>(gibibytes));
}

class Standstill {
 public:
  explicit Standstill(TimePoint now) : since_(now) {}

  struct Look {
    std::uint64_t moved = 0;  // anything that only grows when the peer does its part
    bool waiting = false;     // for the peer
    bool connected = false;   // else the session has its own limit
    Duration limit = standstill_max;
  };
  // Whether nothing has moved for the limit, in which the peer was there and waited for at each look.
  bool too_long(const Look& look, TimePoint now) {
    if (look.moved != moved_ || !look.waiting || !look.connected || look.limit != limit_) since_ = now;
    limit_ = look.limit;
    moved_ = look.moved;
    return now - since_ >= limit_;
  }

 private:
  std::uint64_t moved_ = 0;
  Duration limit_ = standstill_max;
  TimePoint since_;
};

}  // namespace dwcp::migration
