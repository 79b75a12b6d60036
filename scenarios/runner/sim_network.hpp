// A scenario's machines and links in a simulated world.
#pragma once

#include "scenarios/format/scenario.hpp"
#include "sim/world.hpp"

namespace dwcp::scenarios {

using MachineOfHost = std::function<sim::Machine&(const std::string& host)>;

sim::HostOptions machine_options(const Scenario& scenario, const Host& host);
// Adds the switches, and returns the links in the topology's order.
std::vector<sim::Link*> add_network(sim::World& world, const Topology& topology, const MachineOfHost& machine);
// Sets the rates of the link's trace, again and again. The arguments' objects outlive the world's run.
void follow_trace(sim::World& world, const Link& traced, sim::Link& link, std::function<void(BitRate)> on_rate);

}  // namespace dwcp::scenarios
