#include "engine/node/host/edge_hosts.hpp"

#include "engine/edge/gateway.hpp"
#include "engine/edge/network.hpp"
#include "engine/edge/uplink.hpp"
#include "engine/node/host/local_host.hpp"

namespace dwcp::node {

std::optional<std::string> edge_site_of(LocalHost& node, const std::string& host) {
  if (const edge::Gateway* gateway = edge::gateway_of(node.platform()))
    if (const auto* entry = gateway->directory().find(host)) return entry->record.host.site;
  edge::Uplink* uplink = edge::uplink_of(node.platform());
  if (uplink == nullptr || uplink->site().is_core(host)) return {};
  const bool is_local = host == node.config().agent.node.text || uplink->site().is_peer(host);
  return is_local ? uplink->site().name() : "edge/" + host;
}

}  // namespace dwcp::node
