// LUKS images at the destination of a storage migration. libvirt's storage driver creates them, because only the daemon
// can read a private secret: the passphrase never reaches the agent. Blocking.
#pragma once

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/xml/disk.hpp"

namespace dwcp::libvirt {

// For every disk that is to be copied. Throws Error(refused) if the copy cannot be encrypted as the original is.
void check_encryption(virConnectPtr connection, const Disk& disk);

// Replaces the file at the disk's path by an empty encrypted image. One call at a time.
// Throws Error(refused); an existing file is then unchanged.
void make_encrypted_image(virConnectPtr connection, const Disk& disk);

}  // namespace dwcp::libvirt
