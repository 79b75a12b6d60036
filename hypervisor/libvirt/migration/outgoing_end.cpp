// The end of an outgoing migration: its sockets and libvirt's job.
#include <boost/asio/basic_stream_socket.hpp>

#include "hypervisor/libvirt/daemon/guests.hpp"
#include "hypervisor/libvirt/daemon/migration_job.hpp"
#include "hypervisor/libvirt/migration/outgoing.hpp"
#include "hypervisor/libvirt/relay/lanes.hpp"
#include "hypervisor/libvirt/relay/unblock.hpp"

namespace dwcp::libvirt {
namespace {

constexpr Duration call_off_patience = std::chrono::minutes(2);

}  // namespace

void Departure::close_disks() {
  if (disk_listener_) disk_listener_->close();
  for (const auto& disk : disk_sockets_)
    if (const auto socket = disk.lock()) disconnect(platform_, *socket);
}

void Departure::close_sockets() {
  ErrorCode ignored;
  rpc_listener_.close();
  if (source_listener_) source_listener_->close();
  stream_listener_.close();
  close_disks();
  channels_.drain_all();
  for (const auto& stream : streams_)
    if (const auto socket = stream.lock(); socket && !channels_.contains(socket)) disconnect(platform_, *socket);
  if (direct_) direct_->shut_down();
  if (rpc_client_) rpc_client_->close(ignored);
}

Task<void> Departure::call_off() {
  called_off_ = true;
  changed_.notify_all();
  const auto abort = [vm = vm_](virConnectPtr connection) {
    // No job, no guest: the migration has ended by itself, or has not begun.
    if (const Domain domain = look_up(connection, vm)) abort_job(domain.get());
  };
  // A QEMU that waits for the greeting of a disk's server answers nothing, and libvirt aborts no job meanwhile.
  close_disks();
  // Nor does one that is blocked in its last round.
  if (!call_.ended() && !at_rest() && !stop_.when()) {
    std::vector<std::shared_ptr<Socket>> streams;
    for (const auto& stream : streams_)
      if (auto socket = stream.lock()) streams.push_back(std::move(socket));
    co_await unblock_qemu(platform_, std::move(streams), calls_.insist(platform_, abort));
  }
  close_sockets();
  co_await has_ended_by(platform_.now() + MultifdChannels::drain_time);
  channels_.forget_all();
  close_sockets();
  while (is_suspending_) co_await changed_.wait();  // it must not pause the guest after the rollback
  const TimePoint deadline = platform_.now() + call_off_patience;
  bool ended = co_await is_over_or_stuck();
  if (!ended) ended = co_await has_ended_by(deadline);
  if (!ended) throw Error(Errc::hypervisor_failed, "libvirt did not end the migration of guest '" + vm_.text + "'");
  paths_.remove();
  if (is_caused_by_stale_mirror(restart_reason_)) co_await clear_stale_mirrors();
}

// A failure must not hold up the rollback.
Task<void> Departure::clear_stale_mirrors() {
  const auto remove = [vm = vm_, disks = disks_](virConnectPtr connection) {
    remove_stale_mirrors(must_find(connection, vm).get(), disks);
  };
  try {
    co_await calls_.run(remove);
  } catch (const Error& error) {
    platform_.record("libvirt.stale_mirror_kept", {{"vm", vm_.text}, {"reason", error.what()}});
  }
}

Task<void> Departure::let_go() {
  close_sockets();
  const bool ended = co_await has_ended_by(platform_.now() + call_off_patience);
  if (!ended)
    throw Error(Errc::hypervisor_failed, "libvirt did not end the interrupted migration of guest '" + vm_.text + "'");
  paths_.remove();
}

Task<bool> Departure::conclude(Duration patience) {
  const bool ended = co_await has_ended_by(platform_.now() + patience);
  if (!ended) co_return false;
  close_sockets();
  paths_.remove();
  const bool has_succeeded = call_.failure().empty();
  co_return has_succeeded;
}

Outgoing::~Outgoing() {
  if (departure_->at_rest()) return;
  scope_.spawn([](std::shared_ptr<Departure> departure) -> Task<void> {
    try {
      co_await departure->call_off();
    } catch (const Error&) {
      // resume() of the guest, which comes next, waits for the same end and says the same
    }
  }(departure_));
}

}  // namespace dwcp::libvirt
