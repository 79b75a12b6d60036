// The MarkCarrier of a host.
#pragma once

#include <deque>
#include <map>

#include "hypervisor/libvirt/replication/context.hpp"
#include "hypervisor/libvirt/replication/mark_carrier.hpp"
#include "hypervisor/libvirt/replication/mark_transfer.hpp"

namespace dwcp::libvirt::replicas {

class MarkHandover final : public MarkCarrier {
 public:
  explicit MarkHandover(Context& context) : context_(context) {}

  bool has_marks(const VmId& vm) override;
  Task<void> send_marks(VmId vm, std::shared_ptr<migration::Pipe> pipe) override;
  Task<void> expect_marks(VmId vm) override;
  Task<void> receive_marks(VmId vm, std::shared_ptr<migration::Pipe> pipe) override;

  // Before a snapshot: waits briefly for marks that are on their way. Later ones are ignored.
  Task<void> await_marks(VmId vm);
  // The guest's last export. If that migration was rolled back, the mark is still older than any later departure.
  // An agent that has forgotten it only compares the disks.
  std::optional<DepartedGuest> departure_of(const std::string& uuid) const;

 private:
  enum class Arrival : std::uint8_t { expected, importing };
  Task<bool> tolerate(VmId vm, Task<void> step);
  Task<void> send(VmId vm, std::shared_ptr<migration::Pipe> pipe);
  Task<void> receive(VmId vm, std::shared_ptr<migration::Pipe> pipe);

  Context& context_;
  std::map<VmId, Arrival> arrivals_;
  std::deque<DepartedGuest> departures_;  // oldest first
};

}  // namespace dwcp::libvirt::replicas
