// The files that hold a stopped guest's disks, and a stamp that changes whenever one of them does. Blocking.
#pragma once

#include "hypervisor/libvirt/replication/definition.hpp"
#include "hypervisor/libvirt/replication/images.hpp"

namespace dwcp::libvirt::replicas {

struct DiskFiles {
  // As the definition describes them, top first. The last one's header may name more.
  std::vector<Disk> layers;
  bool is_closed = false;            // the definition says that the last layer has no backing file
  std::vector<fs::path> paths = {};  // all of them
};

// `disk` has its path. Throws Error(unreadable_while_stopped) if only a running QEMU can read it.
DiskFiles files_of(const Definition& definition, const Disk& disk);
// Throws Error(ownership_conflict) if a QEMU program has the file open for writing, also on another host of a file
// system with locks.
std::string stamp_text(const fs::path& path);

}  // namespace dwcp::libvirt::replicas
