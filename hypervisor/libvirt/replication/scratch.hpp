// Scratch files receive the blocks that a guest overwrites during a snapshot. QEMU fails the guest's write if it cannot
// write to the scratch file, so space is allocated ahead and the snapshot ends when no more is available. Blocking.
#pragma once

#include "hypervisor/libvirt/replication/context.hpp"

namespace dwcp::libvirt::replicas {

inline std::string scratch_prefix(const std::string& uuid) { return ".dwcp-scratch-" + uuid + "-"; }

// Thread-safe.
class ScratchDirectory {
 public:
  explicit ScratchDirectory(Context& context) : context_(context) {}
  // An empty qcow2 image, encrypted with the temporary passphrase if the disk is encrypted.
  fs::path create(const std::string& uuid, const Disk& disk);
  // Throws Error(storage_full).
  void allocate_ahead(const fs::path& file, Bytes disk_size) const;
  bool has_files(const std::string& uuid) const {
    return !files_with_prefix(directory(), scratch_prefix(uuid)).empty();
  }
  void remove(const std::string& uuid) const;

 private:
  fs::path directory() const;

  Context& context_;
  std::mutex mutex_;
  std::map<std::pair<Bytes, bool>, std::string> templates_;  // packed empty images, by size and encryption
};

}  // namespace dwcp::libvirt::replicas
