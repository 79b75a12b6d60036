// When a guest stopped, as looks and answers tell it that take time and come in any order. Pure.
#pragma once

#include <algorithm>
#include <optional>

#include "engine/base/units.hpp"

namespace dwcp::libvirt {

class Stop {
 public:
  // The hypervisor is asked to stop the guest, from `now` on.
  void asked(TimePoint now) {
    if (!asked_) asked_ = now;
  }
  // It was not stopped by that.
  void refused() { asked_.reset(); }
  // A look that began at `begun` found the guest running, or stopped.
  void seen_running(TimePoint begun) { running_ = std::max(running_.value_or(begun), begun); }
  void seen_stopped(TimePoint begun) {
    if (!when_) when_ = asked_ ? asked_ : running_ ? running_ : begun;
  }
  // Since when it has stood still, and not a moment too late. Nothing: it was not seen stopped.
  const std::optional<TimePoint>& when() const { return when_; }
  bool is_asked() const { return asked_.has_value(); }

 private:
  std::optional<TimePoint> asked_, running_, when_;
};

}  // namespace dwcp::libvirt
