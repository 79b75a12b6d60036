// The operator's requests about a replica, and its status.
#pragma once

#include "engine/node/state/policy.hpp"
#include "engine/replication/port.hpp"
#include "engine/replication/status.hpp"

namespace dwcp::node {

struct ReplicaStatus {
  VmId vm;
  std::vector<replication::RecoveryPoint> points = {};  // oldest first
  Bytes history_size{0};
  bool failing_over = false;
  std::string problem = {};                           // why it does not, or could not, fail over
  std::vector<replication::DrillResult> drills = {};  // oldest first
  std::optional<replication::PointTime> checked_at = {};
  bool checking = false;
  Bytes damaged{0}, found{0};
  std::optional<Duration> kept_for = {};  // the time left, if these points are kept after a failover
};

struct FailoverRequest {
  std::optional<replication::PointTime> point = {};  // the newest at or before this time
  bool confirm_lost = false;  // the operator confirms that the guest's host is off, as by `dwcp cluster lost`
  std::optional<std::uint64_t> sequence = {};  // instead of `point`
  bool accept_damage = false;
  bool no_undo = false;    // the other points are not kept, which saves a copy of the images
  bool power_off = false;  // of an undo: the running guest is powered off once the point is known to be usable

  bool selects_point() const { return point || sequence; }
};

struct DrillRequest {
  std::optional<replication::PointTime> point = {};
  std::string check = {};  // a hook; empty: the hypervisor's own check
  Duration timeout = std::chrono::minutes(5);
  std::optional<std::uint64_t> sequence = {};  // instead of `point`
};

}  // namespace dwcp::node
