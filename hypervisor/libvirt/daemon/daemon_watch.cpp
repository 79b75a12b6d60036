#include "hypervisor/libvirt/daemon/daemon_watch.hpp"

#include <boost/asio/post.hpp>

#include "hypervisor/libvirt/daemon/workers.hpp"

namespace dwcp::libvirt {
namespace {

constexpr Duration inventory_interval = std::chrono::seconds(2), workers_interval = std::chrono::seconds(5);

Result<migration::WorkerPool> try_worker_pool(const std::filesystem::path& admin_socket) {
  try {
    return read_worker_pool(admin_socket);
  } catch (const Error& error) {
    return Failure(error.code(), error.detail());
  }
}

}  // namespace

DaemonWatch::DaemonWatch(platform::Platform& platform, Calls& calls, Inventory& inventory,
                         const std::filesystem::path& daemon_socket, std::function<void(const VmId&)> on_change)
    : platform_(platform),
      calls_(calls),
      inventory_(inventory),
      admin_socket_(admin_socket_of(daemon_socket)),
      on_change_(std::make_shared<std::function<void(const VmId&)>>(std::move(on_change))) {
  inventory_.set_listener([control = platform.control(), weak = std::weak_ptr(on_change_)](const VmId& vm) {
    asio::post(control, [weak, vm] {
      if (const auto notify = weak.lock()) (*notify)(vm);
    });
  });
  set_workers(try_worker_pool(admin_socket_));
}

DaemonWatch::~DaemonWatch() { inventory_.set_listener(nullptr); }

void DaemonWatch::set_workers(const Result<migration::WorkerPool>& pool) {
  if (pool) {
    if (pool->size != workers_.size || workers_.is_assumed)
      platform_.record("libvirt.workers", {{"max_workers", pool->size}});
    workers_ = *pool;
  } else if (!workers_.is_assumed) {
    workers_ = {.size = default_workers, .is_assumed = true};
    platform_.record("libvirt.workers_assumed", {{"max_workers", default_workers}, {"reason", pool.error().detail}});
  }
}

Task<void> DaemonWatch::watch_domains() {
  const auto refresh = [&inventory = inventory_](virConnectPtr connection) { inventory.refresh(connection); };
  for (bool failed = false;;) {
    try {
      co_await calls_.run(refresh);
      failed = false;
    } catch (const Error& error) {
      if (!std::exchange(failed, true)) platform_.record("libvirt.inventory_failed", {{"reason", error.what()}});
    }
    co_await platform::sleep_for(platform_, inventory_interval);
  }
}

Task<void> DaemonWatch::watch_workers() {
  const auto read = [socket = admin_socket_](virConnectPtr) { return std::optional(try_worker_pool(socket)); };
  for (;;) {
    co_await platform::sleep_for(platform_, workers_interval);
    try {
      const std::optional<Result<migration::WorkerPool>> pool = co_await calls_.run(read);
      set_workers(*pool);
    } catch (const Error&) {
      // The daemon is restarting, which watch_domains() reports.
    }
  }
}

}  // namespace dwcp::libvirt
