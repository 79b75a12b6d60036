// One problem of a host or a cluster.
#pragma once

#include <array>
#include <string>
#include <vector>

namespace dwcp::node {

// The operation that resolves a finding.
struct FindingAction {
  enum class Kind { none, confirm_loss, fail_over, retry_start, discard, drill };
  Kind kind = Kind::none;
  std::string name = {};  // of the host or guest
  std::string uuid = {};  // of the guest
};

struct Finding {
  enum class Check {
    hosts,
    quorum,
    registry,
    disk,
    hypervisor,
    certificate,
    fence,
    watchdog,
    protection,
    split_brain,
    redundancy,
    network,
    replication
  };
  static constexpr std::array check_names{"hosts",       "quorum",  "registry",   "disk",       "hypervisor",
                                          "certificate", "fence",   "watchdog",   "protection", "split_brain",
                                          "redundancy",  "network", "replication"};
  enum class Severity { warning, error };

  Check check = Check::hosts;
  Severity severity = Severity::error;
  std::string message, remedy;
  std::string host = {};  // empty: the cluster as a whole
  FindingAction operation = {};
};
using Findings = std::vector<Finding>;

}  // namespace dwcp::node
