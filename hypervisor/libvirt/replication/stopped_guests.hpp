// Snapshots of guests that are shut off. They read the images without a lock, so `virsh start` and qemu-img are never
// held up; a snapshot fails instead if a file's stamp has changed by the time it is closed.
//
// Marks stay valid while the stamps do. Their record is below /run, because device numbers and counters are per boot:
//
//   stopped-UUID   DISKS_HASH, then one line "MARK STATE_HASH" for each mark
#pragma once

#include "engine/replication/port.hpp"
#include "hypervisor/libvirt/replication/context.hpp"

namespace dwcp::libvirt::replicas {

class StoppedGuests {
 public:
  explicit StoppedGuests(Context& context) : context_(context) {}

  // Null if the guest is active.
  Task<std::shared_ptr<replication::Snapshot>> snapshot(VmId vm, replication::SnapshotOptions options);
  Task<bool> is_unchanged(VmId vm, replication::Mark since);
  // Blocking.
  void forget(virDomainPtr domain);

 private:
  struct Opening;
  std::shared_ptr<Opening> add_mark(virConnectPtr connection, const VmId& vm,
                                    const replication::SnapshotOptions& options);

  Context& context_;
  std::mutex mutex_;  // for changes of records
};

}  // namespace dwcp::libvirt::replicas
