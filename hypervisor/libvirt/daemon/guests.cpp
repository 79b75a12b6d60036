#include "hypervisor/libvirt/daemon/guests.hpp"

#include <libvirt/virterror.h>

#include <algorithm>

#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/daemon/drill_name.hpp"
#include "hypervisor/libvirt/daemon/orphaned_qemu.hpp"
#include "hypervisor/libvirt/daemon/qemu_process.hpp"
#include "hypervisor/libvirt/host/tripwire.hpp"

namespace dwcp::libvirt {
namespace {

using migration::GuestInfo;
using migration::GuestState;

// At the source of post-copy: what the destination still lacks is nowhere else.
bool owes_pages(const DomainState& state) {
  return state.state == VIR_DOMAIN_PAUSED &&
         (state.reason == VIR_DOMAIN_PAUSED_POSTCOPY || state.reason == VIR_DOMAIN_PAUSED_POSTCOPY_FAILED);
}

std::vector<VmId> listed_guests(virConnectPtr connection, unsigned which) {
  std::vector<VmId> vms;
  for (const Domain& domain : list_domains(connection, which))
    if (std::string name = domain_name(domain.get()); !replicas::is_drill_name(name)) vms.emplace_back(std::move(name));
  return vms;
}

// A daemon that dies just before it starts QEMU can leave a status file with a job and no process. Every later daemon
// loads that job, and none ends it.
std::string stale_status_remedy(const VmId& vm, const std::string& failure) {
  if (!failure.contains("state change lock") || process_of(vm)) return {};
  return "; it has no QEMU process; if this persists, stop libvirtd, delete /run/libvirt/qemu/" + vm.text +
         ".xml, and start libvirtd";
}

}  // namespace

GuestState state_of(virDomainPtr domain) {
  switch (read_state(domain).state) {
    case VIR_DOMAIN_RUNNING:
    case VIR_DOMAIN_BLOCKED:
      return GuestState::running;
    case VIR_DOMAIN_PAUSED:
    case VIR_DOMAIN_PMSUSPENDED:
      return GuestState::paused;
    case VIR_DOMAIN_SHUTOFF:
      return find_guest_process(uuid_of(domain)) ? GuestState::running : GuestState::absent;
    default:
      return GuestState::absent;
  }
}

std::vector<VmId> active_guests(virConnectPtr connection) {
  std::vector<VmId> vms = listed_guests(connection, VIR_CONNECT_LIST_DOMAINS_ACTIVE);
  for (const GuestProcess& orphan : orphaned_guests(connection))
    if (!replicas::is_drill_name(orphan.vm.text) && std::ranges::count(vms, orphan.vm) == 0) vms.push_back(orphan.vm);
  return vms;
}

std::vector<VmId> inactive_guests(virConnectPtr connection) {
  std::vector<VmId> vms = listed_guests(connection, VIR_CONNECT_LIST_DOMAINS_INACTIVE);
  if (!vms.empty())
    for (const GuestProcess& orphan : orphaned_guests(connection)) std::erase(vms, orphan.vm);
  return vms;
}

GuestInfo info_of(virConnectPtr connection, const VmId& vm) {
  GuestInfo guest;
  const Domain domain = look_up(connection, vm);
  if (const auto orphan = domain ? std::nullopt : find_orphan(connection, vm)) {
    guest.uuid = orphan->uuid;
    guest.state = GuestState::running;
  }
  if (!domain) return guest;
  guest.uuid = uuid_of(domain.get());
  guest.state = state_of(domain.get());
  if (guest.state == GuestState::absent) return guest;
  guest.owes_pages = owes_pages(read_state(domain.get()));
  virDomainInfo info{};
  if (virDomainGetInfo(domain.get(), &info) < 0) {
    if (last_is_no_domain()) return {};  // it went while it was looked at
    throw_last(Errc::hypervisor_failed, "guest '" + vm.text + "'");
  }
  guest.memory = KiB(info.maxMem);
  guest.vcpus = info.nrVirtCpu;
  if (info.cpuTime > 0) guest.cpu_time = std::chrono::nanoseconds(static_cast<std::int64_t>(info.cpuTime));
  return guest;
}

Start let_run(virConnectPtr connection, const VmId& vm) {
  const Domain domain = look_up(connection, vm);
  if (!domain) return {Start::Outcome::never, false, {}};
  const DomainState before = read_state(domain.get());
  const GuestState state = state_of(domain.get());
  if (state == GuestState::absent) return {Start::Outcome::never, true, {}};
  // One that sleeps does so by its own wish, and wakes as it would anywhere.
  if (state == GuestState::running || before.state == VIR_DOMAIN_PMSUSPENDED) return {};
  if (virDomainResume(domain.get()) == 0) return {};
  const virErrorPtr last = virGetLastError();
  const std::string why = last && last->message ? last->message : "libvirt gave no reason";
  const bool refused = last && last->code == VIR_ERR_OPERATION_INVALID;  // before anything was done
  switch (state_of(domain.get())) {
    case GuestState::running:
      return {};
    case GuestState::paused:
      return {Start::Outcome::cannot, true, why};
    default:
      return {refused ? Start::Outcome::never : Start::Outcome::ended, true, why};
  }
}

void end_guest(virConnectPtr connection, const VmId& vm) {
  const Domain domain = look_up(connection, vm);
  if (!domain) return;
  const GuestState state = state_of(domain.get());
  if (state == GuestState::running)
    throw Error(Errc::hypervisor_failed, "guest '" + vm.text + "' is running and cannot be discarded");
  // A fenced QEMU cannot handle SIGTERM, and libvirt would wait 15 s for that.
  if (const auto qemu = process_of(vm); qemu && is_process_stopped(qemu->id))
    kill_guest_process({qemu->id, vm, uuid_of(domain.get())});
  if (state == GuestState::paused && virDomainDestroy(domain.get()) < 0) {
    // The daemon discards one that was on its way in by itself when its connection closes.
    const virErrorPtr last = virGetLastError();
    const std::string why = last && last->message ? last->message : "libvirt gave no reason";
    if (state_of(domain.get()) != GuestState::absent)
      throw Error(Errc::hypervisor_failed, "discarding guest '" + vm.text + "': " + why + stale_status_remedy(vm, why));
  }
}

void remove_guest(virConnectPtr connection, const VmId& vm) {
  const Domain domain = look_up(connection, vm);
  if (!domain) return;
  if (owes_pages(read_state(domain.get())))
    throw Error(Errc::hypervisor_failed,
                "guest '" + vm.text + "' is running on its destination, but its last pages are " + "still here");
  end_guest(connection, vm);
  if (virDomainIsPersistent(domain.get()) == 1 && virDomainUndefineFlags(domain.get(), undefine_flags) < 0 &&
      !last_is_no_domain())
    throw_last(Errc::hypervisor_failed, "undefining guest '" + vm.text + "'");
}

bool broke_in_post_copy(virConnectPtr connection, const VmId& vm) {
  const Domain domain = must_find(connection, vm);
  const DomainState state = read_state(domain.get());
  return (state.state == VIR_DOMAIN_PAUSED && state.reason == VIR_DOMAIN_PAUSED_POSTCOPY_FAILED) ||
         (state.state == VIR_DOMAIN_RUNNING && state.reason == VIR_DOMAIN_RUNNING_POSTCOPY_FAILED);
}

}  // namespace dwcp::libvirt
