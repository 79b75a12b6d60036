#include "engine/node/rollout/schedule.hpp"

#include <algorithm>

#include "engine/itp/plan.hpp"
#include "engine/node/plans/fleet_view.hpp"
#include "engine/node/plans/plan_options.hpp"
#include "engine/node/view/replications.hpp"

namespace dwcp::node {
namespace {

using Names = std::vector<std::string>;

// Each check is a plan, so a larger cluster checks the hosts with the most protected memory.
constexpr std::size_t failover_checks_max = 32;

std::string site_of_host(const RolloutView& view, const std::string& host) {
  const HostFigures* figures = view.figures(host);
  return figures ? figures->place.site : "";
}

bool runs_release(const Rollout& rollout, const std::string& host) {
  const RolloutHost* entry = rollout.find(host);
  return entry && entry->has_release();
}

bool will_be_drained(const Rollout& rollout, const std::string& host) {
  const RolloutHost* entry = rollout.find(host);
  return entry && (rollout.reverts() ? entry->has_release() : entry->state == RolloutHost::State::pending);
}

ClusterState after_moves(ClusterState cluster, const std::vector<PlannedMove>& moves) {
  std::vector<ClusterGuest> guests = *cluster.guests;
  std::vector<ClusterHost> hosts = *cluster.hosts;
  for (const PlannedMove& move : moves) {
    std::ranges::find(guests, move.uuid, &ClusterGuest::uuid)->host = move.to;
    for (ClusterHost& host : hosts) {
      if (!host.figures || !host.figures->memory_free) continue;
      Bytes& available = *host.figures->memory_free;
      if (host.name == move.from) available += move.memory;
      if (host.name == move.to) available -= std::min(available, move.memory);
    }
  }
  cluster.guests = share(std::move(guests));
  cluster.hosts = share(std::move(hosts));
  return cluster;
}

std::string quorum_obstacle(const RolloutView& view, const Names& hosts) {
  std::size_t leaving = 0, left = 0;
  for (const std::string& voter : view.voters) {
    if (std::ranges::contains(hosts, voter))
      ++leaving;
    else if (view.figures(voter))
      ++left;
  }
  if (leaving == 0 || left > view.voters.size() / 2) return {};
  return "there would be no quorum, with " + std::to_string(left) + " of " + std::to_string(view.voters.size()) +
         " voters up; bring voters back, or add a witness";
}

// `drained`: the cluster during the maintenance.
std::string failover_obstacle(const ClusterState& drained, const GuestRules& rules) {
  std::map<std::string, Bytes> memory;
  for (const ClusterGuest& guest : *drained.guests)
    if (guest.restarts) memory[guest.host] += guest.memory;
  std::vector<std::pair<std::string, Bytes>> ranked(memory.begin(), memory.end());
  std::ranges::stable_sort(ranked, std::greater<>(), [](const auto& entry) { return entry.second; });
  ranked.resize(std::min(ranked.size(), failover_checks_max));
  for (const auto& entry : ranked) {
    const std::string& host = entry.first;
    std::vector<ClusterGuest> guests = *drained.guests;
    std::erase_if(guests, [&](const ClusterGuest& guest) {
      return guest.host == host && (!guest.restarts || !why_it_stays(guest).empty());
    });
    ClusterState failed = drained;
    failed.guests = share(std::move(guests));
    if (const Plan plan = plan_evacuation(failed, host, rules); !plan.stay.empty())
      return "protected guest " + plan.stay.front().guest + " could not fail over from " + host +
             " meanwhile; add capacity, or pass --allow-degraded";
  }
  return {};
}

// Guests that are shut off do not notice a reboot, so they do not count as staying.
Plan evacuate_to(const RolloutView& view, const Rollout& rollout, const Names& hosts, Names destinations) {
  destinations.push_back(hosts.front());  // an empty list would allow all hosts
  const PlanWish wish{
      PlanWish::What::hosts, "", {.hosts = hosts, .to = std::move(destinations), .migration = rollout.spec.migration}};
  Plan plan = plan_for(view.cluster, wish, view.rules);
  std::erase_if(plan.stay, [&](const StayingGuest& guest) {
    return std::ranges::none_of(*view.cluster.guests, [&](const ClusterGuest& one) {
      return one.uuid == guest.uuid && one.host == guest.host && one.state != Running::off;
    });
  });
  return plan;
}

// Fills in the moves, and returns the obstacle.
std::string place_guests(const RolloutView& view, const Rollout& rollout, const Names& hosts,
                         const std::set<std::string>& avoided, std::vector<PlannedMove>& moves) {
  const std::string site = site_of_host(view, hosts.front());
  Names others, allowed, done;
  for (const ClusterHost& host : *view.cluster.hosts) {
    if (std::ranges::contains(hosts, host.name)) continue;
    others.push_back(host.name);
    if (avoided.contains(host.name)) continue;
    allowed.push_back(host.name);
    if (!will_be_drained(rollout, host.name) && host.figures && host.figures->place.site == site)
      done.push_back(host.name);
  }
  // A guest on a host that is done does not have to move again.
  Plan plan = evacuate_to(view, rollout, hosts, done);
  if (!plan.stay.empty()) plan = evacuate_to(view, rollout, hosts, allowed);
  if (!plan.stay.empty()) return "guest " + plan.stay.front().guest + " cannot leave: " + plan.stay.front().reason;
  moves = std::move(plan.moves);
  if (rollout.spec.allow_degraded) return {};
  return failover_obstacle(with_destinations(after_moves(view.cluster, moves), others), view.rules);
}

bool fits_on(const FleetView& view, itp::Index row, const std::string& host) {
  const itp::Index target = view.host(host);
  const itp::FleetGuest& guest = view.fleet.guests[row];
  return target < view.fleet.hosts.size() && guest.may_move && guest.host != target &&
         itp::takes(view.fleet, row, target);
}

}  // namespace

const HostFigures* RolloutView::figures(const std::string& host) const {
  const auto found = std::ranges::find(*cluster.hosts, host, &ClusterHost::name);
  if (found == cluster.hosts->end() || found->presence != Presence::alive) return nullptr;
  const std::optional<HostFigures>& known = found->figures;
  return known && known->ready ? &*known : nullptr;
}

std::vector<RolloutHost> assign_stages(const RolloutView& view, Names hosts, const std::vector<unsigned>& percentages) {
  // Only the first hosts' guests must move twice. A host that takes no guests allows no trial, so it is no canary.
  std::ranges::sort(hosts, {}, [&](const std::string& host) {
    const HostFigures* figures = view.figures(host);
    return std::tuple(!figures || !figures->takes_guests, site_of_host(view, host), figures ? figures->guests : 0,
                      host);
  });
  hosts.erase(std::unique(hosts.begin(), hosts.end()), hosts.end());
  std::vector<RolloutHost> assigned;
  for (const unsigned percentage : percentages) {
    const auto stage = static_cast<std::uint8_t>(assigned.empty() ? 0 : assigned.back().stage + 1);
    while (assigned.size() * 100 < hosts.size() * percentage) assigned.push_back({hosts[assigned.size()], stage});
  }
  return assigned;
}

std::vector<std::uint32_t> hosts_due(const Rollout& rollout) {
  std::vector<std::uint32_t> due;
  for (std::uint32_t index = 0; index < rollout.hosts.size(); ++index) {
    const RolloutHost& host = rollout.hosts[index];
    if (will_be_drained(rollout, host.name) && host.stage <= rollout.stage) due.push_back(index);
  }
  return due;
}

Drain plan_drain(const RolloutView& view, const Rollout& rollout, std::vector<std::uint32_t> hosts,
                 const std::set<std::string>& avoided) {
  Drain drain{std::move(hosts)};
  Names names;
  std::string listed;
  for (const std::uint32_t index : drain.hosts) {
    names.push_back(rollout.hosts[index].name);
    listed += (listed.empty() ? "" : ", ") + names.back();
    if (!view.figures(names.back())) drain.obstacle = names.back() + " does not answer; start its agent, or skip it";
  }
  if (drain.obstacle.empty()) drain.obstacle = quorum_obstacle(view, names);
  if (drain.obstacle.empty()) drain.obstacle = place_guests(view, rollout, names, avoided, drain.moves);
  if (!drain.obstacle.empty()) drain.obstacle = "cannot take down " + listed + ": " + drain.obstacle;
  return drain;
}

Drain next_batch(const RolloutView& view, const Rollout& rollout) {
  const auto votes = [&](std::uint32_t index) { return view.voters.contains(rollout.hosts[index].name); };
  const auto site = [&](std::uint32_t index) { return site_of_host(view, rollout.hosts[index].name); };
  std::vector<std::uint32_t> due = hosts_due(rollout);
  std::ranges::stable_partition(due, votes);  // a batch has one voter at most, so they must not be left over
  Drain batch, blocked;
  for (const std::uint32_t index : due) {
    std::vector<std::uint32_t> hosts = batch.hosts;
    if (!hosts.empty() && (site(index) != site(hosts.front()) || (votes(index) && votes(hosts.front())))) continue;
    hosts.push_back(index);
    Drain larger = plan_drain(view, rollout, std::move(hosts));
    if (larger.obstacle.empty())
      batch = std::move(larger);
    else if (!batch.hosts.empty())
      break;
    else if (blocked.hosts.empty())
      blocked = std::move(larger);
    if (batch.hosts.size() >= rollout.spec.at_once) break;
  }
  return batch.hosts.empty() ? blocked : batch;
}

std::vector<Drain> preview_rollout(RolloutView view, Rollout rollout) {
  std::vector<Drain> batches;
  for (unsigned stage = 0; stage < rollout.stages(); ++stage) {
    rollout.stage = static_cast<std::uint8_t>(stage);
    while (!hosts_due(rollout).empty()) {
      const Drain& batch = batches.emplace_back(next_batch(view, rollout));
      if (!batch.obstacle.empty()) return batches;
      view.cluster = after_moves(view.cluster, batch.moves);
      for (const std::uint32_t index : batch.hosts) rollout.hosts[index].state = RolloutHost::State::upgraded;
    }
  }
  return batches;
}

std::vector<ClusterGuest> trial_guests(const RolloutView& view, const Rollout& rollout, const std::string& host) {
  constexpr std::size_t candidates_max = 3;
  const FleetView fleet = fleet_view(view.cluster, view.rules);
  const std::string& chosen = rollout.spec.trial_guest;
  const std::string site = site_of_host(view, host);
  std::multimap<std::tuple<bool, bool, bool, Bytes>, itp::Index> ranked;
  for (itp::Index row = 0; row < fleet.guests.size(); ++row) {
    const ClusterGuest& guest = *fleet.guests[row];
    const itp::FleetHost& home = fleet.fleet.hosts[fleet.fleet.guests[row].host];
    if (guest.state != Running::running || !home.objection.empty() || (!chosen.empty() && guest.uuid != chosen))
      continue;
    const bool precious =
        guest.restarts || std::ranges::contains(*view.cluster.replications, guest.uuid, &ClusterReplication::uuid);
    ranked.emplace(std::tuple(home.site != site, !will_be_drained(rollout, guest.host), precious, guest.memory), row);
  }
  std::vector<ClusterGuest> guests;
  for (const auto& [rank, row] : ranked)
    if (guests.size() < candidates_max && fits_on(fleet, row, host)) guests.push_back(*fleet.guests[row]);
  return guests;
}

bool may_visit(const RolloutView& view, const std::string& uuid, const std::string& host) {
  const FleetView fleet = fleet_view(view.cluster, view.rules);
  const auto row = fleet.row(uuid);
  return row && fits_on(fleet, *row, host);
}

std::string control_host(const RolloutView& view, const Rollout& rollout, const ClusterGuest& guest,
                         const std::string& host) {
  for (const ClusterHost& other : *view.cluster.hosts)
    if (!runs_release(rollout, other.name) && site_of_host(view, other.name) == site_of_host(view, host) &&
        may_visit(view, guest.uuid, other.name))
      return other.name;
  return {};
}

}  // namespace dwcp::node
