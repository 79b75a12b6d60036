// Detects a hypervisor daemon whose worker pool cannot hold a staged evacuation of its host.
#pragma once

#include <bit>
#include <optional>
#include <string>

#include "engine/migration/hypervisor.hpp"
#include "engine/node/state/finding.hpp"

namespace dwcp::node {

inline constexpr unsigned prepared_workers = 128;  // what `dwcp cluster prepare` sets

// `guests`: those that run or are paused on the host. A small pool only defers staging, so the finding is a warning.
inline std::optional<Finding> check_worker_pool(const migration::WorkerPool& pool, std::size_t guests) {
  const std::optional<unsigned> staged_max = pool.staged_max();
  if (!staged_max || (guests <= *staged_max && !pool.is_assumed)) return std::nullopt;
  Finding finding{Finding::Check::hypervisor, Finding::Severity::warning,
                  "libvirt's max_workers is " + std::to_string(pool.size), ""};
  if (pool.is_assumed) {
    finding.message = "libvirt's max_workers cannot be read, and is assumed to be " + std::to_string(pool.size);
    finding.remedy = "run the agent as root, and start libvirtd-admin.socket or virtqemud-admin.socket";
  }
  if (guests <= *staged_max) return finding;
  finding.message +=
      ", so only " + std::to_string(*staged_max) + " of " + std::to_string(guests) + " guests can be staged at once";
  const std::size_t needed = guests + migration::WorkerPool::kept_free + migration::WorkerPool::kept_unstaged;
  finding.remedy += pool.is_assumed ? "; then " : "";
  finding.remedy += needed <= prepared_workers ? "run 'dwcp cluster prepare' on this host"
                                               : "set max_workers = " + std::to_string(std::bit_ceil(needed)) +
                                                     " in libvirtd.conf or virtqemud.conf, and run 'dwcp cluster "
                                                     "prepare' on this host";
  return finding;
}

}  // namespace dwcp::node
