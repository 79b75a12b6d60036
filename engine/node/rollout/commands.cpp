#include "engine/node/rollout/commands.hpp"

#include "engine/node/plans/plan_options.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/rollout/cluster_version.hpp"
#include "engine/node/rollout/window.hpp"

namespace dwcp::node {
namespace {

using RolloutState = Rollout::State;

void require_state(const Rollout& rollout, bool allowed, const std::string& done) {
  if (rollout.id == 0)
    throw Error(Errc::not_found, "there is no rollout; start one with 'dwcp rollout start --hook NAME'");
  if (!allowed)
    throw Error(ErrorKind::wrong_state, "rollout " + std::to_string(rollout.id) + " is " +
                                            enum_name(Rollout::state_names, rollout.state) + ", so it cannot be " +
                                            done);
}

void require_inactive(const Rollout& rollout) {
  if (rollout.is_active()) require_state(rollout, false, "replaced; let it end, or run 'dwcp rollout cancel'");
}

void require_storable(const Rollout& rollout) {
  if (rollout.hosts.size() > Rollout::hosts_max || encoded_size_max(rollout) > acp::value_size_max)
    throw Error(Errc::bad_value, "a rollout of " + std::to_string(rollout.hosts.size()) +
                                     " hosts with these options exceeds the registry's limit of " +
                                     std::to_string(acp::value_size_max) + " bytes; split it with --host");
}

void skip_host(Rollout& rollout, const std::string& name) {
  const auto host = std::ranges::find(rollout.hosts, name, &RolloutHost::name);
  if (host == rollout.hosts.end())
    throw Error(Errc::not_found, "the rollout has no host '" + name + "'; 'dwcp rollout' lists its hosts");
  host->state = RolloutHost::State::skipped;
  std::erase_if(rollout.batch, [&](const BatchHost& member) { return rollout.name_of(member) == name; });
}

}  // namespace

Task<RolloutPreview> plan_rollout(Cluster& cluster, RolloutRequest request) {
  Node& node = cluster.node();
  if (node.registry().is_byzantine())
    throw Error(ErrorKind::not_supported,
                "rollouts are not supported across trust domains; use 'dwcp evacuate' and 'dwcp release'");
  if (!request.spec.window.empty()) is_window_open(cluster, request.spec.window);
  co_await node.registry().refresh();
  require_inactive(stored_rollout(node));
  const RolloutView view = co_await view_for_rollout(cluster);
  check_names(view.cluster, {.hosts = request.hosts});
  if (request.hosts.empty())
    std::ranges::transform(*view.cluster.hosts, std::back_inserter(request.hosts), &ClusterHost::name);
  const auto preview = std::make_shared<RolloutPreview>();
  Rollout& rollout = preview->rollout;
  rollout.spec = request.spec;
  if (!request.spec.trial_guest.empty())
    rollout.spec.trial_guest = find_guest(view.cluster, request.spec.trial_guest).uuid;
  rollout.asked_by = request.asked_by;
  rollout.started_at = to_text(cluster.time_of_day());
  rollout.hosts = assign_stages(view, request.hosts, request.stages);
  rollout.coordinator = cluster.name();
  require_storable(rollout);
  std::function<WorkList()> job = [preview, view] {
    preview->batches = preview_rollout(view, preview->rollout);
    return WorkList();
  };
  co_await node.platform().compute().run("plan", std::move(job));
  rollout.reason = preview->batches.back().obstacle;
  co_return *preview;
}

Task<Rollout> start_rollout(Cluster& cluster, Rollout planned) {
  if (!planned.reason.empty()) throw Error(ErrorKind::precondition, planned.reason);
  return update_rollout(cluster.node(), [next = std::move(planned)](Rollout& rollout) {
    require_inactive(rollout);
    const Rollout previous = std::exchange(rollout, next);
    rollout.id = previous.id + 1;
    rollout.term = previous.term;
    rollout.enter(RolloutState::running);
  });
}

Task<Rollout> pause_rollout(Cluster& cluster, const std::string& by) {
  return update_rollout(cluster.node(), [by](Rollout& rollout) {
    require_state(rollout, rollout.is_active(), "paused");
    if (rollout.is_moving()) rollout.enter(RolloutState::paused, "requested by " + by);
  });
}

Task<Rollout> resume_rollout(Cluster& cluster, const std::vector<std::string>& skipped, bool allow_degraded) {
  return update_rollout(cluster.node(), [skipped, allow_degraded](Rollout& rollout) {
    require_state(rollout, rollout.is_active(), "resumed");
    for (const std::string& host : skipped) skip_host(rollout, host);
    if (allow_degraded) rollout.spec.allow_degraded = true;
    // Guests, quorum and capacity may have changed during the pause.
    if (rollout.step == Rollout::Step::hook) rollout.step = Rollout::Step::drain;
    rollout.enter(rollout.reverts() ? RolloutState::rolling_back : RolloutState::running);
  });
}

Task<Rollout> revert_rollout(Cluster& cluster, const std::string& by, const std::string& hook) {
  return update_rollout(cluster.node(), [by, hook](Rollout& rollout) {
    require_state(rollout, rollout.is_active() || rollout.state == RolloutState::completed, "rolled back");
    if (!hook.empty()) rollout.spec.rollback_hook = hook;
    if (rollout.spec.rollback_hook.empty())
      throw Error(Errc::bad_value, "the rollout has no rollback hook; name one with --rollback-hook");
    require_storable(rollout);
    if (!rollout.reverts()) rollout.cause = "requested by " + by;
    if (rollout.step == Rollout::Step::hook) rollout.step = Rollout::Step::drain;
    rollout.enter(RolloutState::rolling_back);
  });
}

Task<Rollout> cancel_rollout(Cluster& cluster, const std::string& by) {
  return update_rollout(cluster.node(), [by](Rollout& rollout) {
    require_state(rollout, rollout.is_active(), "cancelled");
    std::string reason = "requested by " + by;
    if (!rollout.batch.empty()) reason += "; check these hosts, then run 'dwcp release' for each:";
    for (const std::string& host : rollout.batch_names()) reason += " " + host;
    rollout.batch.clear();
    rollout.enter(RolloutState::cancelled, reason);
  });
}

Task<Rollout> finalize_rollout(Cluster& cluster) {
  const OldestMember oldest = co_await oldest_member(cluster);
  RolloutEdit finalize = [](Rollout& rollout) {
    require_state(rollout, rollout.state == RolloutState::completed || rollout.state == RolloutState::finalized,
                  "finalized");
    rollout.enter(RolloutState::finalized);
  };
  // In this order, no rollback can start after the version has risen.
  const Rollout finalized = co_await update_rollout(cluster.node(), std::move(finalize));
  co_await raise_cluster_version(cluster.node(), oldest.release);
  co_return finalized;
}

bool is_window_open(Cluster& cluster, const std::string& window) {
  MaintenanceWindow parsed = parse_window(window).value();
  if (!parsed.zone.empty()) {
    const auto& rule_of = cluster.node().config().time_zone_rule;
    parsed.utc_offset = utc_offset_at(rule_of ? rule_of(parsed.zone) : "", cluster.time_of_day());
    if (!parsed.utc_offset)
      throw Error(Errc::bad_value, "host " + cluster.name() + " does not know the time zone '" + parsed.zone +
                                       "'; expected a name such as Europe/Berlin, and the package tzdata");
  }
  return parsed.contains(cluster.time_of_day());
}

Findings check_upgrades(Node& node, const ClusterState& cluster) {
  Findings found;
  if (!node.has_registry() || node.registry().is_byzantine()) return found;
  const Release version = cluster_version(node);
  for (const ClusterHost& host : *cluster.hosts)
    if (host.figures && release_of(node, host.figures->version) < version)
      found.push_back(
          {Finding::Check::hosts, Finding::Severity::error,
           "the agent runs " + host.figures->version + ", but the cluster stores formats of " + version.text(),
           "upgrade the agent", host.name});
  try {
    if (const Rollout rollout = stored_rollout(node); rollout.state == RolloutState::paused)
      found.push_back({Finding::Check::hosts, Finding::Severity::warning, "the rollout is paused: " + rollout.reason,
                       "run 'dwcp rollout' with resume, roll-back or cancel"});
  } catch (const Error& error) {
    found.push_back({Finding::Check::registry, Finding::Severity::warning, error.detail(),
                     "run 'dwcp rollout' on the newest agent"});
  }
  return found;
}

}  // namespace dwcp::node
