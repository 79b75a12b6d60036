// The edge hosts in a core host's view. Their reports are untrusted, and are cut down to what they may claim.
#pragma once

#include "engine/api/http_peers.hpp"
#include "engine/edge/gateway.hpp"
#include "engine/node/state/merge.hpp"

namespace dwcp::api {

class EdgeView {
 public:
  // The references outlive the view.
  EdgeView(node::Node& node, const edge::Gateway& gateway) : node_(node), directory_(gateway.directory()) {}

  // Appends to the parts of the core hosts.
  void add_parts(std::vector<node::HostPart>& parts);
  // Issues the permits that `host` needs for `order`, if it is an edge host. Throws Error.
  Task<void> authorize(HttpPeers& peers, std::string host, node::Order order);

 private:
  node::ClusterStatePtr state_of(const edge::Directory::Entry& entry);

  node::Node& node_;
  const edge::Directory& directory_;
  std::map<std::string, std::pair<std::uint64_t, node::ClusterStatePtr>> parsed_;  // with the entry's revision
};

}  // namespace dwcp::api
