// Keeps the disks, definition and firmware state of a guest that has failed over to another host. Blocking.
#pragma once

#include "engine/replication/port.hpp"
#include "hypervisor/libvirt/replication/records.hpp"

namespace dwcp::libvirt::replicas {

// Undefines the guest if it is defined here. Throws Error(ownership_conflict) if it is active.
void preserve_guest(virConnectPtr connection, const Context& context, const std::string& uuid);
std::vector<replication::PreservedDisks> list_preserved(const Context& context);
// Deletes only the files that preserve_guest() has renamed or written.
void discard_preserved(virConnectPtr connection, const Context& context, const std::string& uuid);

}  // namespace dwcp::libvirt::replicas
