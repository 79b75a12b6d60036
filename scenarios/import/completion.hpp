// What a scenario needs beyond its sources. Each assumption becomes a note of the fleet. All throw Error(bad_value).
#pragma once

#include "scenarios/import/fleet.hpp"

namespace dwcp::importer {

void match_host_names(Fleet& fleet);
// Afterwards there are at least two hosts and one VM, and each host has cores and enough memory for its VMs.
void complete_hosts(Fleet& fleet, const Options& options);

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
