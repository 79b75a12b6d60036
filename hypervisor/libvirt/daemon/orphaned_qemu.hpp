// QEMU processes that libvirt has lost. A libvirtd that cannot load a guest's status file shows the guest as shut off,
// or not at all, and leaves it running. Blocking; thread-safe.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {

struct GuestProcess {
  pid_t id = 0;
  VmId vm;
  std::string uuid;
};

// From the arguments that libvirt gives QEMU, each ended by a null byte. None for any other program.
std::optional<GuestProcess> parse_qemu_arguments(pid_t id, std::string_view arguments);

// The process of a guest that libvirt shows as shut off. It may miss one that is less than a second old.
std::optional<GuestProcess> find_guest_process(const std::string& uuid);

// All of them, including transient guests, which are known only by their status files.
std::vector<GuestProcess> orphaned_guests(virConnectPtr connection);
std::optional<GuestProcess> find_orphan(virConnectPtr connection, const VmId& vm);

// Returns when the process has ended. Throws Error(hypervisor_failed).
void kill_guest_process(const GuestProcess& process);

}  // namespace dwcp::libvirt
