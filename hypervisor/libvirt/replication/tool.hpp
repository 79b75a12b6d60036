// Runs qemu-img and qemu-nbd. Blocking.
#pragma once

#include <sys/types.h>

#include <optional>

#include "hypervisor/libvirt/replication/files.hpp"

namespace dwcp::libvirt::replicas {

// A child process. It is killed with this object, and when the creating thread or the agent ends: an orphan would keep
// its image locked. It inherits none of the agent's descriptors.
class Tool {
 public:
  // Each nonempty passphrases[N] becomes the secret object "keyN", passed in memory and not in an argument.
  // `launcher` precedes the command.
  Tool(std::vector<std::string> command, const std::vector<std::string>& passphrases,
       const std::vector<std::string>& launcher = {});
  ~Tool();
  Tool(const Tool&) = delete;
  Tool& operator=(const Tool&) = delete;

  bool has_exited();
  // Throws Error(storage_failed) or Error(storage_full) with the tool's message, unless it succeeds.
  void wait();

 private:
  std::string name_;
  Descriptor errors_;
  pid_t pid_ = 0;
  std::optional<int> status_;
};

}  // namespace dwcp::libvirt::replicas
