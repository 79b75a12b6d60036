// The guests of this host, as libvirt has them. Blocking: for Calls.
#pragma once

#include <string>
#include <vector>

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {

// For every undefine: UEFI variables and TPM state may be on shared storage, and in use on another host.
inline constexpr unsigned undefine_flags = VIR_DOMAIN_UNDEFINE_MANAGED_SAVE | VIR_DOMAIN_UNDEFINE_SNAPSHOTS_METADATA |
                                           VIR_DOMAIN_UNDEFINE_CHECKPOINTS_METADATA | VIR_DOMAIN_UNDEFINE_KEEP_NVRAM |
                                           VIR_DOMAIN_UNDEFINE_KEEP_TPM;

migration::GuestState state_of(virDomainPtr domain);
// All that run or are paused.
std::vector<VmId> active_guests(virConnectPtr connection);
// All that are defined, and off.
std::vector<VmId> inactive_guests(virConnectPtr connection);
migration::GuestInfo info_of(virConnectPtr connection, const VmId& vm);

// What came of letting a paused guest run.
struct Start {
  enum class Outcome {
    runs,
    cannot,  // it is paused as before
    never,   // it was off, or not there, when it was asked to run
    ended,   // it went off while it was being started: it may have run
  };
  Outcome outcome = Outcome::runs;
  bool defined = true;  // with never
  std::string why;      // with cannot, ended: libvirt's words
};
Start let_run(virConnectPtr connection, const VmId& vm);

// Discards a paused guest, with its definition. Throws Error(hypervisor_failed) when it runs, or when a guest that runs
// elsewhere still needs pages of it.
void remove_guest(virConnectPtr connection, const VmId& vm);
// Ends a paused guest; its definition stays. Throws Error(hypervisor_failed) when it runs.
void end_guest(virConnectPtr connection, const VmId& vm);

// A post-copy migration of it broke, and can go on: at the source its pages wait, at the destination it runs, or
// stands, without some of them.
bool broke_in_post_copy(virConnectPtr connection, const VmId& vm);

}  // namespace dwcp::libvirt
