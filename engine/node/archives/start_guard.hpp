// Keeps a restore from making a second copy of a guest that still runs. This cluster's hosts are asked. Another cluster
// cannot be, so the operator must confirm its loss, and its heartbeat in the bucket must have stopped.
#pragma once

#include "engine/archive/heartbeat.hpp"
#include "engine/node/replication/context.hpp"

namespace dwcp::node {

// Its tasks throw Error with a remedy.
class StartGuard {
 public:
  struct Intent {
    bool start = false, confirm_lost = false;
  };
  // The references outlive this object.
  StartGuard(ReplicationContext& context, const archive::Repository& repository, VmId vm, Intent intent)
      : context_(context), repository_(repository), vm_(std::move(vm)), intent_(intent) {}

  // Before the download. It changes nothing.
  Task<void> begin();
  // After the download: waits out the heartbeat, checks again, and takes the guest's ownership.
  Task<void> acquire();
  // After that, before a start: makes the previous writer stale. Returns a warning if it cannot.
  Task<std::string> take_over_archive(bool has_policy);

 private:
  Task<void> check_cluster();
  Task<void> await_silence();

  ReplicationContext& context_;
  const archive::Repository& repository_;
  const VmId vm_;
  const Intent intent_;
  std::optional<archive::Activity> activity_;
  TimePoint heard_at_;
  NodeId lost_owner_;  // empty: none
  Epoch next_epoch_;
};

}  // namespace dwcp::node
