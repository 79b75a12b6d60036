// Copies a replica's image files for a failover that can be undone: by reflink if the file system has them, otherwise
// without their holes.
#pragma once

#include "hypervisor/libvirt/replication/records.hpp"

namespace dwcp::libvirt::replicas {

// Why these images cannot be copied within their directories; empty if nothing is known. Blocking.
std::string copy_obstacle(const Context& context, const ImageRecord& record);

// Durable. `to` does not exist. Throws Error(timed_out) once `time_limit` has passed since `began`.
Task<void> copy_image_file(Context& context, fs::path from, fs::path to, TimePoint began, Duration time_limit);
// Blocking.
void copy_whole_file(const SpaceReserve& reserve, const fs::path& from, const fs::path& to);

}  // namespace dwcp::libvirt::replicas
