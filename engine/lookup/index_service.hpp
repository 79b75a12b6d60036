// Builds and keeps the indexes of shared disks that operators request before a migration to this host.
#pragma once

#include <map>

#include "engine/lookup/disk_index.hpp"
#include "engine/lookup/status.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::lookup {

class IndexService {
 public:
  static constexpr std::size_t builds_max = 64, stored_max = 256;

  // The references outlive this object. Builds run in `scope`, one at a time.
  IndexService(platform::Platform& platform, platform::Scope& scope)
      : platform_(platform), scope_(scope), turn_(std::make_shared<platform::Mutex>(platform, platform.control())) {}

  // Throws Error(out_of_budget) past the limits, and the storage's errors.
  Task<IndexStatus> handle(VmId vm, std::string uuid, std::shared_ptr<Disks> disks, IndexRequest request);
  // The guest is about to run here, so its index would only grow stale. This waits until the downtime is over.
  Task<void> discard_after_arrival(std::string uuid, std::shared_ptr<Disks> disks);

 private:
  struct Build {
    std::shared_ptr<DiskScan> scan = {};  // null while it waits for its turn
    std::string problem = {};             // not empty: it has failed
  };

  Task<void> check_limits(std::string name, platform::Storage& storage);
  Task<void> build(VmId vm, std::string name, std::shared_ptr<Disks> disks);
  Task<void> scan_and_save(std::string name, std::shared_ptr<Disks> disks);

  platform::Platform& platform_;
  platform::Scope& scope_;
  const std::shared_ptr<platform::Mutex> turn_;
  std::map<std::string, Build> builds_;  // by file name
};

}  // namespace dwcp::lookup
