// Which VMs a scenario replicates, and whether their disks allow it.
#pragma once

#include <set>

#include "config/document.hpp"
#include "hypervisor/model/disk.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

// From the start, or by an event.
std::set<std::string> replicated_vms(const Scenario& scenario);
// All that the VM and the events give it.
std::vector<const ReplicationKeys*> replication_settings(const Scenario& scenario, const std::string& vm);
std::vector<model::DiskConfig> modelled_disks(const Vm& vm);

std::vector<Problem> problems_of_replication(const Scenario& scenario, const Document& document);

}  // namespace dwcp::scenarios
