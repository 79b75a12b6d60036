#include "hypervisor/libvirt/host/tripwire.hpp"

#include <fcntl.h>

#include <csignal>
#include <fstream>
#include <string>

#include "engine/base/assert.hpp"
#include "engine/base/error.hpp"

namespace dwcp::libvirt {

Tripwire::Tripwire(pid_t process) {
  DWCP_ASSERT(process > 0, process);  // other values name process groups
  pair_.enclose(pair_.ours());
  if (::fcntl(pair_.ours(), F_SETOWN, process) != 0 || ::fcntl(pair_.ours(), F_SETSIG, SIGSTOP) != 0 ||
      ::fcntl(pair_.ours(), F_SETFL, O_ASYNC) != 0)
    throw Error(Errc::hypervisor_failed,
                "fencing QEMU process " + std::to_string(process) + ": " + std::generic_category().message(errno));
}

void Tripwire::disarm() const {
  ::fcntl(pair_.ours(), F_SETFL, 0);
  // The owner is 0 once the process has ended, even if its number is in use again.
  if (const pid_t process = ::fcntl(pair_.ours(), F_GETOWN); process > 0) ::kill(process, SIGCONT);
}

bool is_process_stopped(pid_t process) {
  std::ifstream status("/proc/" + std::to_string(process) + "/status");
  for (std::string line; std::getline(status, line);)
    if (line.starts_with("State:")) return line.starts_with("State:\tT");
  return false;
}

}  // namespace dwcp::libvirt
