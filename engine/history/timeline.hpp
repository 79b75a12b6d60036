// Combines the hosts' observations into one timeline for each guest. Pure.
#pragma once

#include <array>
#include <cstdint>

#include "engine/history/observations.hpp"

namespace dwcp::history {

enum class Service : std::uint8_t { up, pause, outage, unknown, stopped };
constexpr std::array service_names{"up", "pause", "outage", "unknown", "stopped"};

constexpr Millis pause_max = std::chrono::seconds(10);  // a longer switchover is an outage

struct Period {
  Interval when;
  Service service = Service::unknown;
  std::string host = {}, cause = {};
  bool presumed = false;  // nobody saw the guest during this downtime, so it may have run for a part of it
};

struct Timeline {
  std::string uuid, name;
  std::vector<Period> periods;  // contiguous, from the first observation
};

std::vector<Timeline> timelines(const Observations& observations, Time now);

}  // namespace dwcp::history
