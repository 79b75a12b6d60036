// The port and cluster name of a scenario's agents, and the capacity of its links.
#pragma once

#include "engine/migration/agent.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

constexpr std::uint16_t agent_port = 4700;
inline const std::string scenario_cluster = "scenario";

// What a link carries as TCP payload: its rate without IP and TCP headers (with timestamps) of full segments.
BitRate tcp_payload_rate(BitRate link, Bytes mtu);
// The same for all paths between two hosts together.
BitRate path_capacity(const Topology& topology, const std::string& a, const std::string& b);

}  // namespace dwcp::scenarios
