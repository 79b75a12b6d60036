// Edge hosts as the rest of a node sees them.
#pragma once

#include <algorithm>

#include "engine/node/state/cluster_state.hpp"

namespace dwcp::node {

class LocalHost;

// A core host adds this to the `has` of each edge host. A configuration cannot contain it.
constexpr std::string_view edge_label = "dwcp/edge";

// Such a host is untrusted, often offline, and one of thousands: requests to all hosts leave it out.
inline bool is_edge(const ClusterHost& host) {
  return host.figures && std::ranges::count(host.figures->place.has, edge_label) > 0;
}

// Empty unless `host` is an edge host. One edge host does not learn the site of another, and gets "edge/HOST".
std::optional<std::string> edge_site_of(LocalHost& node, const std::string& host);

}  // namespace dwcp::node
