#include "hypervisor/libvirt/daemon/processors.hpp"

#include <string_view>
#include <vector>

namespace dwcp::libvirt {

ProcessorTimes processor_times(virConnectPtr connection) {
  ProcessorTimes times;
  virNodeInfo info{};
  if (virNodeGetInfo(connection, &info) < 0) throw_last(Errc::hypervisor_failed, "reading this host's CPU count");
  times.processors = info.cpus;
  int count = 0;
  if (virNodeGetCPUStats(connection, VIR_NODE_CPU_STATS_ALL_CPUS, nullptr, &count, 0) < 0)
    throw_last(Errc::hypervisor_failed, "reading this host's CPU load");
  std::vector<virNodeCPUStats> stats(static_cast<std::size_t>(count));
  if (virNodeGetCPUStats(connection, VIR_NODE_CPU_STATS_ALL_CPUS, stats.data(), &count, 0) < 0)
    throw_last(Errc::hypervisor_failed, "reading this host's CPU load");
  for (const virNodeCPUStats& one : stats) {
    const std::string_view field = one.field;
    const std::chrono::nanoseconds time(static_cast<std::int64_t>(one.value));
    if (field == VIR_NODE_CPU_STATS_IDLE || field == VIR_NODE_CPU_STATS_IOWAIT)
      times.idle += time;
    else if (field == VIR_NODE_CPU_STATS_USER || field == VIR_NODE_CPU_STATS_KERNEL)
      times.busy += time;
  }
  return times;
}

std::optional<double> processors_used(const ProcessorTimes& before, const ProcessorTimes& now) {
  const double busy = std::chrono::duration<double>(now.busy - before.busy).count();
  const double idle = std::chrono::duration<double>(now.idle - before.idle).count();
  if (busy < 0 || idle < 0 || busy + idle <= 0) return std::nullopt;
  return now.processors * busy / (busy + idle);
}

}  // namespace dwcp::libvirt
