// Follows a guest's definition during its outgoing migration. libvirt copies the persistent definition when the
// migration starts, accepts `virsh edit` afterwards, and deletes the edited one at the end. On the control executor.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/offer/description.hpp"

namespace dwcp::libvirt {

class DefinitionWatch {
 public:
  struct Terms {
    VmId vm;
    std::string live_xml, pending_xml;  // as they were offered, and checked by the destination
    std::vector<std::string> map;       // the destination's names
    std::filesystem::path late_edits;   // a directory
  };
  // The references outlive this object.
  DefinitionWatch(platform::Platform& platform, Calls& calls, Terms terms);

  // Reads the persistent definition. The first call precedes the migration. Sets conflict() instead of throwing if the
  // migration must start again.
  Task<void> check();
  // Before libvirt's job is interrupted (source_relay.hpp): remembers the running guest's devices.
  Task<void> remember_devices();
  // After the job has been started again: sets conflict() if they differ. Does nothing a second time.
  Task<void> verify_devices();
  // Why the destination has to check the guest again; empty: it need not.
  const std::string& conflict() const { return conflict_; }

  // The definition for the destination, if it differs from libvirt's copy.
  std::optional<std::string> take_edit();
  // After the hand-over: saves an edit that came after take_edit() as a file, and logs that.
  Task<void> save_late_edit();

 private:
  Task<std::string> read(unsigned flags);

  platform::Platform& platform_;
  Calls& calls_;
  const Terms terms_;
  std::string definition_, devices_, conflict_;
  std::uint64_t reads_begun_ = 0, newest_read_ = 0;  // reads may end in any order
  bool is_edited_ = false;
  std::optional<std::string> sent_;
};

}  // namespace dwcp::libvirt
