#include "bench/peers/placement/fewest.hpp"

#include <algorithm>
#include <numeric>

namespace dwcp::bench::placement {
namespace {

using itp::Amount;

// Load costs where a host should be empty, and nowhere else.
itp::Model with_empty(const Cluster& cluster, const Places& places, const std::vector<bool>& stays) {
  itp::Model model;
  model.resources = {{false, 1}, {false, 64}};
  const std::size_t hosts = cluster.hosts.size();
  for (std::size_t host = 0; host < hosts; ++host) {
    const Room& room = cluster.hosts[host];
    model.capacity.insert(model.capacity.end(), {room.memory, room.processors});
    model.threshold.insert(model.threshold.end(),
                           {stays[host] ? room.memory : Amount{0}, stays[host] ? room.processors : Amount{0}});
  }
  model.host_zone.assign(hosts, 0);
  model.host_site.assign(hosts, 0);
  model.distance.assign(hosts * hosts, 0);
  for (const Room& guest : cluster.guests) {
    model.guest_group.push_back(static_cast<Index>(model.groups.size()));
    model.groups.emplace_back();
    model.needs.insert(model.needs.end(), {guest.memory, guest.processors});
    model.price.push_back(0);
  }
  model.origin = places;
  return model;
}

}  // namespace

std::size_t hosts_in_use(const Places& places) {
  Places used = places;
  std::ranges::sort(used);
  used.erase(std::ranges::unique(used).begin(), used.end());
  return used.size();
}

// The largest hosts stay, as many as may do; when others cannot be emptied in a part of the time one more stays.
Places fewest_hosts(const Cluster& cluster, Places places, std::size_t least, Random random,
                    const itp::Passed& passed) {
  constexpr double part = 0.2;
  Places best = places;
  const std::size_t hosts = cluster.hosts.size();
  std::vector<Index> by_size(hosts);
  std::iota(by_size.begin(), by_size.end(), Index{0});
  std::ranges::stable_sort(by_size, std::ranges::greater{}, [&](Index host) { return cluster.hosts[host].memory; });
  std::vector<bool> stays(hosts, false);
  for (std::size_t staying = std::min(least, hosts), i = 0; passed() < 1; ++staying) {
    for (; i < std::min(staying, hosts); ++i) stays[by_size[i]] = true;
    const double begun = passed(), end = begun + part * (1 - begun);
    const itp::Model model = with_empty(cluster, places, stays);
    const itp::Found found = itp::search(model, random, [&] { return (passed() - begun) / (end - begun); });
    places = found.places;
    if (hosts_in_use(places) < hosts_in_use(best)) best = places;
    if (found.cost == 0) break;
  }
  return best;
}

}  // namespace dwcp::bench::placement
