// The policy for edge hosts, which engine/edge adds to the platform. Without it, edge certificates are refused.
#pragma once

#include <algorithm>

#include "engine/amst/options.hpp"

namespace dwcp::amst {

class EdgeGate {
 public:
  virtual ~EdgeGate() = default;
  // Whether a connection dialled to `address` may end at the edge host `peer`. Safe on every executor.
  virtual bool may_answer(const NodeId& peer, const Endpoint& address) const = 0;
  // Whether the path to `peer` enters or leaves an edge site.
  virtual bool crosses_uplink(const NodeId& peer) const = 0;
  virtual bool is_site_peer(const NodeId& peer) const = 0;
  // Whether a core host has ordered `peer` to send this guest here.
  virtual bool has_permit(const NodeId& peer, const VmId& vm, const std::string& uuid) const = 0;
  virtual void end_permit(const NodeId& peer, const VmId& vm) = 0;
};

inline EdgeGate* edge_gate(platform::Platform& platform) { return dynamic_cast<EdgeGate*>(&platform); }

inline bool crosses_uplink(platform::Platform& platform, const std::optional<NodeId>& peer) {
  const EdgeGate* gate = edge_gate(platform);
  return gate != nullptr && peer && gate->crosses_uplink(*peer);
}

// An edge host outside this host's own site. It may do only what is explicitly allowed.
inline bool is_foreign_edge(platform::Platform& platform, const PeerInfo& peer) {
  return peer.tls && peer.tls->peer_role == security::Role::edge && !edge_gate(platform)->is_site_peer(peer.node);
}

// On a thin uplink many streams starve each other, and a full queue delays heartbeats by seconds. A connection may also
// have to wait until the edge host has noticed a new public address.
inline SessionConfig for_uplink(SessionConfig config) {
  using std::chrono::seconds;
  config.streams = std::min(config.streams, 2U);
  config.streams_min = std::min(config.streams_min, config.streams);
  config.rdma = false;
  config.silence_limit = std::max<Duration>(config.silence_limit, seconds(8));
  config.stream_timeout = std::max<Duration>(config.stream_timeout, seconds(30));
  config.handshake_timeout = std::max<Duration>(config.handshake_timeout, seconds(15));
  config.connect_timeout = std::max<Duration>(config.connect_timeout, seconds(60));
  return config;
}

}  // namespace dwcp::amst
