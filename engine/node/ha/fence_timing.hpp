// The waits of fencing. The fast profile shortens them, for hosts that have published a short lease.
#pragma once

#include <algorithm>
#include "engine/node/state/config.hpp"

namespace dwcp::node {

struct FenceTiming {
  static constexpr Duration standard_lease_min = std::chrono::seconds(15);

  Duration doubt_after;  // of silence, at most
  Duration refutation;   // a host that still reaches the quorum refutes a doubt within this time
  Duration margin;       // for a host that notices late, or is stalled

  static FenceTiming of(bool fast) {
    using std::chrono::seconds;
    return fast ? FenceTiming{seconds(0), seconds(5), seconds(1)} : FenceTiming{seconds(30), seconds(15), seconds(15)};
  }
  // When `time` has passed on another host, whose clock may be a tenth slower.
  Duration certainly(Duration time) const { return time + time / 10 + margin; }
};

// From the loss of a host that is configured like this one, typically.
inline Duration time_to_confirm_death(const RegistryConfig& config) {
  if (!config.fence) return Duration(0);
  const FenceTiming timing = FenceTiming::of(config.fence->fast);
  const bool by_watchdog = config.watchdog && (config.fence->fast || !config.fence->switch_off);
  const Duration wait = by_watchdog ? timing.doubt_after + timing.certainly(config.lease + config.watchdog->counts)
                                    : timing.certainly(config.lease);
  const Duration detection = std::chrono::seconds(config.fence->fast ? 10 : 20);
  return std::chrono::ceil<std::chrono::seconds>(detection + std::max(wait, config.fence->after));
}

}  // namespace dwcp::node
