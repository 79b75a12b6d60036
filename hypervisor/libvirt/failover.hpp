// The Restarting port over libvirt.
#pragma once

#include "hypervisor/libvirt/calls.hpp"
#include "hypervisor/libvirt/guest_history.hpp"
#include "hypervisor/libvirt/held_guests.hpp"
#include "hypervisor/libvirt/orphaned_qemu.hpp"

namespace dwcp::libvirt {

class Failover : public migration::Restarting {
 public:
  Failover(platform::Platform& platform, const std::filesystem::path& runtime)
      : host_(platform), history_(runtime / "guests"), held_(runtime / "held") {}

  Task<std::string> definition(VmId vm) override;
  Task<void> start(VmId vm, std::string definition) override;
  Task<std::optional<std::string>> objection(VmId vm, std::string definition) override;
  Task<void> cut_off(VmId vm) override;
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

  platform::Platform& host_;
  GuestHistory history_;
  HeldGuests held_;
  std::mutex observing_;  // a survey that began before a quarantine must not overwrite its mark
};

}  // namespace dwcp::libvirt
