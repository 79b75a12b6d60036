// libvirt does not check the CPU of a guest that sees its host's, so such a guest can crash after a migration.
#pragma once

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/xml/cpu_features.hpp"

namespace dwcp::libvirt {

// At the source: what the guest sees of this host's CPU. Empty if it has a CPU model, or libvirt describes no host CPU.
CpuFeatures passed_through_cpu(virConnectPtr connection, const std::string& domain_xml);

// At the destination. Throws Error(refused), naming what this host's CPU lacks.
void check_host_cpu(virConnectPtr connection, const std::string& domain_xml, const CpuFeatures& used);

}  // namespace dwcp::libvirt
