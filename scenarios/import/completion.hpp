// What a scenario needs beyond its sources. Each assumption becomes a note of the fleet. All throw Error(bad_value).
#pragma once

#include "scenarios/import/fleet.hpp"

namespace dwcp::importer {

void match_host_names(Fleet& fleet);
// Afterwards there are at least two hosts and one VM, and each host has cores and enough memory for its VMs.
void complete_hosts(Fleet& fleet, const Options& options);

// Before spare hosts are added, which belong to no pool.
void assign_pools(Fleet& fleet, const Options& options);
// Adds labels and rules.
void keep_on_datastores(Fleet& fleet, const Options& options);

// The keys of the topology's nodes, by connected part, the largest first.
std::vector<std::vector<std::string>> connected_parts(const Fleet& fleet);
// The names of the hosts that attach to the largest part; all, without a topology.
std::set<std::string> connected_hosts(const Fleet& fleet);

// In YAML.
struct NetworkText {
  std::map<std::string, std::string> anchors;  // assumed link properties, by anchor name
  std::set<std::string> switches;
  std::vector<std::string> links;
};
NetworkText build_network(Fleet& fleet, const Options& options);

// The value of the `evacuate` event, in YAML.
std::string build_evacuation(Fleet& fleet, const Options& options);

}  // namespace dwcp::importer
