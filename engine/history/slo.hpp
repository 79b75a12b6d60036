// Availability, error budgets, burn rates and incidents, as the API's object `Slo`. Pure.
#pragma once

#include "engine/history/observations.hpp"
#include "engine/history/slo_report.hpp"

namespace dwcp::history {

struct SloQuery {
  Interval period;
  Time horizon{};  // the observations reach this far, which may be beyond the period
  double objective = 0;
  std::string guest = {};  // a name, UUID or pattern; empty: all
  bool timeline = false;
};

// `missing`: why hosts did not contribute. Throws Error(not_found) if `guest` matches nothing.
Slo slo_report(const Observations& observations, const SloQuery& query, const std::vector<std::string>& missing);

}  // namespace dwcp::history
