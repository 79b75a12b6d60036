// The load of each link while migrations are in progress, to find their bottleneck.
#pragma once

#include "scenarios/runner/experiment.hpp"
#include "sim/link.hpp"

namespace dwcp::scenarios {

class LinkLoad {
 public:
  // `links`: those of the scenario, in its order. All arguments' objects outlive this one.
  LinkLoad(const Scenario& scenario, const std::vector<sim::Link*>& links, const Experiment& experiment);

  // Call this regularly. It only reads counters.
  void look(Duration now);
  // None if no link carried anything during a migration.
  std::optional<reports::Bottleneck> bottleneck(Duration now);

 private:
  struct Direction {
    const sim::Wire* wire = nullptr;
    std::size_t link = 0;
    bool forward = true;
    Bytes counter{0};
    double bits = 0, capacity_bits = 0;
  };
  void sample(Duration now);

  const Scenario& scenario_;
  const Experiment& experiment_;
  std::vector<Direction> directions_;
  Duration sampled_{0}, migrating_time_{0};
  bool migrating_ = false;
};

}  // namespace dwcp::scenarios
