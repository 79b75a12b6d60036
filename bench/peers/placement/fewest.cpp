#include "bench/peers/placement/fewest.hpp"

#include <algorithm>
#include <cmath>

namespace dwcp::bench::placement {

std::size_t hosts_in_use(const Places& places) {
  Places used = places;
  std::ranges::sort(used);
  used.erase(std::ranges::unique(used).begin(), used.end());
  return used.size();
}

itp::Fleet fleet_of(const Cluster& cluster, const Places& places) {
  static_assert(promised == itp::consolidated_vcpus_max);
  itp::Fleet fleet;
  for (const Room& host : cluster.hosts) {
    const Bytes memory =
        MiB(static_cast<std::uint64_t>(std::ceil(static_cast<double>(host.memory) / itp::consolidated_memory_max)));
    fleet.hosts.push_back({.name = "host",
                           .memory = memory,
                           .free = memory,
                           .processors = static_cast<unsigned>(host.processors / promised)});
  }
  for (std::size_t i = 0; i < places.size(); ++i) {
    const Bytes memory = MiB(static_cast<std::uint64_t>(cluster.guests[i].memory));
    fleet.guests.push_back({"guest", places[i], memory, static_cast<unsigned>(cluster.guests[i].processors)});
    *fleet.hosts[places[i]].free -= memory;
  }
  return fleet;
}

Places after(Places places, const itp::FleetPlan& plan) {
  for (const itp::Move& move : plan.moves) places[move.guest] = move.to;
  return places;
}

}  // namespace dwcp::bench::placement
