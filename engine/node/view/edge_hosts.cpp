#include "engine/node/view/edge_hosts.hpp"

#include "engine/edge/gateway.hpp"
#include "engine/edge/network.hpp"
#include "engine/edge/uplink.hpp"
#include "engine/node/assembly/node.hpp"
#include "engine/node/assembly/registry.hpp"
#include "engine/node/replication/service.hpp"

namespace dwcp::node {
namespace {

const edge::Directory::Entry* edge_entry(Node& node, const std::string& host) {
  const edge::Gateway* gateway = edge::gateway_of(node.platform());
  return gateway != nullptr ? gateway->directory().find(host) : nullptr;
}

}  // namespace

std::optional<std::string> edge_site_of(Node& node, const std::string& host) {
  if (const auto* entry = edge_entry(node, host)) return entry->record.host.site;
  edge::Uplink* uplink = edge::uplink_of(node.platform());
  if (uplink == nullptr || uplink->site().is_core(host)) return {};
  const bool is_local = host == node.config().agent.node.text || uplink->site().is_peer(host);
  return is_local ? uplink->site().name() : "edge/" + host;
}

void check_edge_destination(Node& node, const Order& order) {
  const auto* entry = edge_entry(node, order.to);
  if (entry == nullptr) return;
  if (entry->gateways.empty())
    throw Error(Errc::unreachable, "edge host '" + order.to + "' is offline; see 'dwcp cluster edges'");
  const std::string &name = order.vm.text, &id = order.uuid.empty() ? name : order.uuid;
  if (node.replication().policies().active(id) != nullptr)
    throw Error(Errc::refused, "guest '" + name +
                                   "' is replicated, and edge hosts do not replicate; run 'dwcp replicate " + name +
                                   " --off' first");
  if (node.registry().restarts().is_protected(id))
    throw Error(Errc::refused, "guest '" + name +
                                   "' is protected, and guests of edge hosts never fail over; run 'dwcp protect " +
                                   name + " --off' first");
}

}  // namespace dwcp::node
