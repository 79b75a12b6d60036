// The host's files that a guest's definition names besides its disks and firmware. They are not replicated.
#pragma once

#include "hypervisor/libvirt/replication/definition.hpp"

namespace dwcp::libvirt::replicas {

// Names the first one that this host lacks; empty if it has all. Blocking.
std::string missing_host_path(const Definition& definition);

}  // namespace dwcp::libvirt::replicas
