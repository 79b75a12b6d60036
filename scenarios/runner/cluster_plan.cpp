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

itp::Fleet fleet_of(const Scenario& scenario) {
  itp::Fleet fleet;
  for (const auto& [name, host] : scenario.topology.hosts)
    fleet.hosts.push_back({.name = name,
                           .site = host.site,
                           .rack = host.rack,
                           .has = host.has,
                           .memory = host.memory,
                           .free = host.memory,
                           .processors = host.cores});
  add_wires(scenario.topology, fleet);
  for (const auto& [name, vm] : scenario.vms) {
    const auto host = std::ranges::lower_bound(fleet.hosts, vm.host, {}, &itp::FleetHost::name);
    fleet.guests.push_back({.name = name, .host = static_cast<itp::Index>(host - fleet.hosts.begin())});
  }
  if (!scenario.cluster) return fleet;
  for (const std::string& text : scenario.cluster->rules) {
    itp::RuleWords words = itp::parse_rule(text);
    for (itp::Index guest = 0; guest < fleet.guests.size(); ++guest)
      if (const std::string& key = fleet.guests[guest].name; words.means(scenario.vms.at(key).name.value_or(key), key))
        words.rule.guests.push_back(guest);
    fleet.rules.push_back(std::move(words.rule));
  }
  return fleet;
}

}  // namespace dwcp::scenarios
