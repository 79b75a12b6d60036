// Replicates this host's guests to other hosts, and keeps the links that they use.
#pragma once

#include "engine/node/replication/worker.hpp"
#include "engine/replication/upload.hpp"

namespace dwcp::node {

class ReplicationSources {
 public:
  explicit ReplicationSources(ReplicationContext& context) : context_(context) {}

  // About every second: starts what the policies call for in `scope`.
  void tick(platform::Scope& scope);
  std::map<std::string, replication::SourceStatus> status() const;
  void verify(const std::string& guest);
  bool has_snapshot(const std::string& guest) const;
  // Null unless this host replicates the guest. Not valid across a suspension.
  ReplicationWorker* worker(const std::string& guest) const;

 private:
  class Worker;

  Task<void> run_worker(std::shared_ptr<ReplicationWorker> worker);
  Task<std::shared_ptr<amst::Session>> dial(NodeId host);
  void share_bandwidth(const NodeId& host, replication::Link& link);

  ReplicationContext& context_;
  std::map<NodeId, replication::Link> links_;
  std::map<std::string, std::shared_ptr<ReplicationWorker>> workers_;
  std::map<NodeId, Bytes> sharing_;  // links that take part in the bandwidth shares, and what they had delivered before
};

}  // namespace dwcp::node
