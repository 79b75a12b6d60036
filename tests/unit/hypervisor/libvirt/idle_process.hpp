// A child process that does nothing, in place of a QEMU.
#pragma once

#include <spawn.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <array>
#include <csignal>
#include <string>

#include "engine/base/assert.hpp"

namespace dwcp::libvirt {

class IdleProcess {
 public:
  IdleProcess() {
    std::string program = "sleep";
    std::string seconds = "60";
    const std::array<char*, 3> arguments{program.data(), seconds.data(), nullptr};
    const int failure = ::posix_spawnp(&id_, program.c_str(), nullptr, nullptr, arguments.data(), &arguments.back());
    DWCP_ASSERT(failure == 0, failure);
  }
  ~IdleProcess() {
    ::kill(id_, SIGKILL);
    ::waitpid(id_, nullptr, 0);
  }
  IdleProcess(const IdleProcess&) = delete;
  IdleProcess& operator=(const IdleProcess&) = delete;

  pid_t id() const { return id_; }
  // Ends the process unless a SIGSTOP is in force. The kernel delivers that before this higher signal, which dumps core
  // and is therefore not acted on at once. So the answer needs no timeout.
  bool has_been_stopped() const {
    const rlimit no_core{1, 1};  // the value that also keeps a core handler from running
    ::prlimit(id_, RLIMIT_CORE, &no_core, nullptr);
    ::kill(id_, SIGXCPU);
    siginfo_t change{};
    ::waitid(P_PID, static_cast<id_t>(id_), &change, WEXITED | WSTOPPED | WNOWAIT);
    return change.si_code == CLD_STOPPED;
  }

 private:
  pid_t id_ = 0;
};

}  // namespace dwcp::libvirt
