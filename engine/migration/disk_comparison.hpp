// For hypervisors that skip disk contents which the destination has. A migration's Pipes implement this too.
#pragma once

#include <functional>

#include "engine/migration/hypervisor.hpp"

namespace dwcp::migration {

class DiskComparison {
 public:
  virtual ~DiskComparison() = default;
  // The other host, as the session has authenticated it.
  virtual NodeId peer() const = 0;

  // `is_comparing` returns true until memory is sent. The path may be almost idle until then.
  void announce_comparison(std::function<bool()> is_comparing) { is_comparing_ = std::move(is_comparing); }
  bool compares_disks() const { return is_comparing_ && is_comparing_(); }

 private:
  std::function<bool()> is_comparing_;
};

// Null for pipes without a session.
inline DiskComparison* comparison_of(Pipes& pipes) { return dynamic_cast<DiskComparison*>(&pipes); }

}  // namespace dwcp::migration
