// dwcp cluster edges, and the edge hosts in dwcp cluster status.
#pragma once

#include "cli/agent/api_client.hpp"
#include "cli/exit_codes.hpp"
#include "engine/api/messages/hosts.hpp"

namespace dwcp::cli {

// Fails if an edge host is offline.
ExitCode show_edges(const std::string& socket, bool as_json, bool only_offline);

// Removes the edge hosts from a list of hosts, and returns a line about them; empty if there are none.
std::string fold_edge_hosts(std::vector<v1::Host>& hosts);

}  // namespace dwcp::cli
