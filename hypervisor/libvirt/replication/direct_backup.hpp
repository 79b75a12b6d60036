// What a crash of libvirtd leaves of a backup, and backups through QMP alone for a guest whose libvirt job is stuck.
// Blocking.
#pragma once

#include "hypervisor/libvirt/replication/files.hpp"
#include "hypervisor/libvirt/replication/monitor.hpp"

namespace dwcp::libvirt::replicas {

constexpr const char* stuck_job_warning =
    "a crash of libvirtd has left a backup job that cannot be aborted, and that blocks migrations and backups; to "
    "clear "
    "it, shut the guest down, restart libvirtd, and then start the guest";

// libvirt stores that a backup job has begun before it stores the backup. After a crash in between, it keeps the job,
// even over a shutdown of the guest. The file `marker` remembers the finding, which takes a few seconds.
bool has_stuck_job(virDomainPtr domain, const fs::path& marker);

// Does what libvirt does for a pull backup, without its security labels. Returns the names of the scratch nodes.
std::vector<std::string> begin_direct_backup(virDomainPtr domain, const std::vector<TrackedNode>& nodes,
                                             const std::vector<fs::path>& scratch_files, const fs::path& socket);

// Removes the jobs, the NBD server and the nodes of a backup whose scratch files have this prefix in their names.
// The guest is active, and libvirt knows no backup of it.
void remove_unmanaged_backup(virDomainPtr domain, const std::string& scratch_prefix);

}  // namespace dwcp::libvirt::replicas
