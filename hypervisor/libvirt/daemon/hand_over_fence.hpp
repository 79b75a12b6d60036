// Keeps the source's copy of a guest from running or changing while its hand-over is unresolved, whichever of the agent
// and the daemon dies (docs/decisions/0051-hand-over-fence.md). relay/source_relay.hpp sets the fence up. The daemon
// holds its two parts as descriptor groups of the domain (virDomainFDAssociate):
//
//   pin        keeps the migration's connection open, and with it the job, if the agent dies
//   tripwire   stops QEMU if the daemon ends, because the next daemon may resume the guest (host/tripwire.hpp)
//
// Blocking: for Calls. Nothing here takes a job.
#pragma once

#include <sys/types.h>

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/daemon/refusal.hpp"

namespace dwcp::libvirt {

inline constexpr const char* fence_pin_group = "dwcp-pin";
inline constexpr const char* fence_tripwire_group = "dwcp-tripwire";

struct FenceProbe {
  pid_t qemu = 0;  // 0: this host allows no fence
  std::string obstacle;
};
FenceProbe probe_fence(virConnectPtr connection, const VmId& vm);

// For a guest that stays here. Harmless without a fence. The migration's job ends shortly afterwards.
Refusal lift_fence(virConnectPtr connection, const VmId& vm);

}  // namespace dwcp::libvirt
