#include "hypervisor/libvirt/guests.hpp"

#include <libvirt/virterror.h>

#include <algorithm>

#include "hypervisor/libvirt/orphaned_qemu.hpp"
#include "hypervisor/libvirt/replication/drill_name.hpp"

namespace dwcp::libvirt {
namespace {

using migration::GuestInfo;
using migration::GuestState;

struct State {
  int now = VIR_DOMAIN_NOSTATE, reason = 0;
};

State look_at(virDomainPtr domain) {
  State state;
  if (virDomainGetState(domain, &state.now, &state.reason, 0) == 0) return state;
  if (!last_is_no_domain()) throw_last(Errc::hypervisor_failed, "reading a guest's state");
  return {};
}

// At the source of post-copy: what the destination still lacks is nowhere else.
bool owes_pages(const State& state) {
  return state.now == VIR_DOMAIN_PAUSED &&
         (state.reason == VIR_DOMAIN_PAUSED_POSTCOPY || state.reason == VIR_DOMAIN_PAUSED_POSTCOPY_FAILED);
}

std::vector<VmId> listed_guests(virConnectPtr connection, unsigned which) {
  virDomainPtr* domains = nullptr;
  const int count = virConnectListAllDomains(connection, &domains, which);
  if (count < 0) throw_last(Errc::hypervisor_failed, "listing this host's guests");
  std::vector<VmId> vms;
  for (int i = 0; i < count; ++i) {
    if (const char* name = virDomainGetName(domains[i]); !replicas::is_drill_name(name)) vms.emplace_back(name);
    virDomainFree(domains[i]);
  }
  std::free(domains);
  return vms;
}

}  // namespace

GuestState state_of(virDomainPtr domain) {
  switch (look_at(domain).now) {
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
  guest.owes_pages = owes_pages(look_at(domain.get()));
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
  const State before = look_at(domain.get());
  const GuestState state = state_of(domain.get());
  if (state == GuestState::absent) return {Start::Outcome::never, true, {}};
  // One that sleeps does so by its own wish, and wakes as it would anywhere.
  if (state == GuestState::running || before.now == VIR_DOMAIN_PMSUSPENDED) return {};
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
  if (state == GuestState::paused && virDomainDestroy(domain.get()) < 0) {
    // The daemon discards one that was on its way in by itself when its connection closes.
    const virErrorPtr last = virGetLastError();
    const std::string why = last && last->message ? last->message : "libvirt gave no reason";
    if (state_of(domain.get()) != GuestState::absent)
      throw Error(Errc::hypervisor_failed, "discarding guest '" + vm.text + "': " + why);
  }
}

void remove_guest(virConnectPtr connection, const VmId& vm) {
  const Domain domain = look_up(connection, vm);
  if (!domain) return;
  if (owes_pages(look_at(domain.get())))
    throw Error(Errc::hypervisor_failed,
                "guest '" + vm.text + "' is running on its destination, but its last pages are " + "still here");
  end_guest(connection, vm);
  if (virDomainIsPersistent(domain.get()) == 1 && virDomainUndefineFlags(domain.get(), undefine_flags) < 0 &&
      !last_is_no_domain())
    throw_last(Errc::hypervisor_failed, "undefining guest '" + vm.text + "'");
}

bool broke_in_post_copy(virConnectPtr connection, const VmId& vm) {
  const Domain domain = must_find(connection, vm);
  const State state = look_at(domain.get());
  return (state.now == VIR_DOMAIN_PAUSED && state.reason == VIR_DOMAIN_PAUSED_POSTCOPY_FAILED) ||
         (state.now == VIR_DOMAIN_RUNNING && state.reason == VIR_DOMAIN_RUNNING_POSTCOPY_FAILED);
}

}  // namespace dwcp::libvirt
