#include "engine/itp/packing.hpp"

#include <set>

#include "engine/itp/plan.hpp"
#include "engine/itp/site_search.hpp"

namespace dwcp::itp {
namespace {

constexpr unsigned searches_per_site_max = 16;
constexpr Usage fill_max{consolidated_memory_max, consolidated_vcpus_max, consolidated_cpu_max};

bool is_limited(const SiteLoad& site, Dimension dimension) { return site.measured || dimension != &Usage::cpu; }

bool frees_hosts(const SiteLoad& site, const Places& places) {
  std::set<Index> used(places.begin(), places.end());
  for (Index row = 0; row < site.hosts.size(); ++row)
    if (site.hosts[row].has_fixed_guest) used.insert(row);
  return std::ssize(used) < std::ranges::count(site.hosts, true, &SiteLoad::Host::in_use);
}

// The drained hosts whose guests found no place, those with the most memory left first.
std::vector<Index> not_emptied(const SiteLoad& site, const std::vector<Index>& drained, const Places& places) {
  const std::set<Index> is_drained(drained.begin(), drained.end());
  std::map<Index, double> left;
  for (std::size_t item = 0; item < places.size(); ++item) {
    // Moves between drained hosts cost nothing, so a stranded guest ends on any of them.
    const Index origin = site.items[item].host;
    if (is_drained.contains(places[item]))
      left[is_drained.contains(origin) ? origin : places[item]] += site.items[item].usage.memory;
  }
  std::vector<Index> hosts = drained;
  std::erase_if(hosts, [&](Index host) { return !left.contains(host); });
  std::ranges::stable_sort(hosts, std::greater(), [&](Index host) { return left.at(host); });
  return hosts;
}

// Closed hosts first, then small ones; among hosts of about the same size, those with the least to migrate.
std::vector<Index> drain_order(const SiteLoad& site) {
  std::vector<Index> order;
  for (Index row = 0; row < site.hosts.size(); ++row)
    if (!site.hosts[row].has_fixed_guest) order.push_back(row);
  const Dimension scarcest = std::ranges::max(dimensions, {}, [&](Dimension dimension) {
    return is_limited(site, dimension) ? site.used.*dimension / (fill_max.*dimension * site.size.*dimension) : 0;
  });
  std::ranges::stable_sort(order, {}, [&](Index row) {
    const SiteLoad::Host& host = site.hosts[row];
    return std::pair(host.accepts,
                     4 * site.scaled(scarcest, host.size.*scarcest) + site.scaled(&Usage::memory, host.used.memory));
  });
  return order;
}

class Packing {
 public:
  Packing(const Fleet& fleet, Placing& placing) : fleet_(fleet), placing_(placing) {}

  // Drains as many hosts as the total capacity allows, then fewer until the solver empties them all, so that no host is
  // drained in part. Returns whether another call may free more.
  bool improve(const SiteLoad& site) {
    unsigned& searches = searches_[placing_.now().domain(Level::site, site.hosts.front().index)];
    std::vector<Index> drained = candidates(site);
    const auto in_use = [&](Index row) { return site.hosts[row].in_use; };
    const std::size_t needed_before = needed_.size();
    for (unsigned attempt = 0; searches < searches_per_site_max && std::ranges::any_of(drained, in_use); ++attempt) {
      ++searches;
      SiteSearch search(fleet_, site, placing_);
      for (const Dimension dimension : dimensions)
        if (is_limited(site, dimension)) search.limit(dimension, fill_max.*dimension);
      search.drain(drained);
      const Places places = search.solve();
      std::vector<Index> failed = not_emptied(site, drained, places);
      if (failed.empty()) {
        if (frees_hosts(site, places)) return search.apply(places);
        break;
      }
      failed.resize(std::min(failed.size(), std::max<std::size_t>(1, (std::size_t{1} << attempt) / 2)));
      for (const Index row : failed) {
        needed_.insert(site.hosts[row].index);
        std::erase(drained, row);
      }
    }
    return needed_.size() > needed_before;
  }

 private:
  std::vector<Index> candidates(const SiteLoad& site) const {
    std::vector<Usage> lost(site.hosts.size());  // spare capacity that draining a host takes away
    Usage spare;
    for (std::size_t row = 0; row < lost.size(); ++row) {
      const SiteLoad::Host& host = site.hosts[row];
      if (!host.accepts) continue;
      for (const Dimension dimension : dimensions)
        lost[row].*dimension = std::max(0.0, fill_max.*dimension * host.size.*dimension - host.used.*dimension);
      spare.add(lost[row]);
    }
    for (const SiteLoad::Item& item : site.items) lost[item.host].add(item.usage);
    std::vector<Index> drained;
    for (const Index row : drain_order(site)) {
      const auto fits = [&](Dimension one) { return !is_limited(site, one) || lost[row].*one <= spare.*one; };
      if (needed_.contains(site.hosts[row].index) || !std::ranges::all_of(dimensions, fits)) continue;
      spare.add(lost[row], -1);
      drained.push_back(row);
    }
    return drained;
  }

  const Fleet& fleet_;
  Placing& placing_;
  std::set<Index> needed_;              // hosts of the fleet that could not be emptied
  std::map<Index, unsigned> searches_;  // by site
};

}  // namespace

void pack(const Fleet& fleet, Placing& placing) {
  Packing packing(fleet, placing);
  for (bool again = true; again;) {
    again = false;
    for (const SiteLoad& site : site_loads(fleet, placing)) again = packing.improve(site) || again;
  }
}

}  // namespace dwcp::itp
