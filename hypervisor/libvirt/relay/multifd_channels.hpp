// The source's multifd channels. If one fails while QEMU synchronises them, another can exit without waking the
// migration thread (multifd_send_sync_main), which then hangs for ever, and the guest with it. A held QEMU synchronises
// all the time. So a migration is ended through its main stream, and the channels are drained until QEMU closes them,
// also when the agent dies.
#pragma once

#include <boost/asio/basic_stream_socket.hpp>
#include <map>

#include "hypervisor/libvirt/host/stream_guard.hpp"
#include "hypervisor/libvirt/relay/sockets.hpp"

namespace dwcp::libvirt {

class MultifdChannels {
 public:
  static constexpr std::chrono::seconds drain_time{5};  // longer than the main stream's

  // Throws as StreamGuard::lease().
  void add(const std::shared_ptr<Socket>& socket, const StreamGuard& guard) {
    leases_[socket] = guard.lease(socket->native_handle(), drain_time);
  }
  bool contains(const std::shared_ptr<Socket>& socket) const { return leases_.contains(socket); }
  // What is drained is lost, so the migration must not complete afterwards, unless the channel has ended.
  void drain(const std::weak_ptr<Socket>& socket) {
    if (const auto found = leases_.find(socket); found != leases_.end()) found->second.reset();
  }
  void drain_all() {
    for (auto& [socket, lease] : leases_) lease.reset();
  }
  void forget_all() { leases_.clear(); }

 private:
  std::map<std::weak_ptr<Socket>, std::unique_ptr<StreamLease>, std::owner_less<>> leases_;
};

}  // namespace dwcp::libvirt
