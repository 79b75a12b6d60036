// A pipe whose incoming direction is QEMU's return path, and passes through a SwitchoverGate.
#pragma once

#include <functional>

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/libvirt/relay/switchover_gate.hpp"

namespace dwcp::libvirt {

// For use on the control executor, where the gate is read. `before_shut` may delay the last message.
std::shared_ptr<migration::Pipe> gated(std::shared_ptr<migration::Pipe> pipe, std::shared_ptr<SwitchoverGate> gate,
                                       std::function<Task<void>()> before_shut = {});

}  // namespace dwcp::libvirt
