// A run's progress and the wall time left. A virtual second costs far more while VMs migrate than while the cluster
// is idle, so the two speeds are measured separately.
#pragma once

#include "scenarios/runner/workload.hpp"

namespace dwcp::scenarios {

class ProgressMeter {
 public:
  // The scenario and the experiment outlive this object.
  ProgressMeter(const Scenario& scenario, std::uint64_t seed, const Experiment& experiment);

  // Call this regularly. There is no time left until the speeds that it depends on have been measured.
  // `watch_left`: how long the run continues after its last fault, or from now if that fault has passed.
  reports::RunProgress measure(Duration now, double wall_s, Duration watch_left = {});

 private:
  struct Effort {
    double wall_s = 0, virtual_s = 0, bytes = 0;
  };
  void account(const Effort& total, bool migrating);
  std::optional<double> time_left(const Workload& work, Duration now, Duration scheduled_end) const;
  std::string phase(const Workload& work, Duration now) const;

  const Scenario& scenario_;
  const Experiment& experiment_;
  Duration last_fault_{0};
  std::optional<Effort> previous_;
  Effort idle_, migrating_;  // weighted sums: only ratios have a meaning
};

}  // namespace dwcp::scenarios
