#include "scenarios/capacity/capacity.hpp"

#include <algorithm>
#include <deque>

#include "scenarios/capacity/pools.hpp"
#include "scenarios/format/load.hpp"

namespace dwcp::capacity {
namespace {

using itp::Index;

constexpr unsigned added_hosts_max = 16;

std::string vm_count(std::size_t count) { return std::to_string(count) + (count == 1 ? " VM" : " VMs"); }

Drain drain_of(const Pool& pool, const std::string& name, const std::vector<Index>& hosts, const itp::FleetPlan& plan) {
  const itp::Fleet& fleet = pool.fleet;
  Drain drain{name, pool.name};
  for (const itp::FleetGuest& guest : fleet.guests) {
    if (!std::ranges::contains(hosts, guest.host)) continue;
    ++drain.vms;
    drain.memory += guest.memory;
  }
  for (Index host = 0; host < fleet.hosts.size(); ++host)
    if (!std::ranges::contains(hosts, host) && fleet.hosts[host].objection.empty())
      drain.free += *fleet.hosts[host].free;
  drain.staying = plan.stay.size();
  for (const itp::Stay& stay : plan.stay) drain.missing += fleet.guests[stay.guest].memory;
  if (plan.stay.empty()) return drain;
  if (fleet.hosts.size() == hosts.size())
    drain.problem = "its cluster has no other host";
  else if (drain.memory > drain.free)
    drain.problem = "its cluster has " + to_string(drain.free) + " free for " + to_string(drain.memory);
  else
    drain.problem = vm_count(drain.staying) + " would stay; " + fleet.guests[plan.stay.front().guest].name + ": " +
                    plan.stay.front().why;
  return drain;
}

void apply_plan(itp::Fleet& fleet, const itp::FleetPlan& plan) {
  for (const itp::Move& move : plan.moves) {
    itp::FleetGuest& guest = fleet.guests[move.guest];
    *fleet.hosts[move.from].free += guest.memory;
    *fleet.hosts[move.to].free -= guest.memory;
    guest.host = move.to;
    guest.may_move = true;
  }
}

std::optional<unsigned> hosts_to_add(const Pool& pool, std::vector<Index> failing) {
  itp::Fleet fleet = pool.fleet;
  itp::FleetHost added = std::ranges::max(std::span(fleet.hosts).first(pool.members), {}, &itp::FleetHost::memory);
  added.free = added.memory;
  added.objection.clear();
  for (unsigned count = 0; count <= added_hosts_max; ++count) {
    if (count > 0) std::erase_if(failing, [&](Index host) { return itp::empty(fleet, {host}).stay.empty(); });
    if (failing.empty()) return count;
    added.name = added.rack = "added-" + std::to_string(count + 1);
    fleet.hosts.push_back(added);
  }
  return std::nullopt;
}

class Assessor {
 public:
  Assessor(const scenarios::Scenario& scenario, const Options& options)
      : event_(drain_options(scenario, options)), estimator_(scenario, event_, event_.at_once) {
    result_ = {.scenario = scenario.name, .options = options, .assumptions = scenario.assumptions};
    result_.options.at_once = event_.at_once;
    for (const auto& [name, values] : scenario.range) {
      const std::vector<std::string> overrides = overrides_of_variant(scenario, name);
      if (overrides.empty()) continue;
      variants_.push_back(with_overrides(scenario, overrides).value());
      variant_estimators_.emplace_back(variants_.back(), event_, event_.at_once);
    }
    for (const Pool& pool : pools_of(scenario, !options.scope_is_everywhere, options.without)) add_cluster(pool);
  }

  Capacity take() { return std::move(result_); }

 private:
  void add_cluster(const Pool& pool) {
    ClusterCapacity cluster{.name = pool.name, .hosts = pool.members};
    std::vector<Index> lacking_room;
    std::optional<Drain> worst;
    for (Index host = 0; host < pool.members; ++host) {
      const HostDrain& drain = result_.hosts.emplace_back(host_drain(pool, host));
      cluster.vms += drain.vms;
      cluster.used += drain.memory;
      cluster.memory += *pool.fleet.hosts[host].memory;
      if (drain.staying > 0) lacking_room.push_back(host);
      if (!drain.problem.empty() && (!worst || drain.missing > worst->missing)) worst = drain;
    }
    cluster.can_lose_host = !worst;
    if (worst) cluster.missing = "host " + worst->name + ": " + worst->problem;
    if (!worst || !lacking_room.empty()) cluster.hosts_to_add = hosts_to_add(pool, lacking_room);
    add_racks(pool, cluster);
    if (cluster.can_lose_host) cluster.patch_round = patch_round(pool);
    result_.clusters.push_back(std::move(cluster));
  }

  HostDrain host_drain(const Pool& pool, Index host) {
    const itp::Fleet& fleet = pool.fleet;
    const itp::FleetPlan plan = itp::empty(fleet, {host});
    HostDrain drain{drain_of(pool, fleet.hosts[host].name, {host}, plan), fleet.hosts[host].site,
                    fleet.hosts[host].rack};
    if (!drain.problem.empty()) return drain;
    const DrainTime likely = estimator_.estimate(fleet, plan);
    drain.problem = likely.problem;
    drain.limit = likely.limit;
    drain.where = likely.where;
    drain.time = {likely.time, likely.time, likely.time};
    const auto widen = [&](const DrainTime& other) {
      drain.time.least = std::min(drain.time.least, other.time);
      drain.time.most = std::max(drain.time.most, other.time);
    };
    for (DrainEstimator& variant : variant_estimators_) widen(variant.estimate(fleet, plan));
    if (variant_estimators_.empty())
      for (const auto quantile : {&pba::Range<Duration>::least, &pba::Range<Duration>::most})
        widen(estimator_.estimate(fleet, plan, quantile));
    for (const itp::Move& move : plan.moves)
      drain.migrations.push_back(
          {fleet.guests[move.guest].name, fleet.hosts[move.from].name, fleet.hosts[move.to].name, move.wave});
    return drain;
  }

  void add_racks(const Pool& pool, ClusterCapacity& cluster) {
    std::map<std::string, std::vector<Index>> racks;
    for (Index host = 0; host < pool.members; ++host) {
      const itp::FleetHost& one = pool.fleet.hosts[host];
      if (one.rack.empty()) return;
      racks[(one.site.empty() ? "" : one.site + "/") + one.rack].push_back(host);
    }
    if (racks.size() < 2) return;
    cluster.can_lose_rack = true;
    for (const auto& [name, hosts] : racks) {
      const Drain& drain = result_.racks.emplace_back(drain_of(pool, name, hosts, itp::empty(pool.fleet, hosts)));
      if (drain.problem.empty()) continue;
      cluster.can_lose_rack = false;
      if (cluster.missing.empty()) cluster.missing = "rack " + name + ": " + drain.problem;
    }
  }

  // Each host is drained of whatever it has by then, and VMs do not move back.
  std::optional<Duration> patch_round(const Pool& pool) {
    itp::Fleet fleet = pool.fleet;
    Duration total{0};
    for (Index host = 0; host < pool.members; ++host) {
      const itp::FleetPlan plan = itp::empty(fleet, {host});
      const DrainTime drain = estimator_.estimate(fleet, plan);
      if (!plan.stay.empty() || !drain.problem.empty()) return std::nullopt;
      total += drain.time + result_.options.maintenance;
      apply_plan(fleet, plan);
    }
    return total;
  }

  const scenarios::EvacuateEvent event_;
  DrainEstimator estimator_;
  std::deque<scenarios::Scenario> variants_;
  std::deque<DrainEstimator> variant_estimators_;
  Capacity result_;
};

}  // namespace

bool Capacity::passes(const HostDrain& host) const {
  if (!host.problem.empty() || (host.simulated && !host.simulated->problem.empty())) return false;
  return !options.deadline || (host.simulated ? host.simulated->time : host.time.likely) <= *options.deadline;
}

bool Capacity::passed() const {
  const auto loses_rack = [](const ClusterCapacity& cluster) { return cluster.can_lose_rack.value_or(false); };
  return std::ranges::all_of(hosts, [this](const HostDrain& host) { return passes(host); }) &&
         (!options.requires_racks || std::ranges::all_of(clusters, loses_rack));
}

std::optional<Duration> Capacity::patch_round(bool in_parallel) const {
  Duration total{0};
  for (const ClusterCapacity& cluster : clusters) {
    if (!cluster.patch_round) return std::nullopt;
    total = in_parallel ? std::max(total, *cluster.patch_round) : total + *cluster.patch_round;
  }
  return total;
}

scenarios::EvacuateEvent drain_options(const scenarios::Scenario& scenario, const Options& options) {
  scenarios::EvacuateEvent found;
  for (const scenarios::Event& event : scenario.events)
    if (const auto* evacuate = event.as<scenarios::EvacuateEvent>()) {
      found = *evacuate;
      // For a rack or a site, the limit is that of all its hosts.
      const auto hosts = static_cast<unsigned>(std::max<std::size_t>(found.emptied.size(), 1));
      if (found.host.empty()) found.at_once = (found.at_once + hosts - 1) / hosts;
      break;
    }
  found.at_once = options.at_once.value_or(found.at_once);
  return found;
}

Capacity assess(const scenarios::Scenario& scenario, const Options& options) {
  return Assessor(scenario, options).take();
}

}  // namespace dwcp::capacity
