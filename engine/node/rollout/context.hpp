// What one step of the coordinator works with.
#pragma once

#include "engine/node/plans/plans.hpp"
#include "engine/node/rollout/schedule.hpp"
#include "engine/node/rollout/store.hpp"
#include "engine/node/state/finding.hpp"

namespace dwcp::node {

// The errors that `dwcp doctor --here` reports on a host, which include that it does not answer.
using Doctor = std::function<Task<Findings>(std::string host)>;

Task<RolloutView> view_for_rollout(Cluster& cluster);

struct StepContext {
  static constexpr Duration poll_interval = std::chrono::milliseconds(250);

  Cluster& cluster;
  Plans& plans;
  const Doctor& doctor;
  Rollout rollout;

  TimePoint now() const { return cluster.node().platform().now(); }
  // These four update `rollout`, and throw Error(cancelled) once its term is over.
  void reload();
  Task<void> sleep(Duration time = poll_interval);
  Task<void> commit(RolloutEdit edit);
  Task<bool> set_open(std::string host, bool open);  // returns whether nobody holds the host now
  Hold hold() const { return {Hold::by_rollout, rollout.asked_by, "hook " + rollout.spec.hook.substr(0, 200)}; }

  // Shorthands for commit().
  Task<void> advance(Rollout::Step next);
  Task<void> note(std::string reason);
  Task<void> pause(std::string reason);
  Task<void> reject(std::string reason);
};

}  // namespace dwcp::node
