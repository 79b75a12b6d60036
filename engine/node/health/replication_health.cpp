#include "engine/node/health/replication_health.hpp"

#include <algorithm>

#include "engine/node/assembly/node.hpp"
#include "engine/node/ha/protection_store.hpp"
#include "engine/node/registry/registry.hpp"

namespace dwcp::node {
namespace {

using SitesByHost = std::map<std::string, std::string>;

// A failover is advised only where it can succeed.
void advise_on_lost_source(const ClusterReplication& one, bool has_quorum, Finding& finding) {
  if (one.replica.point_count == 0 && one.previous_replica.empty()) {
    finding.remedy = "bring " + one.from + " back; no reachable host has a recovery point of the guest";
  } else if (!has_quorum) {
    finding.remedy = "bring " + one.from + " back, or restore the quorum, which a failover needs";
  } else {
    finding.remedy =
        "bring the host back, or, if it is powered off, run 'dwcp failover " + one.guest + " --confirm-lost'";
    finding.operation = {FindingAction::Kind::fail_over, one.guest, one.uuid};
  }
}

void check_replicated_guest(const ClusterReplication& one, SitesByHost& sites, bool has_quorum, Findings& found) {
  using enum Finding::Severity;
  using Status = ClusterReplication::State;
  const auto add = [&](Finding::Severity severity, const std::string& host, std::string message, std::string remedy,
                       FindingAction::Kind operation = FindingAction::Kind::none) {
    found.push_back({Finding::Check::replication,
                     severity,
                     std::move(message),
                     std::move(remedy),
                     host,
                     {operation, one.guest, one.uuid}});
  };
  const std::string guest = "guest " + one.guest, command = "run 'dwcp replicate " + one.guest;
  for (const ClusterPreserved& disks : one.preserved)
    add(warning, disks.host,
        "the disks that " + guest + " had before its failover are preserved (" + to_string(disks.size) + ")",
        command + "' for their paths, copy what you need, then add --discard", FindingAction::Kind::discard);
  if (one.state == Status::stopped) {
    if (!one.to.empty())
      add(warning, one.to, guest + " has a replica that is no longer updated", command + " --discard'",
          FindingAction::Kind::discard);
    return;
  }
  const std::string& problem = one.source.problem;
  if (one.rpo_missed || one.state == Status::failing) {
    add(one.rpo_missed || !one.lag ? error : warning, one.from,
        guest + (one.rpo_missed ? " misses its RPO of " + to_string(one.settings.rpo) : " fails to replicate") +
            (one.lag ? ", with a lag of " + to_string(*one.lag) : "") + (problem.empty() ? "" : ": " + problem),
        problem.empty() ? "add bandwidth to " + one.to + ", or " + command + "' with a longer --rpo"
                        : "remove the cause, or " + command + "' with another --to");
    if (one.state == Status::source_unreachable) advise_on_lost_source(one, has_quorum, found.back());
  } else if (one.state == Status::replicating && !problem.empty()) {
    add(warning, one.from, guest + ": " + problem, "replication continues meanwhile");
  }
  if (!one.hook_error.empty())
    add(error, one.from, guest + ": " + one.hook_error,
        "do the hook's work by hand, then " + command + " --to " + one.to + "' to clear this");
  if (!one.replica.obstacle.empty() && (one.replica.point_count > 0 || one.state == Status::failing_over))
    add(error, one.to, guest + " cannot fail over: " + one.replica.obstacle,
        "remove the cause, or " + command + "' with another --to");
  if (!one.replica.drills.empty() && one.replica.drills.back().state == "failed")
    add(warning, one.to, "the last drill of " + guest + " failed: " + one.replica.drills.back().detail,
        "remove the cause, and run 'dwcp drill " + one.guest + "'", FindingAction::Kind::drill);
  if (!sites[one.from].empty() && sites[one.from] == sites[one.to])
    add(warning, one.to, guest + " and its replica are both in site " + sites[one.to],
        command + " --to SITE' with another site");
}

void check_site_quorum(const acp::ServiceStatus& status, const std::string& site, SitesByHost& sites, Findings& found) {
  std::size_t voters = 0, inside = 0;
  for (const acp::HostStatus& host : status.hosts) {
    if (host.part != acp::Part::votes) continue;
    ++voters;
    if (sites[host.host.text] == site) ++inside;
  }
  const std::size_t quorum = status.protocol == "simplex" ? voters - status.may_lie : voters / 2 + 1;
  if (inside == 0 || voters - inside >= quorum) return;
  found.push_back({Finding::Check::replication, Finding::Severity::warning,
                   "site " + site + " has " + std::to_string(inside) + " of " + std::to_string(voters) +
                       " voters, so its loss would end the quorum, and its guests could not fail over",
                   "join a host or a witness (registry.witness) in another site"});
}

}  // namespace

Findings check_replication(Node& node, const ClusterState& cluster) {
  Findings found;
  if (cluster.replications->empty()) return found;
  SitesByHost sites = host_sites(node, cluster);
  const bool has_quorum = node.registry().restarts().store().has_quorum();
  std::set<std::string> covered;  // sites that are meant to fail over
  for (const ClusterReplication& one : *cluster.replications) {
    check_replicated_guest(one, sites, has_quorum, found);
    if (!sites[one.from].empty() && sites[one.from] != sites[one.to]) covered.insert(sites[one.from]);
  }
  for (const std::string& site : covered) check_site_quorum(node.registry().status(), site, sites, found);
  return found;
}

}  // namespace dwcp::node
