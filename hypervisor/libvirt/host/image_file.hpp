// Image files, by qemu-img.
#pragma once

#include "hypervisor/libvirt/xml/disk.hpp"

namespace dwcp::libvirt {

bool can_make(const std::string& format);
// An empty one of the disk's path, format and size, which takes no room yet; what lies there is gone. Throws
// Error(refused) with what qemu-img says.
void make_image(const Disk& disk);

}  // namespace dwcp::libvirt
