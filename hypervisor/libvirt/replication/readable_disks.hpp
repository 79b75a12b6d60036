// An incoming guest's disks, read through qemu-nbd while another QEMU writes to them.
#pragma once

#include "engine/lookup/port.hpp"
#include "hypervisor/libvirt/replication/context.hpp"
#include "hypervisor/libvirt/xml/disk.hpp"

namespace dwcp::libvirt::replicas {

// The first `shared` disks are shared, and the others are being copied. The references outlive the result.
std::shared_ptr<lookup::Disks> open_for_lookups(Context& context, platform::Storage& spool, std::vector<Disk> disks,
                                                std::size_t shared);

}  // namespace dwcp::libvirt::replicas
