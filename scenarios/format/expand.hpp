// What one line of a scenario stands for many: a fabric of racks, a VM on each of many hosts.
#pragma once

#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

// A fabric has at most so many; larger ones are left as they are, and refused.
constexpr std::size_t fabric_hosts_max = 10'000;
// The hosts, switches and links of Topology::fabric, after those that are named one by one.
// Returns its hosts whose names are taken.
std::vector<std::string> expand_fabric(Topology& topology);
constexpr std::size_t vms_max = 10'000, links_max = 20'000;
// A VM whose host is a pattern becomes one on each host that matches, named NAME-HOST. It stays as it is when none
// does. Each of these becomes `count` VMs. Returns the names that come twice. Errors: more than vms_max.
Result<std::vector<std::string>> expand_vms(Scenario& scenario);
// A link with a pattern in `between` becomes one for each pair of different nodes that match. It stays as it is when
// there is no such pair. Errors: more than links_max, or too many copies of a trace.
Result<void> expand_links(Topology& topology);
// The host or switch of this name, or else those that match it as a pattern.
std::vector<std::string> nodes_matching(const Topology& topology, const std::string& pattern);
// `selector` is a fault's `link`: a name, a pattern or "all".
bool selects_link(const std::string& selector, const Link& link);
std::vector<std::string> lost_hosts(const Topology& topology, const LoseFault& fault);
// Racks are those of their site: "paris/r1", or "r1" where only one site has one of that name.
bool is_in_rack(const Host& host, const std::string& rack);
// An evacuation of a pattern becomes one of each host that matches; patterns of destinations become hosts.
void expand_evacuations(Scenario& scenario);

}  // namespace dwcp::scenarios
