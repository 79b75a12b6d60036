// What a host's lines carry each way, as its operator says.
#pragma once

#include <optional>

#include "engine/base/units.hpp"

namespace dwcp::node {

struct HostWires {
  std::optional<BitRate> port = {};    // its own; none: not said
  std::optional<BitRate> uplink = {};  // of its rack, to all others
  friend bool operator==(const HostWires&, const HostWires&) = default;
};

}  // namespace dwcp::node
