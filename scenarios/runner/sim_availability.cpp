#include "scenarios/runner/sim_availability.hpp"

#include <algorithm>
#include <ranges>

#include "engine/node/registry/registry.hpp"
#include "scenarios/format/edge_hosts.hpp"
#include "scenarios/format/paths.hpp"

namespace dwcp::scenarios {

bool SimAvailability::is_healthy(const std::string& host) const {
  node::Node* const node = hosts_.at(host)->node();
  if (!node || hosts_.at(host)->guests().answers().never) return false;
  const auto& credentials = node->config().agent.credentials;
  return !credentials || credentials->current()->valid_until() > node->platform().wall_time();
}

bool SimAvailability::in_contact(const std::string& a, const std::string& b) const {
  if (!is_healthy(a) || !is_healthy(b)) return false;
  if (a == b) return true;
  const auto &ours = hosts_.at(a)->node()->config().agent.credentials,
             &theirs = hosts_.at(b)->node()->config().agent.credentials;
  if (ours && theirs && (ours->is_revoked(theirs->current()->id()) || theirs->is_revoked(ours->current()->id())))
    return false;
  const std::vector<Path> paths = paths_between(scenario_.topology, a, b);
  return !paths.empty() &&
         std::ranges::all_of(paths.front().links, [this](std::size_t link) { return links_.carries(link); });
}

// The world does not know which hosts vote. A quorum is certain if the unreachable hosts are too few to break it.
bool SimAvailability::has_quorum(const std::string& host) const {
  if (is_edge_host(scenario_, host)) return false;
  if (hosts_.at(host)->node()->registry().arbiter().can_decide()) return true;
  unsigned members = 0, unreachable = 0;
  for (const auto& [name, other] : hosts_) {
    if (is_edge_host(scenario_, name)) continue;
    members += other->enabled() ? 1 : 0;
    unreachable += other->enabled() && !in_contact(host, name) ? 1 : 0;
  }
  const ClusterOfHosts& cluster = *scenario_.cluster;
  return unreachable <= (cluster.domains.size() > 1 ? 0 : (std::min(members, cluster.voters) - 1) / 2);
}

bool SimAvailability::has_capacity(const std::string& host, const std::string& vm) const {
  const Vm& guest = scenario_.vms.at(vm);
  const Topology& topology = scenario_.topology;
  const ReplicationTracker& replication = experiment_.replication();
  const bool has_disks =
      replication.follows(vm)
          ? replication.last_host(vm) == host || replication.has_fresh_replica(vm, host)
          : guest.disks.empty() || storage_domain(topology, host) == storage_domain(topology, guest.host);
  if (!has_disks) return false;
  Bytes needed = guest.memory;
  for (const VmId& other : hosts_.at(host)->guests().guests())
    if (other.text != vm) needed += scenario_.vms.at(other.text).memory;
  return needed <= topology.hosts.at(host).memory && hosts_.at(host)->node()->door().is_open();
}

bool SimAvailability::can_fence(const std::string& by, const std::string& host) const {
  const auto& registry = hosts_.at(by)->node()->config().registry;
  if (!registry || !registry->fence) return false;
  if (registry->fence->switch_off && fencing_.device_works(host)) return true;
  node::HostBook records;
  records.read(hosts_.at(by)->node()->registry().known());
  const node::HostRecord* record = records.find(NodeId(host));
  return record && record->watchdog > Duration(0);
}

bool SimAvailability::is_registered(const std::string& vm, const std::string& host) const {
  if (!is_healthy(host) || is_edge_host(scenario_, host)) return false;
  const acp::Registry& known = hosts_.at(host)->node()->registry().known();
  node::RestartBook book;
  book.read(known);
  return std::ranges::any_of(book.guests() | std::views::values, [&](const node::RestartRecord& record) {
    const acp::Guest* guest = known.guest(record.guest);
    return record.vm == name_of(scenario_, vm) && record.wanted && guest && guest->owner.text == host &&
           guest->epoch == record.epoch;
  });
}

// Protection covers a guest that virsh has started or moved only from when an agent could record that.
void SimAvailability::check_manual_changes(Duration now) {
  std::erase_if(experiment_.unregistered_vms(), [this](const std::string& vm) {
    if (!experiment_.protected_vms().contains(vm)) return true;
    const std::string host = experiment_.host_of(vm);
    if (host.empty()) experiment_.owners().shut_down(vm);
    return !host.empty() && is_registered(vm, host);
  });
  for (const auto& [vm, ignored] : scenario_.vms)
    if (const auto hosts = experiment_.owners().runners(vm); hosts.size() > 1)
      experiment_.owners().on_double(
          vm, now, scenario_.cluster && in_contact(*hosts.begin(), *hosts.rbegin()) && has_quorum(*hosts.begin()));
}

void SimAvailability::check(Duration now) {
  if (now < next_check_) return;
  next_check_ = now + std::chrono::seconds(1);
  check_manual_changes(now);
  const auto any_healthy = [this](const auto& condition) {
    return std::ranges::any_of(hosts_ | std::views::keys,
                               [&](const std::string& host) { return is_healthy(host) && condition(host); });
  };
  std::set<std::string> running_on;
  for (const std::string& vm : experiment_.protected_vms()) {
    std::string& last = last_host_.try_emplace(vm, scenario_.vms.at(vm).host).first->second;
    if (const std::string host = experiment_.host_of(vm); !host.empty()) {
      running_on.insert(last = host);
      continue;
    }
    const auto can_restart = [&](const std::string& host) {
      const bool accounted_for =
          in_contact(host, last) || experiment_.lost_hosts().contains(last) || can_fence(host, last);
      return accounted_for && has_capacity(host, vm) && has_quorum(host);
    };
    experiment_.protected_runs().on_down(vm, now, experiment_.owners().must_run(vm) && any_healthy(can_restart));
  }
  fencing_pending_ = std::ranges::any_of(running_on, [&](const std::string& host) {
    if (is_edge_host(scenario_, host)) return false;
    if (is_healthy(host) && hosts_.at(host)->node()->registry().arbiter().can_decide()) return false;
    return any_healthy([&](const std::string& other) { return can_fence(other, host); });
  });
}

}  // namespace dwcp::scenarios
