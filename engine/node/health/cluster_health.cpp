#include "engine/node/health/cluster_health.hpp"

#include <algorithm>

#include "engine/edge/network.hpp"
#include "engine/edge/uplink.hpp"
#include "engine/node/ha/protection_store.hpp"
#include "engine/node/health/replication_health.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "engine/node/plans/fleet_view.hpp"
#include "engine/node/plans/plan.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/state/merge.hpp"

namespace dwcp::node {
namespace {

void check_voters(const acp::ServiceStatus& status, const ClusterState& cluster, Findings& found) {
  std::size_t voters = 0, alive = 0;
  for (const acp::HostStatus& host : status.hosts) {
    if (host.part != acp::Part::votes) continue;
    const auto seen = std::ranges::find(*cluster.hosts, host.host.text, &ClusterHost::name);
    ++voters;
    if (seen != cluster.hosts->end() && seen->presence == Presence::alive) ++alive;
  }
  const std::size_t quorum = status.protocol == "simplex" ? voters - status.may_lie : voters / 2 + 1;
  if (voters == 0 || alive != quorum) return;
  found.push_back(
      {Finding::Check::redundancy, Finding::Severity::warning,
       "the loss of one voter would end the quorum: " + std::to_string(alive) + " of " + std::to_string(voters) +
           " are up",
       alive < voters ? "bring the missing voters back" : "join more hosts, or a witness (registry.witness)"});
}

// Edge sites are expected to go offline.
void check_edge(Node& node, const ClusterState& cluster, Findings& found) {
  const auto offline = std::ranges::count_if(
      *cluster.hosts, [](const ClusterHost& host) { return host.presence != Presence::alive && is_edge(host); });
  if (offline > 0)
    found.push_back({Finding::Check::network, Finding::Severity::warning,
                     "edge hosts offline: " + std::to_string(offline),
                     "check the uplinks of those in 'dwcp cluster edges --offline'"});
  if (const edge::Uplink* uplink = edge::uplink_of(node.platform()); uplink != nullptr && uplink->gateways().empty())
    found.push_back(
        {Finding::Check::network, Finding::Severity::warning, "this edge host is offline: " + uplink->last_failure(),
         "allow outbound TCP to the core hosts; a removed host must join again", node.config().agent.node.text});
}

// Protected guests restart only once their host is confirmed dead. Until then nothing else reports them.
void check_unconfirmed_losses(Node& node, const ClusterState& cluster, Findings& found) {
  constexpr std::size_t names_max = 10;
  ProtectionStore& store = node.registry().restarts().store();
  std::map<std::string, std::set<std::string>> guests_by_host;
  for (const auto& [id, record] : store.book().guests()) {
    const acp::Guest* guest = store.known().guest(id);
    if (guest && guest->restart && record.wanted && !store.known().is_dead(guest->owner))
      guests_by_host[guest->owner.text].insert(record.vm.text);
  }
  for (const ClusterHost& host : *cluster.hosts) {
    const auto guests = guests_by_host.find(host.name);
    if (host.presence != Presence::dead || is_edge(host) || guests == guests_by_host.end()) continue;
    std::string names;
    std::size_t count = 0;
    for (const std::string& name : guests->second)
      if (++count <= names_max) names += (names.empty() ? "" : ", ") + name;
    if (count > names_max) names += " and " + std::to_string(count - names_max) + " more";
    Finding finding{Finding::Check::protection, Finding::Severity::error,
                    "protected guests wait until this host returns or its loss is confirmed: " + names,
                    "bring the host back, or restore the quorum, which a restart needs", host.name};
    if (store.has_quorum()) {
      finding.remedy = "if it is powered off, run 'dwcp cluster lost " + host.name + " --confirm-lost'";
      finding.operation = {FindingAction::Kind::confirm_loss, host.name};
    }
    found.push_back(std::move(finding));
  }
}

}  // namespace

Findings check_cluster(Node& node, const ClusterState& cluster) {
  Findings found;
  const auto error = [&](Finding::Check check, const std::string& host, std::string message, std::string remedy) {
    found.push_back({check, Finding::Severity::error, std::move(message), std::move(remedy), host});
  };
  for (const ClusterHost& host : *cluster.hosts)
    if (host.presence != Presence::alive && !is_edge(host))
      error(Finding::Check::hosts, host.name, "the host is unreachable: " + host.text,
            "start its agent, or run 'dwcp cluster remove " + host.name + "' if it is permanently gone");
  check_edge(node, cluster, found);
  const auto waiting = node.has_registry() ? node.registry().restarts().waiting() : std::vector<Restarts::Waiting>();
  if (node.has_registry()) check_unconfirmed_losses(node, cluster, found);
  for (const Restarts::Waiting& guest : waiting) {
    error(Finding::Check::protection, guest.owner.text, "protected guest " + guest.name + " is down: " + guest.text(),
          "remove the cause, then run 'dwcp protect " + guest.name + "'; with --off it stays down");
    if (guest.next.text.empty() && !guest.refusals.empty())
      found.back().operation = {FindingAction::Kind::retry_start, guest.name, guest.guest};
  }
  for (const ClusterGuest& guest : *cluster.guests) {
    if (!guest.duplicates.empty())
      error(Finding::Check::split_brain, guest.duplicates.front(), "guest " + guest.name + " has a second copy",
            "run 'virsh destroy " + guest.name + "' on " + guest.duplicates.front() +
                ", and check the guest's file systems");
    if (!guest.tie.empty() && !std::ranges::contains(waiting, guest.uuid, &Restarts::Waiting::guest))
      error(Finding::Check::protection, guest.host, "protected guest " + guest.name + " cannot restart: " + guest.tie,
            "remove the cause, or run 'dwcp protect " + guest.name + " --off'");
  }
  std::ranges::move(check_replication(node, cluster), std::back_inserter(found));
  return found;
}

Findings check_redundancy(Node& node, const ClusterState& cluster) {
  Findings found;
  if (edge::uplink_of(node.platform())) return found;  // its guests never fail over
  if (node.has_registry()) check_voters(node.registry().status(), cluster, found);
  const GuestRules rules = node.has_registry() ? rules_in(node.registry().known()) : GuestRules();
  for (const ClusterHost& host : *cluster.hosts) {
    if (host.presence != Presence::alive || !host.figures || host.figures->guests == 0 || is_edge(host)) continue;
    std::vector<StayingGuest> left = plan_evacuation(cluster, host.name, rules).stay;
    std::erase_if(left,
                  [&](const StayingGuest& guest) { return !why_it_stays(find_guest(cluster, guest.uuid)).empty(); });
    if (left.empty()) continue;
    found.push_back({Finding::Check::redundancy, Finding::Severity::warning,
                     "if this host failed, " + std::to_string(left.size()) + " of its guests would fit nowhere; " +
                         left.front().guest + ": " + left.front().reason,
                     "add capacity, release a drained host, or relax the placement rules", host.name});
  }
  return found;
}

}  // namespace dwcp::node
