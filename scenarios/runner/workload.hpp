// What a run has to do, including migrations and events that have not started, and how much of it is done.
#pragma once

#include "scenarios/runner/experiment.hpp"

namespace dwcp::scenarios {

struct Workload {
  double bytes = 0, bytes_done = 0;  // memory and copied disks of the migrating VMs
  std::size_t migrations = 0, migrations_ended = 0;
  Duration last_event{0};  // the earliest time at which the last event can start
  Duration churn_until{0};
};

Workload workload_of(const Scenario& scenario, const Experiment& experiment, Duration now);

}  // namespace dwcp::scenarios
