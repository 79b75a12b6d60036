// The modelled guests of a scenario.
#pragma once

#include "hypervisor/model/host.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

// The blueprints of all VMs. Throws Error(bad_scenario) naming the VM: an image that cannot be read or does not fit.
model::Catalogue make_catalogue(const Scenario& scenario, std::uint64_t seed);
// `shared`: the storage that all hosts see.
model::HostOptions guest_host_options(const Scenario& scenario, const std::string& host, std::uint64_t seed,
                                      std::shared_ptr<model::Storage> shared = {});
// What its hosts and their agents call a VM of the scenario.
VmId name_of(const Scenario& scenario, const std::string& vm);

// Numbers of the pages that are not the same on two hosts; what arrived otherwise than it was sent counts,
// and nothing else where the source is gone.
std::vector<std::uint64_t> wrong_pages(const VmId& vm, const model::GuestHost& source,
                                       const model::GuestHost& destination);

// Agents know guests by UUID, and scenarios by their key in `vms`.
struct GuestIds {
  explicit GuestIds(const model::Catalogue& catalogue);
  std::map<std::string, std::string> uuid;  // by key
  std::map<std::string, std::string> vm;    // by UUID
};

// Hosts with the same result see the same shared disks.
std::string storage_domain(const Topology& topology, const std::string& host);

}  // namespace dwcp::scenarios
