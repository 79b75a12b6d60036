#include "engine/node/assembly/edge_destination.hpp"

#include "engine/edge/gateway.hpp"
#include "engine/edge/network.hpp"
#include "engine/node/recovery/service.hpp"
#include "engine/node/registry/registry.hpp"

namespace dwcp::node {

void check_edge_destination(MigrationHost& node, const Order& order) {
  const edge::Gateway* gateway = edge::gateway_of(node.platform());
  const auto* entry = gateway != nullptr ? gateway->directory().find(order.to) : nullptr;
  if (entry == nullptr) return;
  if (entry->gateways.empty())
    throw Error(Errc::unreachable, "edge host '" + order.to + "' is offline; see 'dwcp cluster edges'");
  const std::string &name = order.vm.text, &id = order.uuid.empty() ? name : order.uuid;
  if (node.replication().policies().active(id) != nullptr)
    throw Error(ErrorKind::not_supported, "guest '" + name +
                                              "' is replicated, and edge hosts do not replicate; run 'dwcp replicate " +
                                              name + " --off' first");
  if (node.registry().restarts().is_protected(id))
    throw Error(ErrorKind::not_supported,
                "guest '" + name + "' is protected, and guests of edge hosts never fail over; run 'dwcp protect " +
                    name + " --off' first");
}

}  // namespace dwcp::node
