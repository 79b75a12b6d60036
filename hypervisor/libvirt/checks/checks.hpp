// Whether a guest can go, and whether this host can take it: asked before the guest is touched.
#pragma once

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/offer/description.hpp"

namespace dwcp::libvirt {

// Throws Error(bad_configuration) when the daemon or its QEMU is too old to serve migrations at all.
void check_versions(virConnectPtr connection);

// Whether the daemon, and the library here, know zstd for parallel migrations. Of QEMU libvirt does not tell.
bool knows_zstd(virConnectPtr connection);

// Whether this host's libvirt and QEMU use the capability `switchover-ack`.
bool acknowledges_switchover(virConnectPtr connection);
// Throws Error(version_mismatch) if the guest cannot be staged. `acknowledged`: by both hosts.
void check_staging(const DomainFacts& facts, bool acknowledged);

// Whether auto-converge's timer can make this guest's emulator lose writes. `qemu`: its version.
bool timer_can_hide_writes(const DomainFacts& facts, unsigned long qemu);

// At the source. Throws Error(hypervisor_failed) naming what keeps the guest here. `qemu`: its version.
void check_departure(virConnectPtr connection, const VmId& vm, const DomainFacts& facts, unsigned long qemu);

// At the destination, all but the guest's disks (host_disks.hpp). Throws Error(refused) naming what is missing and what
// would be right. `host_uuid`: this one's.
void check_landing(virConnectPtr connection, const std::string& host_uuid, const VmId& vm, const Description& offered,
                   Bytes memory);
// The part of it that holds for a guest that is started, too: memory, machine, processor, displays and networks.
void check_surroundings(virConnectPtr connection, const VmId& vm, const DomainFacts& facts, Bytes memory);
// Likewise: the secrets of its disks and its TPM exist.
void check_secrets(virConnectPtr connection, const std::string& xml);

}  // namespace dwcp::libvirt
