// Runs the rounds of this host's replicated guests, and the links that they use.
#pragma once

#include "engine/node/replication/context.hpp"
#include "engine/replication/round.hpp"

namespace dwcp::node {

class ReplicationSources {
 public:
  explicit ReplicationSources(ReplicationContext& context) : context_(context) {}

  // About every second: starts what the policies call for in `scope`.
  void tick(platform::Scope& scope);
  std::map<std::string, replication::SourceStatus> status() const;
  void verify(const std::string& guest);
  bool has_snapshot(const std::string& guest) const;

 private:
  struct Worker {
    replication::Source source;
    NodeId target;
    TimePoint since;
  };

  bool is_wanted(const Worker& worker);
  Task<void> run_worker(Worker& worker, replication::Link& link);
  Task<void> run_rounds(Worker& worker, replication::Link& link, const platform::Scope& scope);
  Task<void> run_round(Worker& worker, replication::Link& link);
  Task<void> follow_guest(std::string guest);
  void check_rpo(Worker& worker);
  Task<std::shared_ptr<amst::Session>> dial(NodeId host);
  void share_bandwidth(const NodeId& host, replication::Link& link);

  ReplicationContext& context_;
  std::map<std::string, Worker> workers_;
  std::map<NodeId, replication::Link> links_;
  std::map<NodeId, Bytes> sharing_;  // links that take part in the bandwidth shares, and what they had delivered before
};

}  // namespace dwcp::node
