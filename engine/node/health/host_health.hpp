// The checks that a host makes on itself.
#pragma once

#include "engine/node/assembly/node.hpp"
#include "engine/node/state/cluster_state.hpp"
#include "engine/node/state/finding.hpp"

namespace dwcp::node {

class HostHealth {
 public:
  // The node outlives this object.
  explicit HostHealth(Node& node) : node_(node) {}

  // Tests fence devices periodically, until it is cancelled.
  Task<void> run();
  // `here`: this host's part of the cluster.
  Task<Findings> check(ClusterStatePtr here);

 private:
  Task<void> probe_disk();
  void check_registry(Findings& found);
  void check_failover(Findings& found);
  void check_certificate(Findings& found);

  Node& node_;
  std::optional<TimePoint> disk_probed_at_;
  std::string disk_error_;
  std::map<std::string, std::string> fence_errors_;  // by target
};

}  // namespace dwcp::node
