#include "scenarios/format/paths.hpp"

#include <algorithm>
#include <queue>
#include <set>
#include <tuple>
#include <utility>

namespace dwcp::scenarios {
namespace {

const std::string& other_end(const Link& link, const std::string& node) {
  return link.between.front() == node ? link.between.back() : link.between.front();
}

bool joins(const Link& link, const std::string& node) {
  return link.between.front() == node || link.between.back() == node;
}

struct Reached {
  Duration delay;
  std::size_t link;  // over which it was reached
  std::uint64_t cost = 0;
  unsigned hops = 0;

  // By which the best is chosen, as the simulated world does: the least cost, then the least delay, then few hops.
  auto rank() const { return std::tuple(cost, delay + hops * std::chrono::microseconds(1)); }
};

// Dijkstra from `start`, which `delay` and `over` led to, over switches; `done` ends it.
template <class Done>
std::map<std::string, Reached> reach(const Topology& topology, const std::string& start, Reached from, Done done) {
  const std::set<std::string> switches(topology.switches.begin(), topology.switches.end());
  std::map<std::string, std::vector<std::size_t>> links_of;
  for (std::size_t i = 0; i < topology.links.size(); ++i)
    for (const std::string& node : topology.links[i].between) links_of[node].push_back(i);
  using Open = std::pair<decltype(from.rank()), std::string>;
  std::map<std::string, Reached> best{{start, from}};
  std::priority_queue<Open, std::vector<Open>, std::greater<>> open;
  open.push({from.rank(), start});
  bool first = true;
  while (!open.empty()) {
    const auto [rank, node] = open.top();
    open.pop();
    if (done(node)) break;
    const bool passes_on = std::exchange(first, false) || switches.contains(node);
    const Reached here = best.at(node);
    if (rank > here.rank() || !passes_on) continue;
    for (const std::size_t i : links_of[node]) {
      if (i == from.link) continue;
      const std::string& next = other_end(topology.links[i], node);
      const Link& link = topology.links[i];
      const Reached there{here.delay + link.delay, i, here.cost + link.cost, here.hops + 1};
      const auto known = best.find(next);
      if (known != best.end() && known->second.rank() <= there.rank()) continue;
      best.insert_or_assign(next, there);
      open.push({there.rank(), next});
    }
  }
  return best;
}

// From a to the machine before b's link, and over that. Empty when there is no way.
std::vector<std::size_t> way(const Topology& topology, const std::string& a, const std::string& before_b,
                             std::size_t last) {
  if (std::ranges::find(topology.switches, before_b) == topology.switches.end()) return {};
  const Reached from{topology.links[last].delay, last};
  const auto best = reach(topology, before_b, from, [&](const std::string& node) { return node == a; });
  if (!best.contains(a)) return {};
  std::vector<std::size_t> links;
  for (std::string node = a; links.empty() || links.back() != last;
       node = other_end(topology.links[links.back()], node))
    links.push_back(best.at(node).link);
  return links;
}

}  // namespace

std::vector<Path> paths_between(const Topology& topology, const std::string& a, const std::string& b) {
  std::vector<Path> paths;
  for (std::size_t i = 0; i < topology.links.size(); ++i) {
    const Link& link = topology.links[i];
    if (!joins(link, b)) continue;
    if (joins(link, a))
      paths.push_back({{i}});
    else if (auto links = way(topology, a, other_end(link, b), i); !links.empty())
      paths.push_back({std::move(links)});
  }
  return paths;
}

std::vector<std::string> reached_from(const Topology& topology, const std::string& host) {
  const auto never = [](const std::string&) { return false; };
  std::vector<std::string> hosts;
  for (const auto& [node, reached] : reach(topology, host, {Duration(0), topology.links.size()}, never))
    if (node != host && topology.hosts.contains(node)) hosts.push_back(node);
  return hosts;
}

Duration farthest_from(const Topology& topology, const std::string& host) {
  const auto never = [](const std::string&) { return false; };
  Duration most{0};
  for (const auto& [node, reached] : reach(topology, host, {Duration(0), topology.links.size()}, never))
    if (topology.hosts.contains(node)) most = std::max(most, reached.delay);
  return most;
}

std::string kind_of(const Topology& topology, const Link& link) {
  const auto hosts = topology.hosts.count(link.between.front()) + topology.hosts.count(link.between.back());
  return hosts == 2 || link.delay >= std::chrono::milliseconds(1) ? "link" : hosts == 1 ? "port" : "uplink";
}

Duration delay_of(const Topology& topology, const Path& path) {
  Duration sum{0};
  for (const std::size_t link : path.links) sum += topology.links[link].delay;
  return sum;
}

BitRate rate_of(const Topology& topology, const Path& path) {
  BitRate least = topology.links[path.last()].rate;
  for (const std::size_t link : path.links) least = std::min(least, topology.links[link].rate);
  return least;
}

BitRate rate_between(const Topology& topology, const std::string& a, const std::string& b) {
  BitRate sum{0};
  std::set<std::size_t> first, last;
  for (const Path& path : paths_between(topology, a, b)) {
    sum += rate_of(topology, path);
    first.insert(path.links.front());
    last.insert(path.last());
  }
  const auto together = [&](const std::set<std::size_t>& links) {
    BitRate rate{0};
    for (const std::size_t link : links) rate += topology.links[link].rate;
    return rate;
  };
  return std::min({sum, together(first), together(last)});
}

}  // namespace dwcp::scenarios
