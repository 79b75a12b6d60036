// Describes a guest at its source, and checks the offer at the destination. Migrations and dry runs share both.
// Blocking.
#pragma once

#include "hypervisor/libvirt/daemon/qemu_process.hpp"
#include "hypervisor/libvirt/disks/host_disks.hpp"
#include "hypervisor/libvirt/guest/held_guests.hpp"

namespace dwcp::libvirt {

// A guest that was described, and is about to leave.
struct Leaving {
  Description description;
  std::shared_ptr<SharedMarks> marks;
  std::optional<QemuProcess> qemu;
};
// `token`, `mark`: 16 random hexadecimal digits each.
Leaving describe_guest(virConnectPtr connection, Calls& calls, HostDisks& disks, const VmId& vm,
                       const migration::MoveOptions& options, const std::string& token, const std::string& mark);
// Throws if it exceeds GuestOffer::description_max.
std::string offer_text(const VmId& vm, const Description& description);
migration::GuestOffer make_offer(const VmId& vm, const migration::GuestInfo& guest,
                                 const migration::MoveOptions& options, const Description& description);
// Records whether the guest is paused or off. One that is off is started paused, so that QEMU can copy its disks.
void hold_state(virConnectPtr connection, const HeldGuests& held, const VmId& vm, bool offline);
// The migration parameters that rename the guest's resources.
std::vector<std::pair<std::string, std::string>> mapped_definitions(virConnectPtr connection, const VmId& vm,
                                                                    const std::vector<std::string>& rules);

// Checks everything but the disks. Returns the description in this host's names, with the rules that gave them.
Description admit_guest(virConnectPtr connection, Calls& calls, const VmId& vm, const migration::GuestOffer& offer,
                        const std::vector<std::string>& own_rules);
// The same, with only the disks that a migration would not copy.
Description without_copied_disks(virConnectPtr connection, Calls& calls, const HostDisks& disks, const VmId& vm,
                                 const migration::GuestOffer& offer, const std::vector<std::string>& own_rules);

// 16 random hexadecimal digits.
std::string token(platform::Platform& platform);

void record_throttle(platform::Platform& platform, const VmId& vm, unsigned throttle_max);

}  // namespace dwcp::libvirt
