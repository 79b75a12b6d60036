// Backups, checkpoints, and commands to a domain's QEMU and guest agent. Blocking: for Calls.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "hypervisor/libvirt/daemon/domain.hpp"

namespace dwcp::libvirt {

// ---- no job

// Empty if the domain has no backup job. Throws Error(hypervisor_failed).
std::string backup_xml(virDomainPtr domain);
// The XML of the guest's checkpoints, parents first.
std::vector<std::string> checkpoints_of(virDomainPtr domain);

// ---- a query job

// Returns QEMU's reply, and taints the domain. Throws Error(hypervisor_failed), beginning with `what`.
std::string monitor_command(virDomainPtr domain, const std::string& request, const std::string& what);

// ---- the guest agent's job

// Returns the agent's reply. Throws Error(hypervisor_failed), beginning with `what`.
std::string agent_command(virDomainPtr domain, const std::string& request, std::chrono::seconds timeout,
                          const std::string& what);
// Since the Unix epoch. Throws Error(hypervisor_failed).
std::chrono::nanoseconds read_guest_time(virDomainPtr domain);

// libvirt waits for a guest agent's answer without a time limit, except while this object exists.
class AgentTimeout {
 public:
  AgentTimeout(virDomainPtr domain, std::chrono::seconds timeout);
  ~AgentTimeout();
  AgentTimeout(const AgentTimeout&) = delete;
  AgentTimeout& operator=(const AgentTimeout&) = delete;

 private:
  virDomainPtr domain_;
};

// ---- a modify job

Refusal set_guest_time(virDomainPtr domain, std::chrono::nanoseconds since_epoch);
// Its scratch files exist already.
Refusal begin_backup(virDomainPtr domain, const std::string& xml);
Refusal redefine_checkpoint(virDomainPtr domain, const std::string& xml);

}  // namespace dwcp::libvirt
