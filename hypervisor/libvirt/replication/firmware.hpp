// Copies UEFI variables and TPM state. On a replica's host they are stored in libvirt's default directories, never at
// a path that a peer names. Blocking.
#pragma once

#include "hypervisor/libvirt/daemon/qemu_process.hpp"
#include "hypervisor/libvirt/replication/definition.hpp"
#include "hypervisor/libvirt/replication/files.hpp"
#include "hypervisor/libvirt/replication/guest_state.hpp"

namespace dwcp::libvirt::replicas {

struct FirmwareFiles {
  fs::path nvram, tpm;  // empty: the guest has none
};
FirmwareFiles firmware_files(const Definition& definition);
void read_firmware(const Definition& live, GuestState& into);

// Empty if this host can install the state and has the firmware.
std::string firmware_obstacle(virConnectPtr connection, const Definition& definition, const GuestState& state);
// Durable; updates the definition. A file from an earlier stay is kept, with the suffix .dwcp-replaced.
void install_firmware(virConnectPtr connection, Definition& definition, const GuestState& state,
                      const QemuProcess& qemu);
// Of a drill's guest.
void remove_firmware(const std::string& name, const std::string& uuid);

}  // namespace dwcp::libvirt::replicas
