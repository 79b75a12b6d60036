// Looks after the replicas on this host: admits their rounds, fails them over and deletes them, as the registry says.
#pragma once

#include "engine/node/replication/failovers.hpp"

namespace dwcp::node {

class ReplicaKeeper {
 public:
  ReplicaKeeper(ReplicationContext& context, ReplicaFailovers& failovers) : context_(context), failovers_(failovers) {}

  Task<void> load();
  // Several times a second. Work runs in `scope`.
  void tick(platform::Scope& scope);
  Task<ByteVector> handle(NodeId peer, bool extended, replication::RequestHeader header, Slice body);
  Task<void> discard(std::string guest);
  Task<void> commit_failover(std::string guest);

  std::map<std::string, ReplicaStatus> status() const;
  const std::vector<replication::PreservedDisks>& preserved() const { return preserved_; }

 private:
  Task<void> recover_jobs();
  Task<void> run_commit(std::string guest);
  bool may_send(const NodeId& peer, const std::string& guest);
  bool is_obsolete(const std::string& guest);
  Duration time_left(const HostedReplica& kept) const;
  Task<void> tend(HostedReplicaPtr hosted);
  Task<void> step(HostedReplicaPtr hosted);
  Task<std::string> find_obstacle(HostedReplicaPtr hosted);

  ReplicationContext& context_;
  ReplicaFailovers& failovers_;
  std::vector<replication::PreservedDisks> preserved_;
};

}  // namespace dwcp::node
