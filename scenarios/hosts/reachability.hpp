// Which hosts can reach each other. Unlike paths_between(), a query takes no search, which matters for all pairs of a
// thousand hosts.
#pragma once

#include <functional>
#include <set>

#include "scenarios/format/topology.hpp"

namespace dwcp::scenarios {

class Reachability {
 public:
  // `is_up` selects the links that count; all of them by default.
  explicit Reachability(const Topology& topology, const std::function<bool(std::size_t link)>& is_up = {});

  // The links of `to` on which `from` reaches it, as indices into topology.links.
  std::vector<std::size_t> links(const std::string& from, const std::string& to) const;
  bool connected(const std::string& a, const std::string& b) const { return a == b || !links(a, b).empty(); }
  // Hosts with equal sets reach each other and the same other hosts.
  std::set<std::size_t> networks(const std::string& host) const;

 private:
  // By host, then by link: the network at the link's far end. Connected switches are one network, and so is a direct
  // link.
  std::map<std::string, std::map<std::size_t, std::size_t>> networks_;
};

}  // namespace dwcp::scenarios
