#include "engine/node/view/replications.hpp"

#include <algorithm>

#include "engine/node/assembly/node.hpp"
#include "engine/node/ha/host_book.hpp"
#include "engine/node/recovery/service.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/replication/failover_jobs.hpp"

namespace dwcp::node {
namespace {

using ViewState = ClusterReplication::State;
using ReplicationViews = std::map<std::string, ClusterReplication>;

// The policy's view if there is one, otherwise a stopped one.
ClusterReplication& view_in(ReplicationViews& views, const PolicyTable& policies, const std::string& uuid,
                            const std::string& name) {
  const auto [at, is_new] = views.try_emplace(uuid);
  ClusterReplication& view = at->second;
  if (!is_new) return view;
  view.uuid = uuid;
  view.guest = name;
  if (const ReplicationPolicy* policy = policies.active(uuid)) {
    view.guest = policy->vm.text;
    view.from = policy->primary.text;
    view.to = policy->replica.text;
    view.settings = policy->settings;
    view.state = ViewState::syncing;
  }
  return view;
}

std::vector<ClusterReplication> view_list(ReplicationViews& views) {
  std::vector<ClusterReplication> list;
  list.reserve(views.size());
  for (auto& [uuid, view] : views) list.push_back(std::move(view));
  return list;
}

void describe_source(ClusterReplication& view, const replication::SourceStatus& status) {
  static_assert(static_cast<int>(replication::SourceState::failing) == static_cast<int>(ViewState::failing));
  view.state = static_cast<ViewState>(status.state);
  view.lag = status.lag;
  view.rpo_missed = status.rpo_missed;
  view.source = {status.problem, status.sent,       status.backlog,   status.compared, status.to_compare,
                 status.resyncs, status.rpo_misses, status.verifying, status.repaired};
}

std::vector<ClusterPoint> point_views(const ReplicaStatus& status) {
  std::vector<ClusterPoint> points;
  points.reserve(status.points.size());
  for (const replication::RecoveryPoint& point : status.points)
    points.push_back({point.time, point.quiesced, point.sequence});
  return points;
}

// On the host that the guest has failed over to.
void describe_kept(ClusterReplication& view, const ReplicaStatus& status, CalendarTime now, bool detailed) {
  if (status.failing_over) {
    view.state = ViewState::failing_over;
    view.replica.obstacle = status.problem;
  }
  if (!status.kept_for) return;
  view.kept = {status.points.size(), std::chrono::floor<std::chrono::seconds>(now + *status.kept_for), {}};
  if (detailed) view.kept.points = point_views(status);
}

void describe_replica(ClusterReplication& view, const ReplicaStatus& status, CalendarTime now, bool detailed) {
  ClusterReplication::Replica& replica = view.replica;
  replica.obstacle = status.problem;
  replica.history = status.history_size;
  replica.checked_at = status.checked_at;
  replica.checking = status.checking;
  replica.damaged = status.damaged;
  replica.found = status.found;
  replica.point_count = status.points.size();
  for (const replication::DrillResult& drill : status.drills)
    if (detailed || &drill == &status.drills.back()) replica.drills.push_back(drill_view(drill));
  if (status.failing_over) view.state = ViewState::failing_over;
  if (status.points.empty()) return;
  if (view.state == ViewState::syncing) view.state = ViewState::replicating;
  replica.oldest_point = status.points.front().time;
  replica.newest_point = status.points.back().time;
  view.lag = std::max<Duration>(Duration(0), now - status.points.back().time);
  if (detailed) replica.points = point_views(status);
}

// A report counts only for the role that both its host and the policy give that host.
void add_replication_report(ClusterReplication& view, const ClusterReplication& report, const HostPart& part) {
  for (const ClusterPreserved& disks : report.preserved)
    if (disks.host == part.host) view.preserved.push_back(disks);
  if (part.presence != Presence::alive) return;
  view.jobs.insert(view.jobs.end(), report.jobs.begin(), report.jobs.end());
  if (!report.hook_error.empty()) view.hook_error = report.hook_error;
  if (report.previous_replica == part.host && view.to != part.host) view.previous_replica = part.host;
  if (report.from == part.host && view.from == part.host && report.to == view.to) {
    if (view.state != ViewState::failing_over) view.state = report.state;
    view.source = report.source;
    view.kept = report.kept;
    if (report.state == ViewState::failing_over) view.replica.obstacle = report.replica.obstacle;
    view.rpo_missed = report.rpo_missed;
    if (report.lag) view.lag = report.lag;
  } else if (report.to == part.host && (view.to == part.host || view.to.empty())) {
    if (report.state == ViewState::failing_over) view.state = report.state;
    view.to = part.host;
    const bool is_replaced = view.state == ViewState::failing_over && report.state != ViewState::failing_over;
    const std::string obstacle = is_replaced ? view.replica.obstacle : report.replica.obstacle;
    view.replica = report.replica;
    view.replica.obstacle = obstacle;
    if (!view.lag) view.lag = report.lag;
  }
}

}  // namespace

SharedList<ClusterReplication> no_replications() {
  static const auto none = share<ClusterReplication>({});
  return none;
}

std::string_view name_of(ClusterReplication::State state) {
  return ClusterReplication::state_names.at(static_cast<std::size_t>(state));
}

ClusterDrill drill_view(const replication::DrillResult& drill) {
  constexpr std::array states{"running", "passed", "failed"};
  return {drill.id,       states.at(static_cast<std::size_t>(drill.state)),
          drill.started,  drill.recovery_time,
          drill.data_age, drill.detail};
}

std::vector<ClusterReplication> local_replications(Node& node, std::string_view detailed) {
  if (!node.has_registry()) return {};
  ReplicationService& service = node.replication();
  const PolicyTable& policies = service.policies();
  const std::string& self = node.config().agent.node.text;
  const CalendarTime now = node.platform().wall_time() + std::chrono::seconds(1);  // that clock rounds down
  ReplicationViews views;
  for (const auto& [uuid, status] : service.sources())
    if (const ReplicationPolicy* policy = policies.active(uuid); policy && policy->primary.text == self)
      describe_source(view_in(views, policies, uuid, {}), status);
  for (const auto& [uuid, status] : service.replicas()) {
    ClusterReplication& view = view_in(views, policies, uuid, status.vm.text);
    if (view.to.empty()) view.to = self;
    if (view.from == self)
      describe_kept(view, status, now, uuid == detailed);
    else if (view.to == self && (!status.kept_for || view.from.empty()))
      describe_replica(view, status, now, uuid == detailed);
    else if (!status.kept_for && !status.points.empty())
      view.previous_replica = self;
  }
  for (const auto& [uuid, error] : service.hook_failures())
    if (!error.empty() && policies.active(uuid)) view_in(views, policies, uuid, {}).hook_error = error;
  for (const auto& [uuid, jobs] : service.jobs().all())
    if (const ReplicationPolicy* policy = policies.active(uuid);
        policy && (policy->primary.text == self || policy->replica.text == self))
      view_in(views, policies, uuid, {}).jobs = jobs;
  for (const replication::PreservedDisks& disks : service.preserved())
    view_in(views, policies, disks.uuid, disks.vm.text)
        .preserved.push_back({self, disks.time, disks.paths, disks.size});
  return view_list(views);
}

std::vector<ClusterReplication> merge_replications(const PolicyTable& policies, const std::vector<HostPart>& parts) {
  ReplicationViews views;
  for (const HostPart& part : parts) {
    if (!part.said) continue;
    for (const ClusterReplication& report : *part.said->replications)
      if (part.presence == Presence::alive || !report.preserved.empty())
        add_replication_report(view_in(views, policies, report.uuid, report.guest), report, part);
  }
  const auto presence = [&](const std::string& host) {
    const auto part = std::ranges::find(parts, host, &HostPart::host);
    return part == parts.end() ? Presence::unknown : part->presence;
  };
  for (const auto& [uuid, policy] : policies.all()) {
    if (policy.stopped) continue;
    ClusterReplication& view = view_in(views, policies, uuid, {});
    // The source learns this only when its connection attempts time out.
    if (view.state == ViewState::syncing && presence(view.to) == Presence::dead) {
      view.state = ViewState::failing;
      view.source.problem = "host '" + view.to + "' is unreachable";
    }
    if (presence(view.from) == Presence::alive) continue;
    if (view.state != ViewState::failing_over) view.state = ViewState::source_unreachable;
    view.rpo_missed = !view.lag || *view.lag > view.settings.rpo;
  }
  return view_list(views);
}

std::map<std::string, std::string> host_sites(Node& node, const ClusterState& cluster) {
  std::map<std::string, std::string> sites;
  HostBook book;
  if (node.has_registry()) book.read(node.registry().known());
  for (const auto& [host, record] : book.hosts()) sites[host] = record.place.site;
  for (const ClusterHost& host : *cluster.hosts)
    if (host.figures) sites[host.name] = host.figures->place.site;
  return sites;
}

}  // namespace dwcp::node
