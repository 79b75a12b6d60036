// Which congestion control drives a TCP connection.
#pragma once

#include <chrono>
#include <string_view>

#include "engine/base/units.hpp"

namespace dwcp::platform {

// by_path: what suits the path's round trip, as the connection's handshake measured it: bbr, which a loss does not slow
// down, from `far_rtt` on where the host offers it; else platform_default, and cubic where that is bbr, whose timers
// cost a fast path much of a processor.
enum class CongestionControl { platform_default, bbr, cubic, by_path };
std::string_view name_of(CongestionControl);

// From this round trip on a path may leave the building. Within it the operator knows best, and loss is repaired fast.
constexpr Duration far_rtt = std::chrono::milliseconds(2);

}  // namespace dwcp::platform
