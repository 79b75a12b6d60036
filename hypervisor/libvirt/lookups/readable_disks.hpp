// Disks for lookups, read while a QEMU writes to them.
#pragma once

#include "hypervisor/libvirt/lookups/image_layer.hpp"
#include "hypervisor/libvirt/lookups/network_disks.hpp"
#include "hypervisor/libvirt/replication/context.hpp"

namespace dwcp::libvirt {

struct ReadableDisk {
  lookup::Disk listed;
  ImageName image;
  bool is_layer = false;                    // what its backing images hold does not count as allocated
  std::optional<NetworkDisk> network = {};  // instead of the image
};

// Its size is unknown without a connection, so it is listed with the largest, and as empty until it is first used.
ReadableDisk readable(const NetworkDisk& disk, bool is_layer);

// The references outlive the result.
std::shared_ptr<lookup::Disks> open_for_lookups(replicas::Context& context, platform::Storage& spool,
                                                const std::vector<ReadableDisk>& disks);

}  // namespace dwcp::libvirt
