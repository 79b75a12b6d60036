// What each link of a simulated world did in the whole run.
#pragma once

#include <vector>

#include "reports/result.hpp"
#include "sim/link.hpp"

namespace dwcp::scenarios {

class LinkTotals {
 public:
  void watch(const std::vector<sim::Link*>& links);
  // Called often: the busiest second is found among those that begin where the last one ended.
  void look(Duration now);
  std::vector<reports::LinkResult> results(Duration now);

 private:
  struct Way {
    const sim::Wire* wire;
    Bytes before{0};
    double peak = 0;  // bit/s
  };
  void end_second(Duration now);

  std::vector<const sim::Link*> links_;
  std::vector<Way> ways_;  // forward and backward of each
  Duration since_{0};
};

}  // namespace dwcp::scenarios
