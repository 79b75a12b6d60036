// Keeps what the agent knows of its daemon current: the inventory, its subscription, and the size of the worker pool.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/libvirt/daemon/inventory.hpp"

namespace dwcp::libvirt {

class DaemonWatch {
 public:
  // The references outlive this object. `on_change` is called on the control executor when libvirt reports a change to
  // a guest. Blocks while it reads the pool's size.
  DaemonWatch(platform::Platform& platform, Calls& calls, Inventory& inventory,
              const std::filesystem::path& daemon_socket, std::function<void(const VmId&)> on_change);
  ~DaemonWatch();
  DaemonWatch(const DaemonWatch&) = delete;
  DaemonWatch& operator=(const DaemonWatch&) = delete;

  // These run until they are cancelled. They are separate, so that the pool's size is known while the daemon is stuck.
  Task<void> watch_domains();
  Task<void> watch_workers();

  migration::WorkerPool workers() const { return workers_; }

 private:
  void set_workers(const Result<migration::WorkerPool>& pool);

  platform::Platform& platform_;
  Calls& calls_;
  Inventory& inventory_;
  const std::filesystem::path admin_socket_;
  const std::shared_ptr<std::function<void(const VmId&)>> on_change_;  // posted events may outlive this object
  migration::WorkerPool workers_;
};

}  // namespace dwcp::libvirt
