// Runs the replication loop of one guest and one sink, for as long as its policy and this host's ownership last.
#pragma once

#include "engine/node/replication/context.hpp"
#include "engine/replication/loop.hpp"

namespace dwcp::node {

class ReplicationWorker : public replication::Sink {
 public:
  // `spool` names the sink's spool file, which is removed at the end.
  ReplicationWorker(ReplicationContext& context, ReplicationPolicy initial, std::string spool, Duration backoff_max);
  ReplicationWorker(const ReplicationWorker&) = delete;
  ReplicationWorker& operator=(const ReplicationWorker&) = delete;

  // Returns once the worker is not wanted any more, and has cleaned up.
  Task<void> run();
  // About every second.
  void tick();
  virtual bool is_wanted() const;

  ReplicationPolicy policy;  // the last one that was wanted
  replication::Source source;
  replication::Loop loop;

 protected:
  // Null if the guest is not replicated to a sink of this kind.
  virtual const ReplicationPolicy* stored_policy() const = 0;
  // Starts the sink's own tasks beside the loop.
  virtual void start(platform::Scope& /*scope*/) {}
  Task<bool> is_guest_active() override;

  ReplicationContext& context_;

 private:
  const std::string spool_;
};

}  // namespace dwcp::node
