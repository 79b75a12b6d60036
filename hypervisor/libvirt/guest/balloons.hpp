// Takes a guest's free memory with its balloon for the time of a migration, so that it is sent as zero pages.
// Both hosts record the guest's size first, and the one that runs it afterwards gives the memory back.
#pragma once

#include <filesystem>
#include <map>

#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {

class Balloons {
 public:
  // The references outlive this object. Without `reclaims`, it only gives memory back.
  Balloons(platform::Platform& platform, Calls& calls, std::filesystem::path folder, bool reclaims);

  // These block. The size that the guest must get back after its migration; 0: none.
  // A staged guest may wait for a day, so it keeps its memory.
  Bytes size_to_restore(virConnectPtr connection, const VmId& vm, bool is_staged = false) const;
  void record(const VmId& vm, const std::string& uuid, Bytes size) const;
  void forget(const VmId& vm) const;
  std::vector<VmId> guests() const;

  // A failure is logged, and the migration goes on.
  Task<void> inflate(VmId vm, Bytes size);
  // Waits for a paused guest to resume, and keeps its record meanwhile, because the other host may own the guest.
  Task<void> deflate(VmId vm);

 private:
  Task<void> wait_until_deflated(VmId vm);
  Task<bool> wait_until_running(VmId vm, std::uint64_t deflation);
  Task<Bytes> unused_memory(VmId vm);
  Task<Bytes> wait_for_size(VmId vm, Bytes target, Duration patience);

  platform::Platform& platform_;
  Calls& calls_;
  const std::filesystem::path folder_;
  const bool reclaims_;
  std::map<VmId, std::uint64_t> deflations_;  // counts them; only a guest's latest may remove its record
};

// The balloon size that leaves a guest a reserve of its unused memory. `size` if there is little to gain.
Bytes balloon_target(Bytes size, Bytes unused);

}  // namespace dwcp::libvirt
