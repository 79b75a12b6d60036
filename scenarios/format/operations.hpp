// Cluster membership in a scenario, and the checks of the events and faults that operate a cluster.
#pragma once

#include <set>

#include "config/document.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

// All hosts except those that a `join` event adds.
std::set<std::string> initial_members(const Scenario& scenario);
// Whether the other agents learn the host's address by gossip: it is in a cluster, and has one link.
bool is_discovered(const Scenario& scenario, const std::string& host);

std::vector<Problem> problems_of_operations(const Scenario& scenario, const Document& document);

bool has_rollout(const Scenario& scenario);

}  // namespace dwcp::scenarios
