// What a scenario breaks in a simulated world: links, processes, machines, hypervisors, clocks, storage, memory,
// honesty.
#pragma once

#include <map>
#include <string>

#include "scenarios/operator/administration.hpp"
#include "scenarios/runner/sim_buckets.hpp"
#include "scenarios/runner/sim_fencing.hpp"

namespace dwcp::scenarios {

class SimFaults {
 public:
  // All outlive this.
  SimFaults(const Scenario& scenario, sim::World& world, const SimGuests::Hosts& hosts, SimLinkFaults& links,
            SimGuests& guests, Experiment& experiment, SimFencing& fencing, Provisioning& provisioning,
            Administration& administration, SimBuckets& buckets)
      : scenario_(scenario),
        world_(world),
        hosts_(hosts),
        link_faults_(links),
        guests_(guests),
        experiment_(experiment),
        fencing_(fencing),
        provisioning_(provisioning),
        administration_(administration),
        buckets_(buckets) {}

  void inject(const FaultAction& fault);
  // Some host's was full, or tore what was written: its agent may end by itself.
  bool storage_is_faulty() const { return storage_is_faulty_; }

 private:
  void apply(const CutLink& a);
  void apply(const RestoreLink& a);
  void apply(const ChangeLink& a);
  void apply(const EndProcess& a);
  void apply(const StartProcess& a);
  void apply(const LosePower& a);
  void apply(const SetAnswers& a);
  void apply(const RestartHypervisor& a);
  void apply(const DestroyGuest& a);
  void apply(const LoseHost& a);
  void apply(const ConfirmLoss& a);
  void apply(const SwitchRdma& a);
  void apply(const SetClock& a);
  void apply(const SetMemory& a);
  void apply(const SetHonesty& a);
  void apply(const ChangeStorage& a);
  void apply(const HostStep& a);
  void apply(const InstallCertificate& a);
  void apply(const QemuCrashFault& a);
  void apply(const IoErrorFault& a);
  void apply(const GuestRebootFault& a);
  void apply(const BucketFault& a) { buckets_.begin_fault(a); }
  void apply(const VirshFault& a);
  void apply(const TamperFault& a);
  void apply(const IsolateWriter& a);
  void reroute_later(std::size_t link);

  const Scenario& scenario_;
  sim::World& world_;
  const SimGuests::Hosts& hosts_;
  SimLinkFaults& link_faults_;
  SimGuests& guests_;
  Experiment& experiment_;
  SimFencing& fencing_;
  Provisioning& provisioning_;
  Administration& administration_;
  SimBuckets& buckets_;
  std::map<std::pair<std::string, Duration>, sim::Disk::Backup> backups_;  // by host and time
  std::map<std::string, int> adapter_failures_;
  struct Shortage {
    int count = 0;
    Bytes left{0};
  };
  std::map<std::string, Shortage> shortages_;  // of memory, by host
  bool storage_is_faulty_ = false;
};

}  // namespace dwcp::scenarios
