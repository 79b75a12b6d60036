// Keeps QEMU's main stream behind the pages of its parallel ones.
//
// Where the main stream marks the end of a step, the destination's QEMU waits in its main loop until every parallel
// stream has brought its pages up to there (multifd_recv_sync_main() in its migration/multifd.c). That loop also serves
// the disks: a main stream that is ahead keeps their copies standing still, and they fall behind.
#pragma once

#include "engine/migration/hypervisor.hpp"
#include "engine/platform/event.hpp"
#include "hypervisor/libvirt/relay/sockets.hpp"

namespace dwcp::libvirt {

class StreamOrder : public std::enable_shared_from_this<StreamOrder> {
 public:
  // Pages that stand still for longer may be waiting for the main stream, at the destination.
  static constexpr Duration patience = std::chrono::milliseconds(200);

  explicit StreamOrder(platform::Platform& platform) : platform_(platform), moved_(platform, platform.control()) {}

  // The pipe of a parallel stream, which is given all that is read from `socket`.
  std::shared_ptr<migration::Pipe> leading(const std::shared_ptr<Socket>& socket,
                                           std::shared_ptr<migration::Pipe> pipe);
  // That of the main stream: what it is given waits for what QEMU has written to the others until then.
  std::shared_ptr<migration::Pipe> following(std::shared_ptr<migration::Pipe> pipe);

 private:
  class Leading;
  class Following;
  struct Parallel {
    std::weak_ptr<Socket> socket;
    std::uint64_t read = 0, given = 0;  // bytes: from the socket, and to the pipe

    std::uint64_t written() const;  // by QEMU
  };

  Task<void> after_pages();

  platform::Platform& platform_;
  std::vector<Parallel> parallel_;
  platform::Event moved_;
};

}  // namespace dwcp::libvirt
