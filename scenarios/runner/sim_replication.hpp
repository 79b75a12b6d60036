// Connects a simulated host's replicas to its disk and to the run's ReplicationTracker.
#pragma once

#include "scenarios/runner/sim_guests.hpp"

namespace dwcp::scenarios {

class SimReplication final : public model::DiskWorld {
 public:
  // All references outlive this object.
  SimReplication(const Scenario& scenario, sim::World& world, const SimGuests::Hosts& hosts, SimHost& host,
                 const GuestIds& ids, ReplicationTracker& tracker)
      : scenario_(scenario), world_(world), hosts_(hosts), host_(host), ids_(ids), tracker_(tracker) {}

  void heard(const platform::Record& record);  // of this host's agent

  Duration begin(model::ImageOperation operation, Bytes size, Bytes stored) override;
  bool watches(const VmId& vm) const override { return tracker_.follows(vm.text); }
  void written(const VmId& vm, TimePoint time, std::uint64_t digest) override;
  void flushed(const VmId& vm, std::uint64_t digest) override;
  void promoted(const VmId& vm, std::uint64_t digest) override;
  void drill_booted(const VmId& vm, std::uint64_t digest) override;

 private:
  void compute_writes(const VmId& vm);
  void audit_points(const std::string& vm);

  const Scenario& scenario_;
  sim::World& world_;
  const SimGuests::Hosts& hosts_;
  SimHost& host_;
  const GuestIds& ids_;
  ReplicationTracker& tracker_;
};

}  // namespace dwcp::scenarios
