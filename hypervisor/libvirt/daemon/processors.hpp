// How busy the host's processors are.
#pragma once

#include <chrono>
#include <optional>

#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {

struct ProcessorTimes {
  unsigned processors = 0;           // that are on
  std::chrono::nanoseconds busy{0};  // of all together, since the host's start
  std::chrono::nanoseconds idle{0};
};
// Blocking: for Calls.
ProcessorTimes processor_times(virConnectPtr connection);
// How many were busy in between, on average; none: too little time has passed to tell.
std::optional<double> processors_used(const ProcessorTimes& before, const ProcessorTimes& now);

}  // namespace dwcp::libvirt
