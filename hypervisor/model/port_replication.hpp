// The Replicating interface of a modelled host.
#pragma once

#include "hypervisor/model/host_state.hpp"
#include "hypervisor/model/replica_access.hpp"

namespace dwcp::model {

class GuestHost::ReplicationPort : public replication::Replicating {
 public:
  ReplicationPort(std::shared_ptr<State> host, platform::Platform& agent) : host_(std::move(host)), agent_(agent) {}

  Task<void> recover_replication() override;
  platform::Storage& spool_storage() override { return agent_.storage(); }
  Task<ByteVector> spool_key(replication::Manifest manifest, std::size_t disk) override;

  Task<void> check_replicable(VmId vm) override;
  Task<std::shared_ptr<replication::Snapshot>> snapshot(VmId vm, replication::SnapshotOptions options) override;
  Task<bool> is_unchanged(VmId vm, replication::Mark since) override;
  Task<void> stop_tracking(VmId vm) override;

  Task<std::shared_ptr<replication::Images>> open_replica(replication::Manifest manifest,
                                                          std::vector<std::string> required) override;
  Task<void> demote(replication::Manifest manifest) override;
  Task<std::string> failover_obstacle(replication::Manifest manifest) override;
  Task<void> promote(replication::Manifest manifest) override;
  Task<void> start_defined(VmId vm, std::string uuid) override;
  Task<void> remove_replica(std::string uuid) override;
  Task<std::vector<replication::PreservedDisks>> preserved() override;
  Task<void> discard_preserved(std::string uuid) override;
  Task<std::shared_ptr<replication::DrillGuest>> open_drill(replication::Manifest manifest) override;
  Task<std::vector<replication::ImageStamp>> stamp_replica(std::string uuid) override;
  replication::ScrubBudget scrub_budget() override;
  replication::Manifest renamed(replication::Manifest point, const VmId& name) override;
  Task<std::string> copy_obstacle(std::string uuid) override;
  Task<std::shared_ptr<replication::Images>> copy_replica(replication::Manifest manifest, Duration time_limit) override;
  Task<void> promote_copy(replication::Manifest manifest) override;
  Task<void> remove_copy(std::string uuid) override;
  Task<void> rename_image(std::string uuid, std::string from, std::string to) override;
  Task<void> remove_image(std::string uuid, std::string image) override;
  Task<std::shared_ptr<replication::Disks>> read_replica(std::string uuid, std::string image, Bytes size) override;

 private:
  // Runs `action` subject to GuestHost::set_answers().
  Task<void> through_daemon(std::function<void()> action);
  std::shared_ptr<replication::Snapshot> take_snapshot(const VmId& vm, const replication::SnapshotOptions& options);
  std::shared_ptr<replication::Snapshot> take_stopped_snapshot(const VmId& vm,
                                                               const replication::SnapshotOptions& options);
  replication::Manifest stopped_manifest(const VmId& vm) const;
  // Returns the guest's name in the catalogue. Throws Error if the manifest does not describe that guest.
  VmId validate(const replication::Manifest& manifest) const;
  // Throws Error unless the replica exists, is closed, and has the manifest's disks.
  State::Replica& closed_replica(const replication::Manifest& manifest);
  ImageAccess lock_replica(const replication::Manifest& manifest);
  // The set that has this image, or would have it. Null if there is none.
  ReplicaImages* set_of(const std::string& uuid, const std::string& image);
  // Copies of the images that hold the manifest's disks, with its sizes. Throws Error(not_found).
  std::shared_ptr<ReplicaImages> copy_images(const replication::Manifest& manifest);
  void define_from(const replication::Manifest& manifest, const std::string& replica);
  void check_inactive(const VmId& vm) const;
  std::string memory_obstacle(const VmId& listed) const;

  std::shared_ptr<State> host_;
  platform::Platform& agent_;
};

}  // namespace dwcp::model
