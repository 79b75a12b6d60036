// What operators do with a rollout. All functions throw Error if its state does not allow the command.
#pragma once

#include "engine/node/rollout/context.hpp"

namespace dwcp::node {

struct RolloutRequest {
  RolloutSpec spec;
  std::vector<unsigned> stages{10, 50, 100};  // ascending, and ending with 100
  std::vector<std::string> hosts;             // empty: all
  std::string asked_by;
};

struct RolloutPreview {
  Rollout rollout;
  std::vector<Drain> batches;
};

// Changes nothing.
Task<RolloutPreview> plan_rollout(Cluster& cluster, RolloutRequest request);
Task<Rollout> start_rollout(Cluster& cluster, Rollout planned);
Task<Rollout> pause_rollout(Cluster& cluster, const std::string& by);
// The rollout leaves `skipped` hosts as they are, also in maintenance mode.
Task<Rollout> resume_rollout(Cluster& cluster, const std::vector<std::string>& skipped, bool allow_degraded);
// An empty `hook` means the rollout's own rollback hook.
Task<Rollout> revert_rollout(Cluster& cluster, const std::string& by, const std::string& hook);
Task<Rollout> cancel_rollout(Cluster& cluster, const std::string& by);
// Rules out a rollback, and raises the cluster version to the oldest release among the members.
Task<Rollout> finalize_rollout(Cluster& cluster);

// A paused rollout, and agents that are older than the cluster version.
Findings check_upgrades(Node& node, const ClusterState& cluster);

// Throws Error(bad_value) for an invalid window, and for a zone that this host does not know.
bool is_window_open(Cluster& cluster, const std::string& window);

}  // namespace dwcp::node
