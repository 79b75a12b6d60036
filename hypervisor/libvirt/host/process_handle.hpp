// Names one process, even after its number has been reused.
#pragma once

#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

namespace dwcp::libvirt {

class ProcessHandle {
 public:
  explicit ProcessHandle(pid_t process)
      : process_(process), descriptor_(static_cast<int>(::syscall(SYS_pidfd_open, process, 0))) {}
  ~ProcessHandle() {
    if (descriptor_ >= 0) ::close(descriptor_);
  }
  ProcessHandle(const ProcessHandle&) = delete;
  ProcessHandle& operator=(const ProcessHandle&) = delete;

  // Blocks for up to `timeout_ms`. Also true if there was no such process. If the handle could not be opened, it
  // does not block, and a reused number counts as running.
  bool has_ended(int timeout_ms = 0) const {
    if (descriptor_ < 0) return process_ <= 0 || (::kill(process_, 0) != 0 && errno == ESRCH);
    pollfd ended{descriptor_, POLLIN, 0};
    return ::poll(&ended, 1, timeout_ms) > 0;
  }
  // False if the process is gone, or may not be signalled.
  bool kill() const { return ::syscall(SYS_pidfd_send_signal, descriptor_, SIGKILL, nullptr, 0) == 0; }
  // A copy of one of the process's descriptors, which the caller closes. Negative if that fails.
  int duplicate(int theirs) const { return static_cast<int>(::syscall(SYS_pidfd_getfd, descriptor_, theirs, 0)); }

 private:
  pid_t process_;
  int descriptor_;
};

}  // namespace dwcp::libvirt
