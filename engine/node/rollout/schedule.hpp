// Which hosts go into maintenance next, and where their guests go. Pure.
#pragma once

#include <set>

#include "engine/node/plans/plan.hpp"
#include "engine/node/rollout/record.hpp"

namespace dwcp::node {

struct RolloutView {
  ClusterState cluster;
  GuestRules rules;
  std::set<std::string> voters;  // empty with etcd

  // Null unless the host answers and is ready.
  const HostFigures* figures(const std::string& host) const;
};

// Assigns hosts to stages, whose sizes are cumulative percentages. Stages without a host are dropped.
std::vector<RolloutHost> assign_stages(const RolloutView& view, std::vector<std::string> hosts,
                                       const std::vector<unsigned>& percentages);

// The hosts that the current stage, or the rollback, has yet to handle.
std::vector<std::uint32_t> hosts_due(const Rollout& rollout);

struct Drain {
  std::vector<std::uint32_t> hosts = {};
  std::vector<PlannedMove> moves = {};
  std::string obstacle = {};  // why these hosts cannot go into maintenance now
};
// Checks quorum, rules, capacity and failover capacity. No guest goes to a host in `avoided`.
Drain plan_drain(const RolloutView& view, const Rollout& rollout, std::vector<std::uint32_t> hosts,
                 const std::set<std::string>& avoided = {});
// As many due hosts as may go together. If none may, the result has an obstacle. Precondition: a host is due.
Drain next_batch(const RolloutView& view, const Rollout& rollout);
// All batches, assuming that the cluster does not change otherwise. Ends with the first obstacle.
std::vector<Drain> preview_rollout(RolloutView view, Rollout rollout);

// The guests that could migrate to `host` for a trial, best first.
std::vector<ClusterGuest> trial_guests(const RolloutView& view, const Rollout& rollout, const std::string& host);
// Whether rules and capacity allow the move.
bool may_visit(const RolloutView& view, const std::string& uuid, const std::string& host);
// A host without the release, in the site of `host`, that `guest` could visit for comparison; empty if there is none.
std::string control_host(const RolloutView& view, const Rollout& rollout, const ClusterGuest& guest,
                         const std::string& host);

}  // namespace dwcp::node
