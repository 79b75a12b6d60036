// A child process that outlives the agent by a second, to read QEMU's streams before they close. QEMU can abort if a
// stream closes while its auto-converge timer waits for it (relay/unblock.hpp).
#pragma once

#include <memory>

#include "hypervisor/libvirt/host/descriptor_passing.hpp"

namespace dwcp::libvirt {

// When a lease is destroyed or its process dies, the guard discards what arrives on the stream for a second, or until
// the stream ends, and then closes its copy.
class StreamLease {
 public:
  // The guard will close its copy without reading.
  void waive() const;

 private:
  friend class StreamGuard;
  SocketPair pair_;
};

// Create it early: the child keeps a copy of the process's memory. Throws Error(hypervisor_failed).
class StreamGuard {
 public:
  StreamGuard();

  // From any thread.
  std::unique_ptr<StreamLease> lease(int stream) const;

 private:
  SocketPair requests_;
};

}  // namespace dwcp::libvirt
