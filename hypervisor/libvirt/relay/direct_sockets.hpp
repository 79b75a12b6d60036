// Controls the source QEMU's own connections on the direct path. In its last round QEMU answers no command, so only
// its sockets can end a migration that is stuck.
#pragma once

#include <sys/types.h>
#include <filesystem>
#include "engine/base/units.hpp"
#include "engine/platform/endpoint.hpp"

namespace dwcp::libvirt {

bool can_control_sockets(pid_t process);

class DirectSockets {
 public:
  // `channels`: of multifd. The main connection comes on top.
  DirectSockets(pid_t qemu, platform::Endpoint to, unsigned channels, unsigned dscp)
      : qemu_(qemu), to_(std::move(to)), channels_(channels), dscp_(dscp) {}

  const platform::Endpoint& destination() const { return to_; }
  bool were_opened() const { return found_ > 0; }
  // Applies timeouts, the DSCP and `rate` (0: no limit). Call it regularly: it does nothing if nothing is new.
  void configure(BitRate rate);
  void shut_down() const;

  // Writes a file into the migration's directory, so that a restarted agent can end the connections.
  void record(const std::filesystem::path& directory) const;
  // Does so for all directories below `parent`.
  static void shut_down_recorded(const std::filesystem::path& parent);

 private:
  const pid_t qemu_;
  const platform::Endpoint to_;
  const unsigned channels_, dscp_;
  unsigned found_ = 0;
  BitRate rate_{0};
};

}  // namespace dwcp::libvirt
