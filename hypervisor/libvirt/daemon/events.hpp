// libvirt's notifications of changes to domains.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {

// A subscription, with a connection of its own. It ends with that connection, and events are lost from then on.
class DomainEvents {
 public:
  // Called on libvirt's event thread when a domain's state, definition or disks have changed, possibly once more after
  // the subscription has ended. It must neither block nor call libvirt.
  using Listener = std::function<void(const VmId& vm, const std::string& uuid)>;

  // Blocking. Throws Error(unreachable) or Error(hypervisor_failed).
  DomainEvents(const std::string& uri, const Listener& listener);
  ~DomainEvents();
  DomainEvents(const DomainEvents&) = delete;
  DomainEvents& operator=(const DomainEvents&) = delete;

  bool is_alive() const;

 private:
  void unsubscribe();

  Connection connection_;
  std::vector<int> callbacks_;
};

}  // namespace dwcp::libvirt
