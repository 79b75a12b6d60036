// What a simulated world does to guests beside migrating them: machines lose their power, people end guests, and start
// what is off; and whether one stands still that could run.
#pragma once

#include <map>
#include <memory>

#include "scenarios/runner/sim_host.hpp"
#include "scenarios/runner/sim_link_faults.hpp"

namespace dwcp::scenarios {

// What a guest knows of its disks, on the host where it is.
std::vector<DisksWhole::Disk> disks_of(const model::GuestHost& host, const std::string& vm);

class SimAvailability;

class SimGuests {
 public:
  using Hosts = std::map<std::string, std::unique_ptr<SimHost>>;
  // All outlive this.
  SimGuests(const Scenario& scenario, const Hosts& hosts, const SimLinkFaults& links, Experiment& experiment)
      : scenario_(scenario), hosts_(hosts), links_(links), experiment_(experiment) {}

  void lose_power(const std::string& host, Duration now);
  // The host never comes back.
  void lose_for_good(const std::string& host, Duration now);
  void destroy(const std::string& vm, Duration now);
  // The first step of an orderly reboot.
  void shut_down_host(const std::string& host, Duration now);
  void crash_qemu(const std::string& vm, Duration now);
  // Throws Error if the hypervisor refuses the command.
  void virsh(const VirshFault& command, Duration now);
  bool is_lost(const std::string& host) const { return lost_.contains(host); }
  // Now and then.
  void look(Duration now, const SimAvailability& availability);
  // Whether no VM that an operator has suspended, resumed or edited is on several hosts.
  bool settled() const;
  // Nothing moves any more.
  void at_end(Duration now);

 private:
  void note_stopped(const VmId& vm, const std::string& host, Duration now);
  bool has(const std::string& vm) const;
  std::vector<OperatorState::Copy> copies_of(const std::string& vm) const;
  bool reach(const std::string& a, const std::string& b) const;
  bool could_run(const std::string& vm, const SimAvailability& availability) const;
  Duration limit_of(const std::string& vm) const;

  const Scenario& scenario_;
  const Hosts& hosts_;
  const SimLinkFaults& links_;
  Experiment& experiment_;
  std::map<std::string, std::string> off_;        // VMs that were on a machine whose power failed, by host
  std::map<std::string, std::string> shut_down_;  // the hosts of VMs that virsh stopped
  std::set<std::string> lost_, stopping_;         // hosts
};

}  // namespace dwcp::scenarios
