// The passphrases of encrypted disks, and what is derived from them. Blocking; thread-safe.
#pragma once

#include <map>
#include <mutex>

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/xml/disk.hpp"

namespace dwcp::libvirt::replicas {

// Empty for an unencrypted disk. Throws Error(refused) if the secret is missing or private.
std::string passphrase_of(virConnectPtr connection, const Disk& disk);

class Keys {
 public:
  Keys();
  ByteVector spool_key(const std::string& uuid, const std::string& passphrase);
  // DiskLayout::identity. It changes with the passphrase, but not with the disk's path or format.
  std::string identity(const std::string& uuid, const std::string& passphrase);

  // For scratch files and drill overlays: random, and never stored.
  const std::string& temporary_passphrase() const { return temporary_; }
  // Hands that passphrase to libvirt, which forgets it when it restarts.
  DiskEncryption define_temporary_secret(virConnectPtr connection) const;

 private:
  const std::string temporary_;
  std::mutex mutex_;
  std::map<std::string, ByteVector> derived_;
};

}  // namespace dwcp::libvirt::replicas
