#include "engine/node/rollout/context.hpp"

#include <algorithm>

#include "engine/node/registry/registry.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

void require_same_term(const Rollout& known, const Rollout& stored) {
  if (known.term != stored.term) throw Error(Errc::cancelled, "the rollout has changed");
}

// An agent that has just started learns members and voters from the leader. Until then, every guard would pass.
Task<void> wait_for_roster(Node& node) {
  const TimePoint deadline = node.platform().now() + std::chrono::seconds(10);
  for (;;) {
    const acp::ServiceStatus status = node.registry().status();
    if (status.protocol != "raft" || !status.hosts.empty()) co_return;
    if (node.platform().now() >= deadline)
      throw Error(Errc::unreachable, "the cluster's members are unknown without a registry leader; run 'dwcp doctor'");
    co_await platform::sleep_for(node.platform(), std::chrono::milliseconds(100));
  }
}

}  // namespace

Task<RolloutView> view_for_rollout(Cluster& cluster) {
  co_await wait_for_roster(cluster.node());
  co_await cluster.recheck();
  const ClusterStatePtr state = co_await cluster.whole();
  Registry& registry = cluster.node().registry();
  RolloutView view{*state, rules_in(registry.known()), {}};
  // The view also shows edge hosts, which are not members.
  std::vector<std::string> members = cluster.node().neighbours().names();
  members.push_back(cluster.name());
  std::ranges::sort(members);
  std::vector<ClusterHost> hosts = *state->hosts;
  std::erase_if(hosts, [&](const ClusterHost& host) { return !std::ranges::binary_search(members, host.name); });
  std::vector<NodeId> registered = registry.members().guest_hosts();
  for (const acp::HostStatus& host : registry.status().hosts) {
    if (host.part == acp::Part::votes) view.voters.insert(host.host.text);
    if (host.witness && !registry.members().is_removed(host.host.text)) registered.push_back(host.host);
  }
  // After an upgrade from 0.1, an agent has no address of a member that it has not heard from yet.
  for (const NodeId& host : registered)
    if (!std::ranges::contains(hosts, host.text, &ClusterHost::name)) hosts.push_back({host.text});
  std::ranges::sort(hosts, {}, &ClusterHost::name);
  view.cluster.hosts = share(std::move(hosts));
  co_return view;
}

void StepContext::reload() {
  Rollout stored = stored_rollout(cluster.node());
  require_same_term(rollout, stored);
  rollout = std::move(stored);
}

Task<void> StepContext::sleep(Duration time) {
  const TimePoint until = now() + time;
  while (now() < until) {
    const TimePoint wake = std::min<TimePoint>(until, now() + std::chrono::seconds(1));
    co_await platform::sleep_until(cluster.node().platform(), wake);
    reload();
  }
}

Task<void> StepContext::commit(RolloutEdit edit) {
  RolloutEdit guarded = [&](Rollout& stored) {
    require_same_term(rollout, stored);
    stored.reason.clear();
    edit(stored);
  };
  rollout = co_await update_rollout(cluster.node(), std::move(guarded));
}

Task<bool> StepContext::set_open(std::string host, bool open) {
  co_await cluster.node().registry().refresh();  // a coordinator that was replaced must not open a host
  reload();
  co_return co_await cluster.hold(std::move(host), !open, hold());
}

Task<void> StepContext::advance(Rollout::Step next) {
  return commit([next](Rollout& stored) { stored.step = next; });
}

Task<void> StepContext::note(std::string reason) {
  return commit([why = std::move(reason)](Rollout& stored) { stored.reason = why; });
}

Task<void> StepContext::pause(std::string reason) {
  return commit([why = std::move(reason)](Rollout& stored) { stored.enter(Rollout::State::paused, why); });
}

Task<void> StepContext::reject(std::string reason) {
  return commit([why = std::move(reason)](Rollout& stored) { stored.reject(why); });
}

}  // namespace dwcp::node
