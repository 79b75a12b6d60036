// The downtime limit by which QEMU may have paused a guest. Pure.
//
// QEMU applies a new limit only when it next measures its bandwidth, and libvirt reports the pause later still. So a
// limit that was replaced counts until the guest has been seen running well after that.
#pragma once

#include <algorithm>

#include "engine/base/units.hpp"

namespace dwcp::libvirt {

class DowntimeLimit {
 public:
  static constexpr Duration qemu_default = std::chrono::milliseconds(300), settles_within = std::chrono::seconds(1);

  bool is_set_to(Duration limit) const { return set_ == limit; }
  // libvirt has confirmed it at `now`.
  void set(Duration limit, TimePoint now) {
    if (is_set_to(limit)) return;
    set_ = limit;
    set_at_ = now;
    highest_ = std::max(highest_, limit);
  }
  // A look that began at `begun` has found the guest running.
  void seen_running(TimePoint begun) {
    if (set_ > Duration(0) && begun - set_at_ >= settles_within) highest_ = set_;
  }
  Duration highest_in_force() const { return highest_; }

 private:
  Duration set_{0}, highest_ = qemu_default;
  TimePoint set_at_{};
};

}  // namespace dwcp::libvirt
