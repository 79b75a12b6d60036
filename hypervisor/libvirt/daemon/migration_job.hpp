// Requests about an outgoing migration in progress. Their jobs pass the migration's own, but they need QEMU's monitor,
// which does not answer while QEMU is blocked in its last round. Blocking: for Calls.
#pragma once

#include <string>
#include <vector>

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/libvirt/daemon/domain.hpp"

namespace dwcp::libvirt {

struct JobSight {
  bool starting = false, copying = false;  // the migration
  bool running = false, stopped = false;   // the guest; neither: it has ended
  bool resumed_by_libvirt = false;         // at the end of a migration job, whoever had paused it
  migration::OutgoingStatus status;
  Bytes sent{0};     // memory, zero pages included
  Bytes written{0};  // to the streams
  BitRate rate{0};   // of the stream, lately
};

// `disks`: the targets of those that are copied. Also sets QEMU's downtime limit, unless `set_downtime_ms` is 0.
// Throws Error(hypervisor_failed).
JobSight see_migration(virConnectPtr connection, const VmId& vm, const std::vector<std::string>& disks,
                       unsigned long long set_downtime_ms);
Refusal start_post_copy(virDomainPtr domain);

// A daemon that ends before it has started a disk's mirror job leaves the target's block nodes in QEMU, and the next
// daemon does not know them. Every later copy of that disk then fails.
bool is_caused_by_stale_mirror(std::string_view failure);
// QEMU keeps nodes that are in use. libvirt marks the guest as tainted. Throws Error(hypervisor_failed).
void remove_stale_mirrors(virDomainPtr domain, const std::vector<std::string>& disks);

}  // namespace dwcp::libvirt
