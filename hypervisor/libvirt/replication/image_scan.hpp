// Reads an operator's image for the content cache.
#pragma once

#include "engine/cache/port.hpp"
#include "hypervisor/libvirt/replication/context.hpp"

namespace dwcp::libvirt::replicas {

// Blocks. Throws Error unless `path` is a self-contained raw or qcow2 image in the disk directories.
std::shared_ptr<cache::ImageScan> open_scan(Context& context, const fs::path& path);

}  // namespace dwcp::libvirt::replicas
