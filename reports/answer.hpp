// The one figure that a run was made for, and what limited it.
#pragma once

#include "reports/result.hpp"

namespace dwcp::reports {

struct Answer {
  Duration time{0};
  std::string what;     // "evacuation", "switchover" or "migration"
  std::string text;     // "73 VMs evacuated in 15.1 s"
  std::string problem;  // what was asked for and is not in `time`; empty: nothing
};
// The time of the evacuations, or of a staged switchover, or else of the longest migration. 0 if none completed.
Answer answer_of(const Result& result);
Alternative alternative_of(const Result& result, std::string kind, std::string name, std::string about);

// The share of the time of copying that each limit accounts for, the largest first.
struct LimitShare {
  std::string limit, where;
  double share = 0;
};
std::vector<LimitShare> copy_limits(const Result& result);
// "port (h1--tor) 80 %, cpu (h2) 20 %"; empty if unknown.
std::string limits_text(const std::vector<LimitShare>& shares);

}  // namespace dwcp::reports
