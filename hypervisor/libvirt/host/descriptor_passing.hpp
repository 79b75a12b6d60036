// File descriptors in UNIX sockets. A descriptor stays open for as long as it waits in a socket's receive queue.
#pragma once

#include <array>

namespace dwcp::libvirt {

// Sends a copy of the descriptor with one byte, without waiting. Returns 0, or errno.
int try_send_descriptor(int socket, int descriptor);
// The counterpart. Returns -1 if no descriptor waits.
int try_receive_descriptor(int socket);

// A connected pair, of which one end is meant for another process. Throws Error(hypervisor_failed).
class SocketPair {
 public:
  SocketPair();
  ~SocketPair();
  SocketPair(const SocketPair&) = delete;
  SocketPair& operator=(const SocketPair&) = delete;

  int ours() const { return ends_[0]; }
  int theirs() const { return ends_[1]; }
  void close_theirs();
  // Keeps `descriptor` open until the last copy of theirs() is closed.
  void enclose(int descriptor) const;

 private:
  std::array<int, 2> ends_{-1, -1};
};

}  // namespace dwcp::libvirt
