// The CPU model that several hosts can all run. Blocking.
#pragma once

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {

// As Hypervisor::cpu_baseline(). Definitions are <cpu> elements.
migration::CpuModel cpu_baseline_of(virConnectPtr connection, std::vector<std::string> definitions);

// This host's CPU as such a guest would see it, with every migratable feature. Empty if libvirt cannot describe it.
std::string expanded_host_cpu(virConnectPtr connection, const DomainFacts& guest);
// Whether the daemon knows a feature's name. `host_cpu` is from expanded_host_cpu().
bool knows_cpu_feature(virConnectPtr connection, const DomainFacts& guest, const std::string& host_cpu,
                       const std::string& name);

}  // namespace dwcp::libvirt
