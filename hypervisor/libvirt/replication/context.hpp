// What all parts of replication on a libvirt host share.
#pragma once

#include "engine/platform/native/workers.hpp"
#include "hypervisor/libvirt/config.hpp"
#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/disks/disk_users.hpp"
#include "hypervisor/libvirt/replication/files.hpp"
#include "hypervisor/libvirt/replication/keys.hpp"

namespace dwcp::libvirt::replicas {

// The port throws only Error; std::filesystem and the JSON library have exceptions of their own.
[[noreturn]] void rethrow_as_error();
std::string random_hex(std::size_t bytes);

class Context {
 public:
  Context(platform::Platform& host, Config settings, const std::string& uri);

  // Runs call(connection) as Calls::run() does.
  template <class Call>
  auto with_libvirt(Call call) {
    using Value = std::invoke_result_t<Call, virConnectPtr>;
    return calls.run(std::function<Value(virConnectPtr)>([call](virConnectPtr connection) -> Value {
      try {
        return call(connection);
      } catch (...) {
        rethrow_as_error();
      }
    }));
  }
  Task<void> with_disks(const std::function<void()>& job);
  // Where disks are stored whose own directory is not usable on this host.
  fs::path default_directory() const;
  std::vector<DiskUser> disk_users(virConnectPtr connection) const {
    return libvirt::disk_users(connection, inventory, Freshness::current);
  }
  fs::path sockets() const { return config.runtime / "replication"; }

  platform::Platform& platform;
  const Config config;
  const SpaceReserve reserve;
  Keys keys;
  mutable Inventory inventory;
  // The threads are separate from the hypervisor's, so slow disks never delay fencing or a switchover.
  Calls calls;
  platform::native::Workers disk_threads{8, "dwcp-replica"};
  platform::native::Workers copy_threads{2, "dwcp-seed"};  // a job can take hours
};

}  // namespace dwcp::libvirt::replicas
