// Processors of a simulated process: a job runs at once, and is finished when a core would have finished it.
#pragma once

#include <vector>

#include "engine/platform/compute.hpp"
#include "sim/context.hpp"

namespace dwcp::sim {

class Compute final : public platform::Compute {
 public:
  // `cores` >= 1; `speed` is that of each against the table's, > 0.
  // `splits_jobs`: a job that consists of equal parts uses a core for each.
  Compute(Context& context, unsigned cores, double speed, bool splits_jobs = false);

  unsigned cores() const override { return static_cast<unsigned>(free_at_.size()); }

  // Books time on one core, and `serial` on the control thread, both at the table's speed. Returns when both end.
  TimePoint reserve(Duration parallel, Duration serial);
  // Summed over the cores.
  Duration busy() const { return busy_; }

 private:
  Task<Duration> execute(std::function<platform::WorkList()> job) override;
  TimePoint book_core(Duration time);

  Context& context_;
  const double speed_;
  const bool splits_jobs_;
  std::vector<TimePoint> free_at_;  // a heap: when each core has done all that was given to it
  TimePoint control_free_at_{};
  Duration busy_{0};
};

}  // namespace dwcp::sim
