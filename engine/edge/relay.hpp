// Copies bytes between the tunnels of two edge hosts, whose TLS runs from end to end.
#pragma once

#include "engine/platform/platform.hpp"

namespace dwcp::edge {

class Relays {
 public:
  // `rate` is for all connections together.
  Relays(platform::Platform& platform, BitRate rate) : platform_(platform), rate_(rate) {}

  // Until both sides have closed, one fails, or both have been silent for minutes. On the control executor.
  Task<void> join(platform::Stream first, platform::Stream second);
  Bytes total() const { return total_; }

 private:
  Task<void> copy(platform::Stream from, platform::Stream to, TimePoint& active);

  platform::Platform& platform_;
  BitRate rate_;
  TimePoint next_slot_;
  Bytes total_{0};
};

}  // namespace dwcp::edge
