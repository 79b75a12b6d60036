// One libvirt pull backup, which gives all disks of a guest at one instant. Blocking; thread-safe.
#pragma once

#include "hypervisor/libvirt/replication/guest_state.hpp"
#include "hypervisor/libvirt/replication/monitor.hpp"
#include "hypervisor/libvirt/replication/nbd_client.hpp"
#include "hypervisor/libvirt/replication/scratch.hpp"

namespace dwcp::libvirt::replicas {

// These two throw Error(refused) with the reason.
void require_replicable(virDomainPtr domain, const Definition& live);
void check_replicable(virConnectPtr connection, const VmId& vm);
// Manifest::state. `live` has the disks that are attached now.
ByteVector capture_state(virDomainPtr domain, const Definition& live);
// Ends the backups and freezes that this agent or an earlier run has left. Returns what went wrong.
std::vector<std::string> end_all_backups(virConnectPtr connection, const Context& context,
                                         const ScratchDirectory& scratch);

class Backup {
 public:
  Backup(Context& context, ScratchDirectory& scratch) : context_(context), scratch_(scratch) {}

  // Call end() even if this throws.
  void begin(virConnectPtr connection, const VmId& vm, const replication::SnapshotOptions& options);
  // Throws Error(storage_full); the backup must then end at once.
  void allocate_ahead();
  // Throws unless the backup has kept its instant until now.
  void verify(virConnectPtr connection);
  // Idempotent. Leaves other people's jobs and freezes alone.
  void end(virConnectPtr connection);

  // Constant after begin().
  const Manifest& manifest() const { return manifest_; }
  std::string warning() const;
  bool is_paused() const { return paused_; }
  bool is_tracked(std::size_t disk) const { return bitmaps_.contains(disk); }
  const std::shared_ptr<NbdClient>& bitmap(std::size_t disk) const { return bitmaps_.at(disk); }
  const std::shared_ptr<NbdClient>& client(std::size_t disk) const { return clients_.at(disk); }

 private:
  std::string prepare(virDomainPtr domain, const Definition& live);
  void start(virDomainPtr domain, const std::string& request);
  void connect(virDomainPtr domain);

  Context& context_;
  ScratchDirectory& scratch_;
  std::mutex mutex_;
  bool ended_ = false, paused_ = false;
  bool direct_ = false;  // see direct_backup.hpp
  Manifest manifest_;
  std::vector<TrackedNode> nodes_;
  std::vector<fs::path> scratch_files_;
  std::vector<std::string> scratch_nodes_;
  std::map<std::size_t, std::shared_ptr<NbdClient>> clients_, bitmaps_;  // by disk
};

}  // namespace dwcp::libvirt::replicas
