// Checks this host's replicas against their digests, one at a time and within the host's I/O budget.
#pragma once

#include "engine/node/replication/context.hpp"

namespace dwcp::node {

class ReplicaScrubs {
 public:
  explicit ReplicaScrubs(ReplicationContext& context) : context_(context) {}

  // Several times a second. Work runs in `scope`.
  void tick(platform::Scope& scope);
  // Starts a full check now, which ignores the budget.
  Task<void> request(HostedReplicaPtr hosted);

 private:
  HostedReplicaPtr next_replica() const;
  Task<void> run();
  Task<void> step(HostedReplicaPtr hosted, Bytes& read);

  ReplicationContext& context_;
  bool running_ = false;
};

}  // namespace dwcp::node
