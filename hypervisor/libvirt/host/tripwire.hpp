// Has the kernel stop a process (SIGSTOP) when a third process closes a descriptor or ends. It needs no living agent.
//
// The descriptor is one end of a socket pair. The other end has signal-driven I/O, with the process as its owner and
// SIGSTOP as its signal (fcntl(2)), so the hang-up stops the process. That end is enclosed in the first, and so it
// lasts exactly until the hang-up has been signalled.
#pragma once

#include <sys/types.h>

#include "hypervisor/libvirt/host/descriptor_passing.hpp"

namespace dwcp::libvirt {

// Destroying it does not disarm it.
class Tripwire {
 public:
  // Throws Error(hypervisor_failed).
  explicit Tripwire(pid_t process);

  // Send it to its holder, and then call handed_over().
  int descriptor() const { return pair_.theirs(); }
  void handed_over() { pair_.close_theirs(); }
  // Also continues the process, in case it has been stopped already.
  void disarm() const;

 private:
  SocketPair pair_;
};

bool is_process_stopped(pid_t process);

}  // namespace dwcp::libvirt
