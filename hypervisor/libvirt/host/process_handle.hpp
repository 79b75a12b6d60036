// Names one process, even after its number has been reused. Never blocks.
#pragma once

#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <csignal>

namespace dwcp::libvirt {

class ProcessHandle {
 public:
  explicit ProcessHandle(pid_t process) : descriptor_(static_cast<int>(::syscall(SYS_pidfd_open, process, 0))) {}
  ~ProcessHandle() {
    if (descriptor_ >= 0) ::close(descriptor_);
  }
  ProcessHandle(const ProcessHandle&) = delete;
  ProcessHandle& operator=(const ProcessHandle&) = delete;

  // False if the process has ended already, or may not be signalled.
  bool kill() const {
    pollfd ended{descriptor_, POLLIN, 0};
    return descriptor_ >= 0 && ::poll(&ended, 1, 0) == 0 &&
           ::syscall(SYS_pidfd_send_signal, descriptor_, SIGKILL, nullptr, 0) == 0;
  }

 private:
  int descriptor_;
};

}  // namespace dwcp::libvirt
