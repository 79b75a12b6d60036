// Notices a peer that is there, says so all the time, and does not do its part: no limit on silence ends that.
#pragma once

#include <cstdint>

#include "engine/base/units.hpp"

namespace dwcp::migration {

// As long as a session waits for a peer that is gone.
constexpr Duration standstill_max = std::chrono::minutes(5);

class Standstill {
 public:
  explicit Standstill(TimePoint now) : since_(now) {}

  struct Look {
    std::uint64_t moved = 0;  // anything that only grows when the peer does its part
    bool waiting = false;     // for the peer
    bool connected = false;   // else the session has its own limit
  };
  // Whether nothing has moved for standstill_max, in which the peer was there and waited for at each look.
  bool too_long(const Look& look, TimePoint now) {
    if (look.moved != moved_ || !look.waiting || !look.connected) since_ = now;
    moved_ = look.moved;
    return now - since_ >= standstill_max;
  }

 private:
  std::uint64_t moved_ = 0;
  TimePoint since_;
};

}  // namespace dwcp::migration
