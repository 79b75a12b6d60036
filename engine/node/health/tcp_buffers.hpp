// Detects a path whose throughput the kernel's TCP buffer limits may cap.
#pragma once

#include <algorithm>
#include <bit>
#include <optional>
#include "engine/base/units.hpp"
#include "engine/node/state/finding.hpp"

namespace dwcp::node {

// `in_flight`: the path's measured bandwidth-delay product. `window_max`: of one stream; 0: unknown.
inline std::optional<Finding> check_tcp_buffers(const std::string& peer, Bytes in_flight, unsigned streams,
                                                Bytes window_max) {
  const Bytes limit = window_max * streams;
  if (limit == Bytes(0) || in_flight < limit * 3 / 4) return std::nullopt;
  const std::string size = std::to_string(std::clamp(std::bit_ceil(window_max.value * 8), MiB(64).value, GiB(1).value));
  return Finding{Finding::Check::network, Finding::Severity::warning,
                 "TCP buffers may limit migrations to " + peer + ": the path holds " + to_string(in_flight) +
                     ", and the buffers guarantee " + to_string(limit),
                 "on both hosts, run: sysctl net.ipv4.tcp_rmem='4096 131072 " + size +
                     "' net.ipv4.tcp_wmem='4096 16384 " + size + "'"};
}

}  // namespace dwcp::node
