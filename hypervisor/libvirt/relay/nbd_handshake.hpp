// Relays the NBD handshake between the source's QEMU and the one here. QEMU's server closes a connection whose
// handshake takes over 10 s, as it does in an outage. The handshake changes no data, so it is replayed on a new one.
#pragma once

#include <functional>

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/libvirt/relay/sockets.hpp"

namespace dwcp::libvirt {

using ConnectToServer = std::function<Task<std::shared_ptr<Socket>>()>;

// Returns the connection for relay() to continue on: after the handshake, at the end of `client`, or at the first
// message that cannot be replayed. Throws if the server keeps closing connections, or answers a replay differently.
Task<std::shared_ptr<Socket>> relay_nbd_handshake(migration::Pipe& client, ConnectToServer connect);

}  // namespace dwcp::libvirt
