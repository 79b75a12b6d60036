#include "bench/peers/placement/cluster.hpp"

#include <algorithm>

namespace dwcp::bench::placement {
namespace {

constexpr std::size_t hosts_in_rack = 20;

Room small_guest(Random& random) { return {512 << random.below(3), 1}; }

Room large_guest(Random& random) {
  const itp::Amount processors = itp::Amount{2} << random.below(4);
  return {processors * (2048 << random.below(3)), processors};
}

double share(itp::Amount value, itp::Amount least, itp::Amount most) {
  return most == least ? 0 : static_cast<double>(value - least) / static_cast<double>(most - least);
}

Index weighed(const std::vector<Index>& fit, const std::vector<Room>& rooms, bool stack) {
  const auto memory = [&](Index host) { return rooms[host].memory; };
  const auto processors = [&](Index host) { return rooms[host].processors; };
  const auto [memory_least, memory_most] = std::ranges::minmax(fit, {}, memory);
  const auto [processors_least, processors_most] = std::ranges::minmax(fit, {}, processors);
  return std::ranges::max(fit, {}, [&](Index host) {
    const double free = share(memory(host), memory(memory_least), memory(memory_most)) +
                        share(processors(host), processors(processors_least), processors(processors_most));
    return stack ? -free : free;
  });
}

}  // namespace

Cluster generated_cluster(std::size_t hosts, std::size_t guests, Random& random) {
  Cluster cluster;
  for (std::size_t i = 0; i < hosts; ++i) {
    const bool newer = random.chance(0.5);
    cluster.hosts.push_back(newer ? Room{512 << 10, 64 * promised} : Room{256 << 10, 32 * promised});
    cluster.rates.push_back(BitRate(newer ? 25'000'000'000 : 10'000'000'000));
    cluster.racks.push_back(static_cast<Index>(i / hosts_in_rack));
  }
  for (std::size_t i = 0; i < guests; ++i)
    cluster.guests.push_back(random.below(3) < 2 ? small_guest(random) : large_guest(random));
  return cluster;
}

std::optional<Places> schedule(const Choosing& choosing, const std::vector<Room>& guests, std::vector<Room>& rooms,
                               Random& random) {
  Places places;
  std::vector<Index> fit;
  for (const Room& guest : guests) {
    fit.clear();
    for (Index host = 0; host < rooms.size(); ++host)
      if (rooms[host].holds(guest)) fit.push_back(host);
    if (fit.empty()) return std::nullopt;
    Index host = fit.front();
    if (choosing.scheduler == Scheduler::best_fit)
      host = std::ranges::min(fit, {}, [&](Index one) { return rooms[one].memory; });
    if (choosing.scheduler == Scheduler::weigher) host = weighed(fit, rooms, choosing.stack);
    if (choosing.scheduler == Scheduler::random) host = fit[random.below(fit.size())];
    rooms[host].take(guest);
    places.push_back(host);
  }
  return places;
}

}  // namespace dwcp::bench::placement
