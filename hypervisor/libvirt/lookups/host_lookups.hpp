// The ports of disk lookups over libvirt. They use replication's threads and spool directory.
#pragma once

#include "engine/lookup/source_port.hpp"
#include "hypervisor/libvirt/replication/host_replication.hpp"

namespace dwcp::libvirt {

// Removable and encrypted disks are left out: an index would tell about the plain text.
class HostLookups : public lookup::Indexing {
 public:
  explicit HostLookups(HostReplication& replication) : replication_(replication) {}

  platform::Storage& digest_storage() override { return replication_.spool_storage(); }
  Task<std::vector<lookup::IndexableGuest>> indexable_guests() override;
  Task<std::vector<std::uint64_t>> memory_keys(VmId vm, std::size_t sample) override;

  // Of an incoming guest. `copied`: targets. Null if it has none.
  std::shared_ptr<lookup::Disks> disks_for_lookups(const std::string& xml, std::vector<Disk> disks,
                                                   const std::vector<std::string>& copied);

 private:
  HostReplication& replication_;
};

}  // namespace dwcp::libvirt
