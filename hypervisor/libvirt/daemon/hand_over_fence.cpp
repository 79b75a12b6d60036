#include "hypervisor/libvirt/daemon/hand_over_fence.hpp"

#include <csignal>
#include <cstdio>

#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/daemon/qemu_process.hpp"
#include "hypervisor/libvirt/host/descriptor_passing.hpp"

namespace dwcp::libvirt {
namespace {

Refusal set_descriptor_group(virDomainPtr domain, const char* group, int descriptor) {
  return refusal_of(virDomainFDAssociate(domain, group, 1, &descriptor, 0));
}

// libvirt can replace a group, but not remove it.
Refusal clear_descriptor_group(virDomainPtr domain, const char* group) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> null(std::fopen("/dev/null", "re"), std::fclose);
  if (!null) throw Error(Errc::hypervisor_failed, "opening /dev/null: " + std::generic_category().message(errno));
  Refusal refusal = set_descriptor_group(domain, group, ::fileno(null.get()));
  // A daemon that is shutting down still holds the group. Calls::insist() waits for the next one.
  if (virConnectIsAlive(connection_of(domain)) != 1) require(refusal, "lifting the fence of a hand-over");
  return refusal;
}

}  // namespace

// A daemon that may not receive a socket closes the connection, which must not be the migration's.
FenceProbe probe_fence(virConnectPtr connection, const VmId& vm) {
  const std::optional<QemuProcess> qemu = process_of(vm);
  if (!qemu || ::kill(qemu->id, 0) != 0)
    return {0, "the agent may not signal QEMU; run it as root in QEMU's PID namespace"};
  const SocketPair sample;
  const Refusal refusal = set_descriptor_group(must_find(connection, vm).get(), fence_pin_group, sample.theirs());
  if (refusal) return {0, "libvirt accepts no socket from the agent: " + refusal->message};
  return {qemu->id, {}};
}

// Dropping the tripwire stops QEMU. The daemon's main loop waits for QEMU when the pin goes, so that comes last.
Refusal lift_fence(virConnectPtr connection, const VmId& vm) {
  const Domain domain = look_up(connection, vm);
  if (!domain) return std::nullopt;
  Refusal refusal = clear_descriptor_group(domain.get(), fence_tripwire_group);
  if (const std::optional<QemuProcess> qemu = process_of(vm)) ::kill(qemu->id, SIGCONT);
  if (refusal) return refusal;
  return clear_descriptor_group(domain.get(), fence_pin_group);
}

}  // namespace dwcp::libvirt
