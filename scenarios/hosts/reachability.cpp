#include "scenarios/hosts/reachability.hpp"

#include <algorithm>
#include <numeric>

namespace dwcp::scenarios {

Reachability::Reachability(const Topology& topology, const std::function<bool(std::size_t)>& is_up) {
  // Union-find over links: those that meet at a switch are one network.
  std::vector<std::size_t> parent(topology.links.size());
  std::iota(parent.begin(), parent.end(), 0);
  const auto root = [&](std::size_t link) {
    while (parent[link] != link) link = parent[link] = parent[parent[link]];
    return link;
  };
  for (const auto& [name, host] : topology.hosts) networks_[name];
  std::map<std::string, std::size_t> first_link;  // by switch
  for (std::size_t link = 0; link < parent.size(); ++link) {
    if (is_up && !is_up(link)) continue;
    for (const std::string& end : topology.links[link].between) {
      if (topology.hosts.contains(end))
        networks_[end][link] = link;
      else
        parent[root(link)] = root(first_link.try_emplace(end, link).first->second);
    }
  }
  for (auto& [host, links] : networks_)
    for (auto& [link, network] : links) network = root(link);
}

std::vector<std::size_t> Reachability::links(const std::string& from, const std::string& to) const {
  const std::set<std::size_t> attached = networks(from);
  std::vector<std::size_t> found;
  for (const auto& [link, network] : networks_.at(to))
    if (attached.contains(network)) found.push_back(link);
  return found;
}

std::set<std::size_t> Reachability::networks(const std::string& host) const {
  std::set<std::size_t> attached;
  for (const auto& [link, network] : networks_.at(host)) attached.insert(network);
  return attached;
}

}  // namespace dwcp::scenarios
