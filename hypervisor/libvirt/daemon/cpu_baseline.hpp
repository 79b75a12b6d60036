// The CPU model that several hosts can all run. Blocking.
#pragma once

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {

// As Hypervisor::cpu_baseline(). Definitions are <cpu> elements.
migration::CpuModel cpu_baseline_of(virConnectPtr connection, std::vector<std::string> definitions);

}  // namespace dwcp::libvirt
