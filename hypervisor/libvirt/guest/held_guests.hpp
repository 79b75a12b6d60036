// Guests that must not run after a migration or its rollback, because they were paused or shut off before it. One
// file per guest below /run: it outlives the agent, and a paused guest does not outlive a reboot. From any thread.
//
//   NAME.held     "1 HOLD"
//   NAME.pauser   "1 PAUSER"
#pragma once

#include <filesystem>
#include "hypervisor/libvirt/daemon/guests.hpp"

namespace dwcp::libvirt {

enum class Hold {
  none,
  paused,
  off,       // its QEMU runs only for the migration, and has executed no instruction
  starting,  // as `off`, before the migration has begun; the ownership journal may not know it
};

// Who may have paused a guest for its migration. Any other pause is the operator's, or follows an I/O error, and lasts.
enum class Pauser {
  agent,  // also of an incoming guest, and without a record
  qemu,   // it chooses the moment of the switchover itself
  nobody,
};

class HeldGuests {
 public:
  explicit HeldGuests(std::filesystem::path directory);

  // Throws Error(storage_failed).
  void set(const VmId& vm, Hold hold) const;
  Hold of(const VmId& vm) const;
  bool is_off(const VmId& vm) const { return of(vm) >= Hold::off; }
  // Before the guest is paused that way. Throws Error(storage_failed).
  void set_pauser(const VmId& vm, Pauser pauser) const;
  Pauser pauser_of(const VmId& vm) const;
  void forget(const VmId& vm) const;
  // Ends a hand-over: resumes the guest, leaves it paused, or shuts it off.
  Start restore(virConnectPtr connection, const VmId& vm) const;
  // After a restart of the agent: shuts off the guests that are `starting`.
  void recover(virConnectPtr connection) const;

 private:
  std::filesystem::path file_of(const VmId& vm, const char* extension = ".held") const;
  Start restore_state(virConnectPtr connection, const VmId& vm) const;

  std::filesystem::path directory_;
};

}  // namespace dwcp::libvirt
