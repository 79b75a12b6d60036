// Whether the guests that a host reports are current.
#pragma once

#include "engine/node/state/cluster_state.hpp"

namespace dwcp::node {

// An agent of any release that cannot read its hypervisor reports the error as the host's text, and no resources.
inline bool is_hypervisor_down(const std::string& text, const HostFigures& figures) {
  return !text.empty() && !figures.processors && !figures.memory;
}

inline bool is_hypervisor_down(const ClusterHost& host) {
  return host.presence == Presence::alive && host.figures && is_hypervisor_down(host.text, *host.figures);
}

inline bool has_current_inventory(const ClusterHost& host) {
  return host.presence == Presence::alive && !is_hypervisor_down(host);
}

}  // namespace dwcp::node
