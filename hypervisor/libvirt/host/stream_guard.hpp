// A child process that outlives the agent by seconds, to read QEMU's streams before they close. QEMU can abort or
// hang if one closes at the wrong moment (relay/unblock.hpp, relay/multifd_channels.hpp).
#pragma once

#include <chrono>
#include <memory>

#include "hypervisor/libvirt/host/descriptor_passing.hpp"

namespace dwcp::libvirt {

// When a lease is destroyed or its process dies, the guard discards what arrives on the stream for the drain time, or
// until the stream ends, and then closes its copy.
class StreamLease {
 public:
  // The guard will close its copy without reading.
  void waive() const { set_drain_time(std::chrono::seconds(0)); }

 private:
  friend class StreamGuard;
  void set_drain_time(std::chrono::seconds time) const;

  SocketPair pair_;  // holds the stream, and then one byte for each drain time; the last one counts
};

// Create it early: the child keeps a copy of the process's memory. Throws Error(hypervisor_failed).
class StreamGuard {
 public:
  StreamGuard();

  // From any thread.
  std::unique_ptr<StreamLease> lease(int stream, std::chrono::seconds drain_time = std::chrono::seconds(1)) const;

 private:
  SocketPair requests_;
};

}  // namespace dwcp::libvirt
