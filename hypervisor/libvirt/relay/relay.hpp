// Carries the bytes of one socket through one pipe, both ways, until both directions have ended.
#pragma once

#include <atomic>

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/libvirt/relay/sockets.hpp"

namespace dwcp::libvirt {

class StreamSpool;

// Runs a task beside others that its failure must not end: the failure is recorded. Not its cancellation.
Task<void> alone(platform::Platform& platform, std::string what, Task<void> task);

// What pipes are for.
//   stream    QEMU's main one, where it is carried as it is; parallel: the others, with the pages
enum class Purpose : std::uint8_t {
  rpc = 1,
  return_path = 2,
  disk = 3,
  stream = 4,
  parallel = 5,
  disk_difference = 6,
  marks = 7
};

// A pipe is seen by the peer when its first byte comes. Where the other end of a connection speaks first (NBD), the
// connection must be made there before: so the side that opens a pipe writes one byte that the relay takes off again.
Task<void> announce(migration::Pipe& pipe);
Task<void> take_announcement(migration::Pipe& pipe);

// True while the switchover is far away, so that full pieces matter more than latency.
using InBulk = std::atomic<bool>;

// Of two announced sides. A broken socket ends its direction, and what the peer still sends is read and dropped.
// Runs on the socket's executor, where `pipe` must be usable (lanes.hpp). `spool` is that of the socket.
Task<void> relay(platform::Platform& platform, std::shared_ptr<Socket> socket, std::shared_ptr<migration::Pipe> pipe,
                 const InBulk* in_bulk = nullptr, std::shared_ptr<StreamSpool> spool = nullptr);
// One direction of it.
Task<void> socket_to_pipe(platform::Platform& platform, std::shared_ptr<Socket> socket,
                          std::shared_ptr<migration::Pipe> pipe, const InBulk* in_bulk = nullptr,
                          std::shared_ptr<StreamSpool> spool = nullptr);
Task<void> pipe_to_socket(std::shared_ptr<migration::Pipe> pipe, std::shared_ptr<Socket> socket);

}  // namespace dwcp::libvirt
