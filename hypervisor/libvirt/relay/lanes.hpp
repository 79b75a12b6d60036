// Moves QEMU's bulk connections to lane threads. The control thread then only passes references to their data.
#pragma once

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/libvirt/relay/sockets.hpp"

namespace dwcp::libvirt {

// Returns the same connection on the next lane in turn. Other threads may only call disconnect() and available() on it.
std::shared_ptr<Socket> move_to_lane(platform::Platform& platform, std::shared_ptr<Socket> socket);

// Ends a connection of any executor. Called on the control executor.
void disconnect(platform::Platform& platform, Socket& socket);

// Returns a view of `pipe` for use on a lane.
std::shared_ptr<migration::Pipe> lane_view(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe);

}  // namespace dwcp::libvirt
