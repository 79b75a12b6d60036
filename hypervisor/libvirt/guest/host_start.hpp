// Guests that start with their host, while they are on their way: the host they leave must not start them again once
// they may run elsewhere, and the one that they come to is to start them as theirs did. One small file a guest, across
// restarts. All functions block; from any thread.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"

namespace dwcp::libvirt {

class HostStart {
 public:
  // Makes the folder when it is not there. `boot`: another one each time the host starts.
  explicit HostStart(std::filesystem::path folder, std::string boot = boot_id());

  // From now on the host's next start leaves a guest alone that would start with it. Not possible while libvirt moves
  // it.
  void suspend(virConnectPtr connection, const VmId& vm) const;
  // A guest comes that may be one to start with this host, if it stays.
  void expect(const VmId& vm, const std::string& uuid, bool starts_with_host) const;
  // It belongs here: it starts with this host if it did so before, and now where the host has started without it. One
  // that is not defined yet, as while its last pages are fetched, is to be asked about again.
  void settle(virConnectPtr connection, const VmId& vm) const;
  // It is not here any more, or never was.
  void forget(const VmId& vm) const;
  // After a restart of the agent: settles those that run here. Of others the journal of hand-overs knows more. Returns
  // what went wrong.
  std::vector<std::string> recover(virConnectPtr connection) const;

 private:
  std::filesystem::path file_of(const std::string& uuid) const { return folder_ / uuid; }
  std::filesystem::path folder_;
  std::string boot_;
};

}  // namespace dwcp::libvirt
