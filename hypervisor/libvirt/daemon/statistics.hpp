// What libvirt measures of domains. Blocking: for Calls. These throw Error(hypervisor_failed).
#pragma once

#include <string>
#include <vector>

#include "engine/base/bytes.hpp"
#include "hypervisor/libvirt/daemon/domain.hpp"

namespace dwcp::libvirt {

// ---- no job

// As libvirt reports it.
struct DomainStatus {
  std::string name, uuid;
  int state = 0, reason = 0;
  unsigned id = 0;  // changes with every start
};
// Of all domains, in one request.
std::vector<DomainStatus> all_domain_states(virConnectPtr connection);
// The local files and devices of the domain's disks, with their backing files. Empty if the domain no longer exists.
std::vector<std::string> disk_paths(virDomainPtr domain);

// ---- a query job

struct DirtyRate {
  int status = VIR_DOMAIN_DIRTYRATE_UNSTARTED;
  Bytes per_second{0};
};
DirtyRate read_dirty_rate(virDomainPtr domain);
// Reads guest-physical memory.
Refusal peek_memory(virDomainPtr domain, Bytes address, MutableByteSpan into);

struct MemoryStatistics {
  Bytes size{0}, unused{0};
  std::uint64_t updated = 0;
};
MemoryStatistics memory_statistics(virDomainPtr domain);

// ---- a modify job

// False if it was refused, or if the domain has a long job, which it would otherwise wait for.
bool start_dirty_rate(virDomainPtr domain, std::chrono::seconds period);
Refusal set_statistics_period(virDomainPtr domain, int seconds);
Refusal set_balloon_size(virDomainPtr domain, Bytes size);

}  // namespace dwcp::libvirt
