// The edge hosts of a scenario.
#pragma once

#include "scenarios/format/operations.hpp"

namespace dwcp::scenarios {

// Empty unless `host` is an edge host. One without a site is its own.
inline std::string edge_site(const Scenario& scenario, const std::string& host) {
  const auto found = scenario.topology.hosts.find(host);
  if (found == scenario.topology.hosts.end() || !found->second.edge) return {};
  return found->second.site.empty() ? host : found->second.site;
}

inline bool is_edge_host(const Scenario& scenario, const std::string& host) {
  return !edge_site(scenario, host).empty();
}

// The host that creates the cluster; empty if there is none.
inline std::string first_core_host(const Scenario& scenario) {
  for (const std::string& host : initial_members(scenario))
    if (!is_edge_host(scenario, host)) return host;
  return {};
}

}  // namespace dwcp::scenarios
