// Where the hosts of a live world reach each other: addresses on loopback, or network namespaces joined by veth pairs
// that are there as long as the processes in them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/platform/endpoint.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

struct LiveNetwork {
  // By link: where its two ends listen, as in Link::between.
  std::vector<std::pair<platform::Endpoint, platform::Endpoint>> ends;
  std::uint16_t plain_api_port = 0;
  bool shaped = false;  // links have the rates that the scenario says
};

// On loopback, with ports that are free now.
LiveNetwork loopback_network(const Topology& topology);

// The addresses that connect_namespaces() assigns.
LiveNetwork namespace_network(const Topology& topology);

// Joins the network namespaces of these processes as the topology says, with rates (tc tbf), and with delays and losses
// where the kernel has netem. Throws Error(bad_configuration) with the words of ip or tc.
void connect_namespaces(const Topology& topology, const std::map<std::string, int>& processes);

}  // namespace dwcp::scenarios
