// Manifest::state: a guest's definition and firmware state. Pure.
#pragma once

#include "engine/replication/port.hpp"
#include "hypervisor/libvirt/xml/disk.hpp"

namespace dwcp::libvirt::replicas {

using replication::Manifest;

// zstd frames. unpack() throws Error(protocol_error).
std::string pack(std::string_view bytes);
std::string unpack(std::string_view frame, Bytes size_max);

struct GuestState {
  static constexpr Bytes definition_max = MiB(1), nvram_max = MiB(128), tpm_max = MiB(1);
  std::string definition;
  std::string packed_nvram = {}, packed_tpm = {};  // empty: the guest has none
};
// Throws Error(refused) if the result exceeds Manifest::state_max.
ByteVector encode_state(const GuestState& state);

struct ReplicatedGuest : GuestState {
  std::vector<Disk> disks = {};  // as in the manifest; without a path if the source is not a file
};
// Validates a peer's manifest. Names and UUID are then safe in file names; paths are not checked.
// Throws Error(protocol_error).
ReplicatedGuest decode_manifest(const Manifest& manifest);
Manifest with_name(Manifest manifest, const VmId& name);

}  // namespace dwcp::libvirt::replicas
