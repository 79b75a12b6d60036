// What a hypervisor can do for guests whose host is lost for good. Beside the Hypervisor port, as not every hypervisor
// can: one that does implements both. Calls and failures are as there.
#pragma once

#include <optional>

#include "engine/migration/hypervisor.hpp"

namespace dwcp::migration {

// Why a guest is off on a host.
enum class StopCause {
  unknown,
  host_boot,  // it is defined, and has not run since the host booted
  shut_down,  // by its owner: a shutdown, `virsh destroy` or a save
  crashed,
  fenced,    // by dwcp
  departed,  // migrated or undefined without dwcp
};

struct SurveyedGuest {
  VmId vm;
  std::string uuid;  // empty if the hypervisor has none
  GuestState state = GuestState::absent;
  StopCause cause = StopCause::unknown;  // if absent
  bool defined = true;
  bool quarantined = false;       // paused by quarantine(), and not resumed since
  bool awaits_hand_over = false;  // paused by an agent's migration, and neither resumed nor discarded since
};

// Independent of the agent's memory: it is the same after a restart of the agent.
struct HostSurvey {
  std::vector<SurveyedGuest> guests;
  bool shutting_down = false;
};

class Restarting {
 public:
  virtual ~Restarting() = default;
  // What this hypervisor's like needs on another host to start the guest anew, from its disks; opaque to the engine.
  // Throws Error(refused) naming what ties the guest to this host, such as a disk that no other has.
  virtual Task<std::string> definition(VmId vm) = 0;
  // Starts a guest that runs nowhere. Running here already is no error. Throws Error naming what is missing here: then
  // it does not run, and is not defined here unless it was. `refused`: nor will it the next time, as this host is;
  // `ownership_conflict`: another host still has its disks, or seems to, and no host can start it until that is over;
  // `unreachable` or `timed_out`: whether it runs is not known.
  virtual Task<void> start(VmId vm, std::string definition) = 0;
  // What start() would refuse, found without starting anything; empty: nothing. None: that is not known.
  virtual Task<std::optional<std::string>> objection(VmId vm, std::string definition) {
    static_cast<void>(vm), static_cast<void>(definition);
    co_return std::nullopt;
  }
  // Ends a guest at once, whatever it does, as a loss of power would. It stays defined, and off. Absence is no error.
  virtual Task<void> cut_off(VmId vm) = 0;
  // Called every second. None: the hypervisor does not know why guests stop, so none is restarted after a crash.
  virtual Task<std::optional<HostSurvey>> survey() { co_return std::nullopt; }
  // Pauses a stale copy of a guest that runs on another host. Hypervisor::resume() does not resume it.
  virtual Task<void> quarantine(VmId vm) { return cut_off(std::move(vm)); }
  // As cut_off(), but on the owner's request: the cause is StopCause::shut_down, so a protected guest stays off.
  virtual Task<void> power_off(VmId vm) {
    throw Error(ErrorKind::not_supported, "this host's hypervisor cannot power guest '" + vm.text + "' off");
  }
};

// Throws Error(refused) for a hypervisor that cannot.
inline Restarting& restarting_of(Hypervisor& hypervisor) {
  if (auto* const able = dynamic_cast<Restarting*>(&hypervisor)) return *able;
  throw Error(ErrorKind::not_supported, "this host's hypervisor does not support failover");
}

}  // namespace dwcp::migration
