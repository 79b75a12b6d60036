#include "engine/node/plans/fleet_view.hpp"

#include <algorithm>
#include <unordered_map>

#include "engine/itp/rule_words.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "engine/node/messages/control_report.hpp"
#include "engine/node/state/inventory.hpp"
#include "engine/node/view/replications.hpp"
#include "engine/pba/load_forecast.hpp"

namespace dwcp::node {
namespace {

using itp::Index;

std::string objection_of(const ClusterHost& host) {
  if (!host.figures) return "is not known yet";
  if (host.presence == Presence::dead) return "is dead";
  if (host.presence != Presence::alive) return "does not answer";
  if (is_hypervisor_down(host)) return "cannot reach its hypervisor";
  if (!host.figures->ready) return "is not ready yet";
  if (is_edge(host)) return "is an edge host that --to does not name";
  return host.figures->takes_guests ? "" : "takes no guests";
}

itp::FleetHost fleet_host(const ClusterHost& host) {
  itp::FleetHost made{.name = host.name, .objection = objection_of(host)};
  if (!host.figures) return made;
  const HostFigures& figures = *host.figures;
  made.site = figures.place.site;
  made.rack = figures.place.rack;
  made.has = figures.place.has;
  made.port = figures.wires.port;
  made.uplink = figures.wires.uplink;
  made.memory = figures.memory;
  made.free = figures.memory_free;
  made.processors = figures.processors.value_or(0);
  return made;
}

// Where guests are on their way to, or will be before long, by UUID.
struct Ways {
  struct Way {
    std::string_view to;
    bool has_its_memory = false;  // the destination counts it
  };
  std::unordered_map<std::string_view, Way> by_guest;

  explicit Ways(const ClusterState& cluster) {
    for (const Plan& plan : *cluster.plans) {
      if (plan.state != PlanState::running) continue;
      // The last report of a failed agent must not keep its guests from the agent that resumes the plan.
      const auto host = std::ranges::find(*cluster.hosts, plan.host, &ClusterHost::name);
      if (host != cluster.hosts->end() && host->presence != Presence::alive) continue;
      const unsigned wave = wave_of(plan);
      for (const PlannedMove& move : plan.moves)
        if (move.wave == wave && move.state == MoveState::planned) by_guest[move.uuid] = {move.to};
    }
    for (const ClusterMigration& migration : *cluster.migrations) {
      if (migration.state == JobState::ended) continue;
      // An edge host's claim neither reserves memory nor holds the guests of other hosts.
      const auto source = std::ranges::find(*cluster.hosts, migration.from, &ClusterHost::name);
      const bool from_edge = source != cluster.hosts->end() && is_edge(*source);
      const auto is_its_guest = [&](const ClusterGuest& guest) {
        return guest.uuid == migration.uuid && guest.host == migration.from;
      };
      if (from_edge && std::ranges::none_of(*cluster.guests, is_its_guest)) continue;
      by_guest[migration.uuid.empty() ? migration.guest : migration.uuid] = {
          migration.to, from_edge || (migration.state == JobState::running && staging_of(migration) != "deferred")};
    }
  }

  // That is being carried out.
  static unsigned wave_of(const Plan& plan) {
    unsigned wave = ~0U;
    for (const PlannedMove& move : plan.moves)
      if (move.state == MoveState::planned || move.state == MoveState::running) wave = std::min(wave, move.wave);
    return wave;
  }
};

itp::Rule fleet_rule(const GuestRule& rule, const std::vector<const ClusterGuest*>& guests) {
  itp::RuleWords words = itp::parse_rule(rule.text);
  for (Index row = 0; row < guests.size(); ++row)
    if (words.means(guests[row]->name, guests[row]->uuid)) words.rule.guests.push_back(row);
  return std::move(words.rule);
}

const ClusterReplication* active_replication(const ClusterState& cluster, const std::string& uuid) {
  const auto found = std::ranges::lower_bound(*cluster.replications, uuid, {}, &ClusterReplication::uuid);
  if (found == cluster.replications->end() || found->uuid != uuid) return nullptr;
  return found->state == ClusterReplication::State::stopped ? nullptr : &*found;
}

}  // namespace

Index FleetView::host(const std::string& name) const {
  const auto found = std::ranges::find(fleet.hosts, name, &itp::FleetHost::name);
  return static_cast<Index>(found - fleet.hosts.begin());
}

std::optional<Index> FleetView::row(const std::string& uuid) const {
  const auto found = std::ranges::find(guests, uuid, &ClusterGuest::uuid);
  if (found == guests.end()) return std::nullopt;
  return static_cast<Index>(found - guests.begin());
}

std::string why_it_stays(const ClusterGuest& guest) {
  if (guest.state == Running::off) return "it is shut off; --offline moves its definition and disks";
  if (guest.state == Running::paused && !guest.note.empty()) return guest.note;
  return guest.migration.empty() ? "" : "it is already being migrated, by " + guest.migration;
}

FleetView fleet_view(const ClusterState& cluster, const GuestRules& rules, const std::vector<std::string>& without) {
  FleetView view;
  std::unordered_map<std::string_view, Index> hosts;
  for (const ClusterHost& host : *cluster.hosts) {
    hosts.emplace(host.name, static_cast<Index>(view.fleet.hosts.size()));
    view.fleet.hosts.push_back(fleet_host(host));
  }
  for (const std::string& host : without)
    if (const auto found = hosts.find(host); found != hosts.end())
      view.fleet.hosts[found->second].objection = "rejected it";
  for (const ClusterPath& path : *cluster.paths)
    if (const auto from = hosts.find(path.from), to = hosts.find(path.to); from != hosts.end() && to != hosts.end())
      view.fleet.paths.push_back({from->second, to->second, path.rate, path.rate_is_least});
  const Ways ways(cluster);
  for (const ClusterGuest& guest : *cluster.guests) {
    const auto at = hosts.find(guest.host);
    if (guest.state == Running::off || at == hosts.end()) continue;
    itp::FleetGuest one{.name = guest.name,
                        .host = at->second,
                        .memory = guest.memory,
                        .vcpus = guest.state == Running::running ? guest.vcpus : 0,
                        .may_move = why_it_stays(guest).empty() && has_current_inventory((*cluster.hosts)[at->second])};
    if (guest.cpu_forecast)
      one.cpu_load =
          std::clamp<double>(pba::planning_load(guest.cpu_forecast->likely, guest.cpu_forecast->most), 0, one.vcpus);
    if (const auto* copy = active_replication(cluster, guest.uuid);
        copy && copy->to != guest.host && hosts.contains(copy->to)) {
      one.replica = hosts.at(copy->to);
      one.replica_seeded = copy->replica.point_count > 0;
    }
    for (const std::string& host : guest.indexed_on)
      if (hosts.contains(host)) one.indexed_on.push_back(hosts.at(host));
    if (const auto way = ways.by_guest.find(guest.uuid); way != ways.by_guest.end()) {
      one.may_move = false;
      const auto to = hosts.find(way->second.to);
      if (to != hosts.end() && to->second != at->second) {
        one.moving_to = to->second;
        std::optional<Bytes>& free = view.fleet.hosts[to->second].free;
        if (free && !way->second.has_its_memory) *free -= std::min(*free, guest.memory);
      }
    }
    view.fleet.guests.push_back(std::move(one));
    view.guests.push_back(&guest);
  }
  for (const GuestRule& rule : rules) view.fleet.rules.push_back(fleet_rule(rule, view.guests));
  return view;
}

std::vector<std::string> broken_rules(const ClusterState& cluster, const GuestRules& rules) {
  const FleetView view = fleet_view(cluster, rules);
  return itp::broken_rules(view.fleet, itp::places_of(view.fleet));
}

}  // namespace dwcp::node
