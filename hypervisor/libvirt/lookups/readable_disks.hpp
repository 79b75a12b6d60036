// Disks for lookups, read while a QEMU writes to them.
#pragma once

#include "hypervisor/libvirt/lookups/image_layer.hpp"
#include "hypervisor/libvirt/replication/context.hpp"

namespace dwcp::libvirt {

struct ReadableDisk {
  lookup::Disk listed;
  ImageName image;
  bool is_layer = false;  // what its backing images hold does not count as allocated
};

// The references outlive the result.
std::shared_ptr<lookup::Disks> open_for_lookups(replicas::Context& context, platform::Storage& spool,
                                                const std::vector<ReadableDisk>& disks);

}  // namespace dwcp::libvirt
