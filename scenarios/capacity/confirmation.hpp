// Simulations that confirm the estimates of the slowest drains.
#pragma once

#include "reports/result.hpp"
#include "scenarios/capacity/capacity.hpp"

namespace dwcp::capacity {

// The hosts whose drains take longest, at most `count`, and only those that can be drained. Without a count, up
// to three: a simulation's cost follows the memory that it moves, so large hosts make them fewer.
std::vector<HostDrain*> slowest_hosts(Capacity& capacity, std::optional<std::size_t> count);

// The drain as the JSON of a scenario. It has only the VMs that move, and the hosts and links that they use.
std::string drain_scenario(const scenarios::Scenario& scenario, const Options& options, const HostDrain& host);
Simulated simulated_drain(const reports::Result& result);

}  // namespace dwcp::capacity
