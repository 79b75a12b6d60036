// The clock of a guest that came: it is behind by as long as the guest stood still, and its guest agent (QEMU's) can
// set it.
#pragma once

#include <string>

#include "engine/platform/platform.hpp"
#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {

// The way to a guest's agent, as libvirt has it in the XML of a running guest.
enum class AgentChannel : std::uint8_t { missing, closed, open };
AgentChannel agent_channel(const std::string& domain_xml);

// Whether to set a clock that was found `behind` by an agent that took `answer`. It takes as long to set it, and must
// not set it back.
bool is_behind(Duration behind, Duration answer);

// Sets it to this host's, where it is behind. Records what was done, or why not ("libvirt.clock_set",
// "libvirt.clock_left"). The guest runs meanwhile; an agent that does not answer is given up after some seconds.
Task<void> set_guest_clock(platform::Platform& platform, Calls& calls, VmId vm);

}  // namespace dwcp::libvirt
