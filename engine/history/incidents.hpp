// Groups outages, unreachable hosts and health errors into incidents. Pure.
#pragma once

#include "engine/history/timeline.hpp"

namespace dwcp::history {

struct Incident {
  std::string kind;  // "host", "guest", "unreachable", or a check of `dwcp doctor`
  std::set<std::string> hosts;
  Interval when;  // up to `now` while it lasts
  Time detected{};
  std::vector<std::pair<Time, std::string>> timeline = {};
  std::set<std::string> guests = {};
};

// Oldest first.
std::vector<Incident> incidents(const Observations& observations, const std::vector<Timeline>& guests, Time now);

}  // namespace dwcp::history
