// The Replicating and Caching ports over libvirt. They share threads and the spool directory.
#pragma once

#include "engine/cache/port.hpp"
#include "engine/replication/port.hpp"
#include "hypervisor/libvirt/config.hpp"
#include "hypervisor/libvirt/xml/disk.hpp"

namespace dwcp::libvirt {

class Failover;
class MarkCarrier;
namespace replicas {
class Context;
}

class HostReplication : public replication::Replicating, public cache::Caching {
 public:
  HostReplication(platform::Platform& platform, Config config, Failover& failover);
  ~HostReplication() override;
  HostReplication(const HostReplication&) = delete;
  HostReplication& operator=(const HostReplication&) = delete;

  Task<void> recover_replication() override;
  platform::Storage& spool_storage() override;
  Task<ByteVector> spool_key(replication::Manifest manifest, std::size_t disk) override;
  Task<void> check_replicable(VmId vm) override;
  Task<std::shared_ptr<replication::Snapshot>> snapshot(VmId vm, replication::SnapshotOptions options) override;
  Task<bool> is_unchanged(VmId vm, replication::Mark since) override;
  Task<void> stop_tracking(VmId vm) override;
  Task<std::shared_ptr<replication::Images>> open_replica(replication::Manifest manifest,
                                                          std::vector<std::string> required) override;
  Task<void> demote(replication::Manifest manifest) override;
  Task<void> await_marks(VmId vm) override;
  replication::Mark departure_mark(const std::string& uuid) override;
  std::vector<std::string> take_unchanged_disks(const std::string& uuid) override;
  Task<std::string> failover_obstacle(replication::Manifest manifest) override;
  Task<void> promote(replication::Manifest manifest) override;
  Task<void> start_defined(VmId vm, std::string uuid) override;
  Task<void> remove_replica(std::string uuid) override;
  Task<std::vector<replication::PreservedDisks>> preserved() override;
  Task<void> discard_preserved(std::string uuid) override;
  Task<std::shared_ptr<replication::DrillGuest>> open_drill(replication::Manifest manifest) override;
  Task<std::vector<replication::ImageStamp>> stamp_replica(std::string uuid) override;
  replication::ScrubBudget scrub_budget() override;
  Task<Bytes> spool_shortfall() override;
  replication::Manifest renamed(replication::Manifest point, const VmId& name) override;
  Task<std::string> copy_obstacle(std::string uuid) override;
  Task<std::shared_ptr<replication::Images>> copy_replica(replication::Manifest manifest, Duration time_limit) override;
  Task<void> promote_copy(replication::Manifest manifest) override;
  Task<void> remove_copy(std::string uuid) override;
  Task<void> rename_image(std::string uuid, std::string from, std::string to) override;
  Task<void> remove_image(std::string uuid, std::string image) override;
  Task<std::shared_ptr<replication::Disks>> read_replica(std::string uuid, std::string image, Bytes size) override;

  platform::Storage& cache_storage() override { return spool_storage(); }
  Task<std::shared_ptr<cache::ImageScan>> scan_image(std::string image) override;

  // Null on a host that replicates nothing.
  MarkCarrier* mark_carrier();

  replicas::Context& context();

 private:
  struct Parts;
  Parts& parts();  // starts the threads at its first call

  std::function<std::unique_ptr<Parts>()> make_parts_;
  std::unique_ptr<Parts> parts_;
  Failover& failover_;
};

}  // namespace dwcp::libvirt
