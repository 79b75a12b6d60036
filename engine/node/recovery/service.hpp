// One host's part in replication, and the operator's requests. `guest` is a UUID. Requests throw Error with a remedy,
// Error(refused) on the wrong host.
#pragma once

#include "engine/node/replication/requests.hpp"

namespace dwcp::amst {
class Session;
}

namespace dwcp::node {

class ArchiveUploads;
class BucketRecoveries;
class FailoverJobs;
class LocalHost;
class ReplicationWorker;

class ReplicationService {
 public:
  // The node has a registry, and outlives this object.
  explicit ReplicationService(LocalHost& node);

  // On any host. Not valid across a suspension.
  const PolicyTable& policies();
  // This host's part, by UUID. A replica may have no policy.
  std::map<std::string, replication::SourceStatus> sources() const;
  std::map<std::string, ReplicaStatus> replicas() const;
  const std::vector<replication::PreservedDisks>& preserved() const;
  // The error of each guest's last failover hook, or an empty text. It is not kept over a restart of the agent.
  const std::map<std::string, std::string>& hook_failures() const;
  // How many guests its failovers and recoveries have started since the agent's start.
  std::uint64_t guests_started() const;

  // On the guest's host. The first starts replication, or replaces its settings.
  Task<ReplicationPolicy> replicate(VmId vm, NodeId to, ReplicationSettings settings);
  void verify(const std::string& guest);
  // Null unless this host replicates the guest to that kind of sink. Not valid across a suspension.
  ReplicationWorker* worker(const std::string& guest, bool bucket) const;
  // On any host. Ends automatic failover too. The replica's host deletes the replica.
  Task<void> stop(std::string guest);

  // On the replica's host. The first returns once this host owns the guest; the policy's primary changes once it runs.
  Task<replication::RecoveryPoint> failover(std::string guest, FailoverRequest request);
  // Starts a job that fails over once `precondition` has returned, and returns the newest point so far.
  Task<replication::RecoveryPoint> failover_after(std::function<Task<void>()> precondition, std::string guest,
                                                  FailoverRequest request);
  const FailoverJobs& jobs() const;
  // Starts a full check of the replica against its digests.
  Task<void> scrub(std::string guest);
  // On the host that the guest has failed over to. Deletes the recovery points that were kept.
  Task<void> commit_failover(std::string guest);
  // Returns the running drill.
  replication::DrillResult drill(const std::string& guest, DrillRequest request);
  // Deletes this host's preserved disks of the guest, and a replica that no policy refers to.
  Task<void> discard(std::string guest);

  // Object storage (engine/node/archives). The last two throw Error(refused) until replication is ready.
  ArchiveUploads& archives();
  Task<void> replicate_to_bucket(VmId vm, std::string url, ReplicationSettings settings);
  BucketRecoveries& recoveries();

  // For the node.
  Task<void> run();
  // True while that is not known yet.
  bool is_failing_over(const std::string& guest);
  static bool accepts(ByteSpan first_message);
  void accept(std::shared_ptr<amst::Session> session, ByteSpan first_message);
  // Returns once the guest, which has a migration job, has no snapshot.
  Task<void> yield_to_migration(std::string guest);

 private:
  Task<void> await_and_fail_over(std::function<Task<void>()> precondition, std::string guest, FailoverRequest request);

  struct Parts;
  std::shared_ptr<Parts> parts_;
};

}  // namespace dwcp::node
