// A pipe whose incoming direction is QEMU's return path, and passes through a SwitchoverGate.
#pragma once

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/libvirt/relay/switchover_gate.hpp"

namespace dwcp::libvirt {

// For use on the control executor, where the gate is read.
std::shared_ptr<migration::Pipe> gated(std::shared_ptr<migration::Pipe> pipe, std::shared_ptr<SwitchoverGate> gate);

}  // namespace dwcp::libvirt
