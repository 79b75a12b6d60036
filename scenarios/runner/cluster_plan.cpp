#include "scenarios/runner/cluster_plan.hpp"

#include <algorithm>

#include "engine/itp/rule_words.hpp"

namespace dwcp::scenarios {
namespace {

// A host's port is all its links together. A rack's uplink is known where its hosts hang on one switch that no other
// host does: all other links of that switch.
void add_wires(const Topology& topology, itp::Fleet& fleet) {
  std::map<std::string, std::vector<std::pair<std::string, BitRate>>> links;  // of each host and switch, with where to
  for (const Link& link : topology.links) {
    links[link.between.at(0)].emplace_back(link.between.at(1), link.rate);
    links[link.between.at(1)].emplace_back(link.between.at(0), link.rate);
  }
  for (itp::FleetHost& host : fleet.hosts) {
    const auto& own = links[host.name];
    for (const auto& [to, rate] : own) host.port = host.port.value_or(BitRate(0)) + rate;
    if (own.size() != 1 || topology.hosts.contains(own.front().first)) continue;
    BitRate uplink{0};
    bool is_its_racks = true;
    for (const auto& [to, rate] : links[own.front().first]) {
      const auto other = topology.hosts.find(to);
      if (other == topology.hosts.end())
        uplink += rate;
      else
        is_its_racks = is_its_racks && other->second.site == host.site && other->second.rack == host.rack;
    }
    if (is_its_racks && uplink > BitRate(0)) host.uplink = uplink;
  }
}

}  // namespace

itp::Index ClusterFleet::row(const std::string& host) const {
  const auto found = std::ranges::lower_bound(fleet.hosts, host, {}, &itp::FleetHost::name);
  return static_cast<itp::Index>(found - fleet.hosts.begin());
}

ClusterFleet::ClusterFleet(const Scenario& scenario, const std::function<std::string(const std::string&)>& host_of,
                           const std::map<std::string, std::string>& moving) {
  for (const auto& [name, host] : scenario.topology.hosts)
    fleet.hosts.push_back({.name = name,
                           .site = host.site,
                           .rack = host.rack,
                           .has = host.has,
                           .memory = host.memory,
                           .free = host.memory,
                           .processors = host.cores});
  add_wires(scenario.topology, fleet);
  const auto take = [this](itp::Index host, Bytes memory) {
    Bytes& free = *fleet.hosts[host].free;
    free -= std::min(free, memory);
  };
  for (const auto& [name, vm] : scenario.vms) {
    const std::string here = host_of(name);
    if (here.empty()) continue;
    itp::FleetGuest guest{.name = name, .host = row(here), .memory = vm.memory, .vcpus = vm.vcpus};
    take(guest.host, vm.memory);
    if (const auto way = moving.find(name); way != moving.end()) {
      guest.may_move = false;
      if (way->second != here) guest.moving_to = row(way->second);
      if (guest.moving_to) take(*guest.moving_to, vm.memory);
    }
    fleet.guests.push_back(std::move(guest));
  }
  if (!scenario.cluster) return;
  for (const std::string& text : scenario.cluster->rules) {
    itp::RuleWords words = itp::parse_rule(text);
    for (itp::Index guest = 0; guest < fleet.guests.size(); ++guest)
      if (const std::string& key = fleet.guests[guest].name; words.means(scenario.vms.at(key).name.value_or(key), key))
        words.rule.guests.push_back(guest);
    fleet.rules.push_back(std::move(words.rule));
  }
}

}  // namespace dwcp::scenarios
