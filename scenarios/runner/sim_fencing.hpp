// The fence devices, watchdogs and hooks of a simulated world.
#pragma once

#include "scenarios/runner/sim_guests.hpp"

namespace dwcp::scenarios {

class SimFencing {
 public:
  // All references outlive this object.
  SimFencing(const Scenario& scenario, sim::World& world, const SimGuests::Hosts& hosts, SimGuests& guests,
             Experiment& experiment)
      : scenario_(scenario), world_(world), hosts_(hosts), guests_(guests), experiment_(experiment) {}

  MemorySystem::Hardware hardware(const std::string& host);
  // Failures of one device may overlap.
  void set_device_failed(const std::string& host, bool failed) { failures_[host] += failed ? 1 : -1; }
  bool device_works(const std::string& host) const { return !failures_.contains(host) || failures_.at(host) == 0; }
  // A watchdog stops when its machine does.
  void machine_stopped(const std::string& host) { ++watchdog_feeds_[host]; }

 private:
  class Watchdog;
  Task<void> fence(std::string by, std::string host);
  Task<void> test(std::string host) const;
  Task<void> run_hook(std::string host, std::string program, std::map<std::string, std::string> variables,
                      Duration timeout);
  void power_cycle(const std::string& host, const char* device);

  const Scenario& scenario_;
  sim::World& world_;
  const SimGuests::Hosts& hosts_;
  SimGuests& guests_;
  Experiment& experiment_;
  std::map<std::string, int> failures_;
  std::map<std::string, std::uint64_t> watchdog_feeds_;  // a pending reset is void once the count has changed
};

}  // namespace dwcp::scenarios
