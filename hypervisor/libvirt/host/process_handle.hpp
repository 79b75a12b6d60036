// Names one process, even after its number has been reused.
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

  // Blocks for up to `timeout_ms`. Also true if there was no such process.
  bool has_ended(int timeout_ms = 0) const {
    pollfd ended{descriptor_, POLLIN, 0};
    return descriptor_ < 0 || ::poll(&ended, 1, timeout_ms) > 0;
  }
  // False if the process is gone, or may not be signalled.
  bool kill() const { return ::syscall(SYS_pidfd_send_signal, descriptor_, SIGKILL, nullptr, 0) == 0; }
  // A copy of one of the process's descriptors, which the caller closes. Negative if that fails.
  int duplicate(int theirs) const { return static_cast<int>(::syscall(SYS_pidfd_getfd, descriptor_, theirs, 0)); }

 private:
  int descriptor_;
};

}  // namespace dwcp::libvirt
