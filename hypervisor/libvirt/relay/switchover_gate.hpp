// Filters QEMU's return path. With the capability `switchover-ack`, the source's QEMU does not pause its guest before
// the destination's acknowledgement has come, so withholding that leaves the moment to the agent. Pure.
#pragma once

#include "engine/base/bytes.hpp"

namespace dwcp::libvirt {

class SwitchoverGate {
 public:
  explicit SwitchoverGate(bool withholds) : withholds_(withholds) {}

  // Takes the next bytes from the destination, and returns the whole messages that the source's QEMU gets.
  ByteVector filter(ByteSpan bytes);

  bool is_acknowledged() const { return acknowledged_; }
  // Only a paused guest completes its migration.
  bool holds() const { return withholds_ && acknowledged_; }
  // Unless a device delays it, the acknowledgement precedes the answer to the first ping.
  bool lacks_acknowledgement() const { return ponged_ && !acknowledged_; }
  // The destination has loaded the guest. Once the source's QEMU reads that message, its migration is complete.
  bool is_shut() const { return shut_; }

 private:
  const bool withholds_;
  ByteVector pending_;  // the beginning of a message
  bool acknowledged_ = false, ponged_ = false, shut_ = false;
};

}  // namespace dwcp::libvirt
