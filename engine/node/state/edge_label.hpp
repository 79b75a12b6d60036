// How the cluster's state marks an edge host.
#pragma once

#include <algorithm>

#include "engine/node/state/cluster_state.hpp"

namespace dwcp::node {

// A core host adds this to the `has` of each edge host. A configuration cannot contain it.
constexpr std::string_view edge_label = "dwcp/edge";

// Such a host is untrusted, often offline, and one of thousands: requests to all hosts leave it out.
inline bool is_edge(const ClusterHost& host) {
  return host.figures && std::ranges::count(host.figures->place.has, edge_label) > 0;
}

}  // namespace dwcp::node
