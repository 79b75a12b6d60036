// Peers that are configured by names, which are looked up whenever a connection to one begins.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/migration/agent.hpp"

namespace dwcp::agent {

// `peers`: `ADDRESS:PORT`s by the peer's name, each known to be written well. Of a peer without a name among them, and
// of one that is not there, it says nothing. Throws Error(not_found) when no address of a peer is found.
migration::FindPeer peer_finder(std::map<std::string, std::vector<std::string>> peers);

// Where a name is, for whoever connects to it.
std::function<Task<std::vector<platform::Endpoint>>(std::string host, std::uint16_t port)> address_finder();

}  // namespace dwcp::agent
