// The host's own fence: a device that starts the host anew unless it is fed in time. A port, so that tests have one in
// virtual time. No call waits.
#pragma once

#include <memory>

#include "engine/base/units.hpp"

namespace dwcp::node {

class Watchdog {
 public:
  virtual ~Watchdog() = default;
  // It counts from now on, or goes on from where another life of the agent left it; that feeds it. Returns to how much
  // it counts, which may differ from `wanted`. Throws Error when there is none, or another program has it.
  virtual Duration start(Duration wanted) = 0;
  // Precondition: it counts. Throws Error when it is not fed.
  virtual void feed() = 0;
  // It counts no more. False: it cannot be stopped, and is to be fed on.
  virtual bool stop() = 0;
};

struct WatchdogConfig {
  std::shared_ptr<Watchdog> device;
  Duration counts = std::chrono::seconds(60);
};

}  // namespace dwcp::node
