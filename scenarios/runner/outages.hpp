// Host outages, lost sites, and how long their VMs took to run again.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "reports/result.hpp"
#include "scenarios/checkers/checker.hpp"
#include "scenarios/format/topology.hpp"

namespace dwcp::scenarios {

class Outages {
 public:
  // The topology outlives this object.
  explicit Outages(const Topology& topology) : topology_(topology) {}

  // Call this before the host's guests stop. A host that is already down stays in the same outage.
  void host_down(const std::string& host, Duration now, bool permanent);
  void host_up(const std::string& host, Duration now);
  void on_guest(const GuestChange& change);
  void add_to(reports::Result& result) const;

 private:
  struct Waiting {
    std::size_t outage = 0, vm = 0;  // indices into outages_, and into its VMs
    std::optional<std::size_t> lost_site = {};
  };
  void check_site(const std::string& site, Duration now);

  const Topology& topology_;
  std::vector<reports::Outage> outages_;
  std::vector<reports::LostSite> lost_sites_;
  std::map<std::string, std::string> hosts_of_vms_;
  std::map<std::string, std::size_t> down_;  // current outages, by host
  std::map<std::string, Waiting> waiting_;   // by VM
};

}  // namespace dwcp::scenarios
