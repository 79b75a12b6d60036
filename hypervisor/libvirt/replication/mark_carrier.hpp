// How a live migration takes replication's change tracking along (mark_transfer.hpp). No call fails the migration: a
// failure is recorded, and the guest's disks are then compared.
#pragma once

#include "engine/migration/hypervisor.hpp"

namespace dwcp::libvirt {

class MarkCarrier {
 public:
  virtual ~MarkCarrier() = default;
  // On the source. The second is called once the guest has paused for good, and ends the pipe.
  virtual bool has_marks(const VmId& vm) = 0;
  virtual Task<void> send_marks(VmId vm, std::shared_ptr<migration::Pipe> pipe) = 0;
  // On the destination. The first is called when the guest is loaded and has not run, and the second after it.
  virtual Task<void> expect_marks(VmId vm) = 0;
  virtual Task<void> receive_marks(VmId vm, std::shared_ptr<migration::Pipe> pipe) = 0;
};

}  // namespace dwcp::libvirt
