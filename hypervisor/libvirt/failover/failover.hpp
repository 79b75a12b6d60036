// The Restarting port over libvirt.
#pragma once

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/daemon/orphaned_qemu.hpp"
#include "hypervisor/libvirt/failover/guest_history.hpp"
#include "hypervisor/libvirt/guest/held_guests.hpp"

namespace dwcp::libvirt {

class Failover : public migration::Restarting {
 public:
  Failover(platform::Platform& platform, const std::filesystem::path& runtime)
      : host_(platform), history_(runtime / "guests"), held_(runtime / "held") {}

  Task<std::string> definition(VmId vm) override;
  Task<void> start(VmId vm, std::string definition) override;
  Task<std::optional<std::string>> objection(VmId vm, std::string definition) override;
  Task<void> cut_off(VmId vm) override;
  Task<void> power_off(VmId vm) override;
  Task<std::optional<migration::HostSurvey>> survey() override;
  Task<void> quarantine(VmId vm) override;
  // Starts a replicated guest from the definition that this host has.
  Task<void> start_local(const VmId& vm, const std::string& uuid);

 protected:
  virtual Calls& calls() = 0;
  GuestHistory& history() { return history_; }
  const HeldGuests& held() const { return held_; }
  // Blocking. Does nothing if the guest is off.
  void mark_active(virConnectPtr connection, const VmId& vm, GuestHistory::Mark mark);

 private:
  void end_orphan(const GuestProcess& orphan);
  void mark(const DomainStatus& domain, GuestHistory::Mark mark);
  std::optional<migration::HostSurvey> try_survey(virConnectPtr connection);

  platform::Platform& host_;
  GuestHistory history_;
  HeldGuests held_;
  // A survey must not overwrite what was recorded while it asked libvirt, so it then starts again.
  std::mutex observing_;
  std::uint64_t observations_ = 0;
};

}  // namespace dwcp::libvirt
