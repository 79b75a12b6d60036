// The snapshots of this host's guests. A guard ends each one that is abandoned, too old or short of scratch space.
#pragma once

#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/replication/backup.hpp"
#include "hypervisor/libvirt/replication/mark_handover.hpp"
#include "hypervisor/libvirt/replication/stopped_guests.hpp"

namespace dwcp::libvirt::replicas {

struct GuardedBackup;

class Snapshots {
 public:
  explicit Snapshots(Context& context);
  // Blocks until no backup is left: nobody would watch its scratch space.
  ~Snapshots();
  Snapshots(const Snapshots&) = delete;
  Snapshots& operator=(const Snapshots&) = delete;

  MarkHandover& mark_carrier() { return handover_; }
  Task<void> recover();
  Task<std::shared_ptr<replication::Snapshot>> take(VmId vm, replication::SnapshotOptions options);
  Task<bool> is_unchanged(VmId vm, replication::Mark since) { return stopped_.is_unchanged(std::move(vm), since); }
  Task<void> stop_tracking(VmId vm);

 private:
  Task<void> end_previous(VmId vm);

  Context& context_;
  ScratchDirectory scratch_;
  StoppedGuests stopped_;
  MarkHandover handover_;
  std::map<VmId, std::weak_ptr<GuardedBackup>> latest_;
  platform::Scope guards_;
};

}  // namespace dwcp::libvirt::replicas
