// The CPU time that the process has spent on sending and receiving. Internal to this directory.
#pragma once

#include "engine/platform/platform.hpp"

namespace dwcp::migration {

// If the control executor is the only lane, its other work is included.
inline Duration lanes_time(platform::Platform& platform) {
  const platform::StageTimes times = platform.processor_times();
  const auto found = times.find(platform.lane(0) == platform.control() ? "control" : "lanes");
  return found == times.end() ? Duration(0) : found->second;
}

}  // namespace dwcp::migration
