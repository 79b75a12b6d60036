// Starts guests from this host's replicas. The decision is stored before the registry is asked, and every later step
// can be repeated, so a failover survives a restart of the agent. Callers hold the replica's mutex.
#pragma once

#include "engine/node/replication/context.hpp"

namespace dwcp::node {

class ReplicaFailovers {
 public:
  explicit ReplicaFailovers(ReplicationContext& context)
      : context_(context), counting_(std::make_shared<platform::Mutex>(context.platform, context.platform.control())) {}

  // Whether the guest has lost its host, and the operator has asked for automatic failover.
  bool is_orphaned(const ReplicationPolicy& policy);
  // These two acquire the ownership.
  Task<void> begin_automatic(HostedReplicaPtr hosted);
  Task<replication::RecoveryPoint> begin_manual(HostedReplicaPtr hosted, FailoverRequest request);
  // Completes the stored promotion, or drops it if the registry has decided otherwise. An undo that fails before it has
  // touched the guest is dropped too.
  Task<void> complete(HostedReplicaPtr hosted);

 private:
  Task<void> update_census();
  Task<void> require_no_copy(const replication::ReplicaIndex& index);
  bool is_planned(const acp::Guest& entry, const VmId& vm, bool confirm_lost) const;
  Task<void> preflight(HostedReplicaPtr hosted, replication::Promotion promotion, Duration check_time);
  Task<void> check_point(HostedReplicaPtr hosted, replication::Promotion promotion, Duration check_time);
  Task<void> power_off_for(HostedReplicaPtr hosted, replication::Promotion undo);
  Task<replication::RecoveryPoint> amend(HostedReplicaPtr hosted, replication::Promotion wanted, bool selects_point);
  Task<void> become_replica(std::string guest);
  Task<void> run_steps(HostedReplicaPtr hosted);
  Task<void> roll_back(HostedReplicaPtr hosted, std::string reason);
  Task<void> restore(HostedReplicaPtr hosted, replication::Promotion& promotion);
  Task<void> finish(HostedReplicaPtr hosted);
  Task<void> store(HostedReplicaPtr hosted, std::optional<replication::Promotion> promotion);
  bool is_granted(const replication::ReplicaIndex& index) const;
  Task<void> wait_for_start_order(unsigned order);
  Task<void> start(HostedReplicaPtr hosted);
  Task<void> run_hook(const replication::ReplicaIndex& index, std::string name);

  ReplicationContext& context_;
  std::shared_ptr<platform::Mutex> counting_;
  Census census_;  // shared by the guests of a lost site
  TimePoint census_expires_;
};

}  // namespace dwcp::node
