// What the two hosts agree on before libvirt's migration starts, and what each records for it. Blocking: for Calls.
#pragma once

#include "hypervisor/libvirt/checks/offers.hpp"
#include "hypervisor/libvirt/guest/balloons.hpp"
#include "hypervisor/libvirt/guest/checkpoints.hpp"
#include "hypervisor/libvirt/guest/host_start.hpp"
#include "hypervisor/libvirt/relay/approval.hpp"

namespace dwcp::libvirt {

// The destination's answer to an offer.
struct Admission {
  Description description;  // in this host's names
  Agreement agreed;
  Approval approval;
  QemuProcess qemu;  // as whom the guest will run
};

struct Negotiation {
  Calls& calls;
  HostDisks& disks;
  const HeldGuests& held;
  const HostStart& host_start;
  const PendingCheckpoints& checkpoints;
  const Balloons& balloons;
  bool compares_cpus = true;

  // At the source. Throws as describe_guest().
  Leaving describe(virConnectPtr connection, const VmId& vm, const migration::MoveOptions& options,
                   const std::string& token, const std::string& mark) const;
  // At the destination. `own_rules`: its mapping of names. Throws Error(refused).
  Admission admit(virConnectPtr connection, const VmId& vm, const migration::GuestOffer& offer,
                  const std::vector<std::string>& own_rules) const;
  // At the source, with the destination's answer in `options.agreed`.
  Agreement accept(virConnectPtr connection, const VmId& vm, const Leaving& leaving,
                   const migration::MoveOptions& options) const;
};

}  // namespace dwcp::libvirt
