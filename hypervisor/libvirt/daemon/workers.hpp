// The size of the daemon's worker pool, from its administration socket. That socket has workers of its own, so it
// answers even when the pool is exhausted.
#pragma once

#include <filesystem>

#include "engine/migration/hypervisor.hpp"

namespace dwcp::libvirt {

// `max_workers` in libvirtd.conf and virtqemud.conf.
inline constexpr unsigned default_workers = 20;

// The administration socket beside the daemon's socket for full access.
std::filesystem::path admin_socket_of(const std::filesystem::path& daemon_socket);
// Blocking. Throws Error(unreachable); only root may connect.
migration::WorkerPool read_worker_pool(const std::filesystem::path& admin_socket);

}  // namespace dwcp::libvirt
