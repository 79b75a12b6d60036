// Relates a replicated guest to this host's names, users and resources. Blocking.
#pragma once

#include "hypervisor/libvirt/daemon/qemu_process.hpp"
#include "hypervisor/libvirt/replication/context.hpp"
#include "hypervisor/libvirt/replication/definition.hpp"
#include "hypervisor/libvirt/replication/guest_state.hpp"

namespace dwcp::libvirt::replicas {

// The writable disks, with the paths of pool volumes.
std::vector<Disk> located_disks(virConnectPtr connection, const Definition& definition);

QemuProcess qemu_user(virConnectPtr connection, Context& context, const Definition& definition);
// For hosts with dynamic_ownership = 0. A file server may refuse; QEMU then reports whether it has access.
void give_to_qemu(const fs::path& file, const QemuProcess& qemu);

// decode_manifest(), with libvirt.map applied.
ReplicatedGuest localize(const Context& context, const Manifest& manifest);
// Empties the drives whose media this host does not have.
void eject_missing_media(virConnectPtr connection, Definition& definition);
// Throws Error(refused) if this host's secret differs from the source's.
std::string matching_passphrase(virConnectPtr connection, Context& context, const Manifest& manifest, const Disk& disk);
// Empty if nothing is known.
std::string failover_obstacle(virConnectPtr connection, Context& context, const Manifest& manifest);

}  // namespace dwcp::libvirt::replicas
