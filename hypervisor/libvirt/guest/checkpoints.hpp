// Backup checkpoints. libvirt migrates their dirty bitmaps, but not their metadata. The destination stores that until
// the guest is its own. All functions block; from any thread.
//
//   UUID   {"format": 1, "vm": NAME, "checkpoints": [XML, ...]}
#pragma once

#include <filesystem>
#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {

class PendingCheckpoints {
 public:
  explicit PendingCheckpoints(std::filesystem::path directory);

  void expect(const VmId& vm, const std::string& uuid, const std::vector<std::string>& checkpoints) const;
  // Defines what expect() has stored. Throws Error(hypervisor_failed), and keeps it for another try.
  void settle(virConnectPtr connection, const VmId& vm) const;
  void forget(const VmId& vm) const;
  std::vector<VmId> guests() const;

 private:
  std::filesystem::path directory_;
};

}  // namespace dwcp::libvirt
