// The section `history` of the agent's configuration.
#pragma once

#include "engine/base/units.hpp"

namespace dwcp::history {

struct Config {
  Duration keep = std::chrono::days(400);
  Bytes space = MiB(192);  // a third is for this host's segments, and the rest for copies
  double objective = 0.999;
  Duration window = std::chrono::days(30);
};

}  // namespace dwcp::history
