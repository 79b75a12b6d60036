// Shows the contents of a disk copy to the migration's index, as they pass on to QEMU.
#pragma once

#include "engine/lookup/port.hpp"
#include "engine/migration/hypervisor.hpp"

namespace dwcp::libvirt {

// `xml` is the guest's definition. Returns `pipe` itself if nobody observes the disks, or if they are null.
std::shared_ptr<migration::Pipe> indexing(std::shared_ptr<migration::Pipe> pipe, std::shared_ptr<lookup::Disks> disks,
                                          std::string xml);

}  // namespace dwcp::libvirt
