// Renews a lease through another host. On a lossy WAN the one connection to the leader can stall for longer than a
// short lease. The other host's linearizable read starts after the request was sent, so it proves as much as one's own.
//
//   request  opening u8, version u8, the lease in seconds u32
//   reply    1 if that lease is published, and the sender is neither in doubt nor dead; otherwise the session is
//   aborted
#pragma once

#include "engine/node/ha/protection_store.hpp"
#include "engine/node/host/neighbours.hpp"

namespace dwcp::node {

constexpr std::byte lease_relay_opening{67};

// The references outlive the tasks. The first throws Error unless `host` confirms the lease.
Task<void> ask_lease_relay(platform::Platform& platform, const NodeConfig& config, const Neighbours& neighbours,
                           NodeId host);
Task<void> serve_lease_relay(ProtectionStore& store, std::shared_ptr<amst::Session> session, ByteVector request);

}  // namespace dwcp::node
