#include "engine/itp/site_load.hpp"

#include <cmath>

namespace dwcp::itp {
namespace {

// Busy CPUs per vCPU, over the guests whose load is known.
std::optional<double> mean_utilisation(const Fleet& fleet) {
  double busy = 0, vcpus = 0;
  for (const FleetGuest& guest : fleet.guests) {
    if (!guest.cpu_load) continue;
    busy += *guest.cpu_load;
    vcpus += guest.vcpus;
  }
  return vcpus > 0 ? std::optional(busy / vcpus) : std::nullopt;
}

void add_host(SiteLoad& site, const SiteLoad::Host& host, std::vector<SiteLoad::Item> items) {
  for (SiteLoad::Item& item : items) {
    item.host = static_cast<Index>(site.hosts.size());
    site.items.push_back(std::move(item));
  }
  site.hosts.push_back(host);
  site.size.add(host.size);
  site.used.add(host.used);
}

}  // namespace

Amount SiteLoad::scaled(Dimension dimension, double value) const {
  constexpr double per_host = 1e6, most = 1e10;  // the bound keeps sums of absurd reports from overflowing
  return std::llround(std::clamp(per_host * value * static_cast<double>(hosts.size()) / size.*dimension, -most, most));
}

std::vector<SiteLoad> site_loads(const Fleet& fleet, const Placing& placing) {
  const Occupancy& now = placing.now();
  const std::optional<double> utilisation = mean_utilisation(fleet);
  std::vector<SiteLoad::Host> hosts(fleet.hosts.size());
  std::vector<std::map<Index, SiteLoad::Item>> units(fleet.hosts.size());
  for (Index index = 0; index < fleet.guests.size(); ++index) {
    const FleetGuest& guest = fleet.guests[index];
    const Usage usage{static_cast<double>(guest.memory.value), static_cast<double>(guest.vcpus),
                      guest.cpu_load.value_or(guest.vcpus * utilisation.value_or(1))};
    hosts[now.target(index)].used.add({0, usage.vcpus, usage.cpu});
    if (guest.moving_to) hosts[guest.host].used.memory -= usage.memory;
    const std::vector<Index>& unit = placing.unit_of(index);
    SiteLoad::Item& item = units[now.target(index)][unit.empty() ? index : unit.front()];
    item.guests.push_back(index);
    item.usage.add(usage);
  }
  const auto is_fixed = [&](Index guest) { return !fleet.guests[guest].may_move || fleet.guests[guest].moving_to; };
  std::vector<SiteLoad> sites;
  for (Index index = 0; index < fleet.hosts.size(); ++index) {
    const FleetHost& given = fleet.hosts[index];
    if (!given.free || given.memory.value_or(Bytes(0)) == Bytes(0) || given.processors == 0) continue;
    std::vector<SiteLoad::Item> items;
    for (auto& [first, item] : units[index])
      if (std::ranges::none_of(item.guests, is_fixed)) items.push_back(std::move(item));
    SiteLoad::Host& host = hosts[index];
    const auto cpus = static_cast<double>(given.processors);
    host.index = index;
    host.size = {static_cast<double>(given.memory->value), cpus, cpus};
    host.used.memory += host.size.memory - static_cast<double>(now.free(index).value);
    host.accepts = given.objection.empty();
    host.in_use = !units[index].empty();
    host.has_fixed_guest = items.size() < units[index].size();
    if (!host.accepts && items.empty()) continue;
    const std::size_t site = now.domain(Level::site, index);
    sites.resize(std::max(sites.size(), site + 1));
    sites[site].measured = utilisation.has_value();
    add_host(sites[site], host, std::move(items));
  }
  std::erase_if(sites, [](const SiteLoad& site) { return site.hosts.size() < 2 || site.items.empty(); });
  return sites;
}

}  // namespace dwcp::itp
