// Paces the rounds of a gated QEMU in pass-through. While little is dirty, QEMU ends thousands of rounds a second, each
// with a sync packet of 1.3 KB on every multifd channel. Unpaced, these fill the queue and become downtime.
#pragma once

#include "engine/migration/hypervisor.hpp"
#include "engine/platform/event.hpp"

namespace dwcp::libvirt {

// Tells from samples of one channel's bytes whether its rounds are nearly empty. A wrong answer costs only time. Pure.
class EmptyRoundDetector {
 public:
  bool observe(ByteSpan piece);

 private:
  std::int64_t deficit_ = 0;  // bytes by which recent rounds were smaller than a useful one
};

// On the control executor.
class RoundPacer : public std::enable_shared_from_this<RoundPacer> {
 public:
  explicit RoundPacer(platform::Platform& platform) : platform_(platform), released_(platform, platform.control()) {}

  // Empty rounds on `channel` are compressed, and wait until the peer has read the previous write.
  std::shared_ptr<migration::Pipe> pace(std::shared_ptr<migration::Pipe> channel);
  // The guest is being paused: nothing waits from now on.
  void release();

 private:
  class Channel;

  platform::Platform& platform_;
  platform::Event released_;
  bool is_released_ = false;
};

}  // namespace dwcp::libvirt
