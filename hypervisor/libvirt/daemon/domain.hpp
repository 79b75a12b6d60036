// Requests about one domain, grouped by the job lock that libvirt takes for them (README.md). Blocking: for Calls.
// Functions that return no Refusal throw Error(hypervisor_failed).
#pragma once

#include <string>
#include <vector>

#include "engine/base/units.hpp"
#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/daemon/refusal.hpp"

namespace dwcp::libvirt {

// ---- no job

struct DomainState {
  int state = VIR_DOMAIN_NOSTATE;  // also if the domain no longer exists
  int reason = 0;
  bool is_paused_for(int why) const { return state == VIR_DOMAIN_PAUSED && reason == why; }
  // At the end of a migration job. The reason lasts until the guest is paused again.
  bool was_resumed_by_libvirt() const {
    return state == VIR_DOMAIN_RUNNING && reason == VIR_DOMAIN_RUNNING_MIGRATION_CANCELED;
  }
};
DomainState read_state(virDomainPtr domain);

// `flags`: VIR_CONNECT_LIST_DOMAINS_...; 0 for all.
std::vector<Domain> list_domains(virConnectPtr connection, unsigned flags);
// Null if there is none.
Domain find_by_uuid(virConnectPtr connection, const std::string& uuid);
std::string domain_name(virDomainPtr domain);
// Changes with every start.
unsigned domain_id(virDomainPtr domain);
virConnectPtr connection_of(virDomainPtr domain);
// These are false for a domain that no longer exists.
bool is_active(virDomainPtr domain);
bool is_persistent(virDomainPtr domain);
bool has_autostart(virDomainPtr domain);
bool has_managed_save(virDomainPtr domain);
unsigned snapshot_count(virDomainPtr domain);
Bytes max_memory(virDomainPtr domain);
// Whether a request holds the domain's job lock or waits for its QEMU at this moment.
bool is_job_taken(virDomainPtr domain);
// libvirt accepts a definition at any time, even during a migration.
Domain define_domain(virConnectPtr connection, const std::string& xml, const std::string& what);

// ---- a query job: passes an outgoing migration. These throw Error(busy) at once during an incoming one.

// Whether the domain's state is one that a migration causes, in either direction. Takes no job.
bool may_be_migrating(const DomainState& state);
// Takes a job only where may_be_migrating() holds and the migration is not an incoming one.
bool is_migrating_in(virDomainPtr domain);
void require_not_migrating_in(virDomainPtr domain);
// `flags`: VIR_DOMAIN_XML_...
std::string read_xml(virDomainPtr domain, unsigned flags);

struct DiskSize {
  Bytes capacity{0}, allocation{0};
};
DiskSize disk_size(virDomainPtr domain, const std::string& target, const std::string& what);

// The domain's long job, such as a migration or a backup. `refusal` has the code VIR_ERR_OPERATION_UNSUPPORTED during
// an incoming migration.
struct JobInfo {
  bool is_active = false;
  Refusal refusal;
};
JobInfo job_info(virDomainPtr domain);

// ---- jobs of their own, which pass an outgoing migration

Refusal suspend_domain(virDomainPtr domain);
Refusal abort_job(virDomainPtr domain);
// Passes every job.
Refusal destroy_domain(virDomainPtr domain);

// ---- a modify job: waits up to 30 s for a migration in either direction, and occupies a worker meanwhile

// `flags`: VIR_DOMAIN_START_...
Refusal start_domain(virDomainPtr domain, unsigned flags);
void start_transient_domain(virConnectPtr connection, const std::string& xml, const std::string& what);
// Keeps UEFI variables and TPM state.
Refusal undefine_domain(virDomainPtr domain);
Refusal set_autostart(virDomainPtr domain, bool enabled);
// In the running guest and in its persistent definition.
Refusal update_device(virDomainPtr domain, const std::string& xml);

}  // namespace dwcp::libvirt
