// Drills: transient, isolated guests on qcow2 overlays of a replica.
#pragma once

#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/replication/context.hpp"
#include "hypervisor/libvirt/replication/guest_state.hpp"

namespace dwcp::libvirt::replicas {

// Destroys the drill guest of that replica and deletes its files, if there are any. Blocking.
void remove_drill(virConnectPtr connection, const Context& context, const std::string& uuid);

struct DrillState;

// A guard ends each drill that is abandoned or runs out of disk space.
class Drills {
 public:
  explicit Drills(Context& context) : context_(context), guards_(context.platform, context.platform.control()) {}
  // Blocks until no drill guest is left.
  ~Drills();
  Drills(const Drills&) = delete;
  Drills& operator=(const Drills&) = delete;

  Task<std::shared_ptr<replication::DrillGuest>> open(Manifest manifest);
  // Before the replica's images change.
  Task<void> end(std::string uuid);

 private:
  Context& context_;
  std::map<std::string, std::shared_ptr<DrillState>> latest_;
  platform::Scope guards_;
};

}  // namespace dwcp::libvirt::replicas
