// The disk that a modelled guest caches, as its destination reads it for lookups.
#pragma once

#include "engine/lookup/port.hpp"
#include "hypervisor/model/blueprint.hpp"

namespace dwcp::model {

// The rare paths "disk.*" make its reads wrong, fail or stall.
class CachedDisk final : public lookup::Disks {
 public:
  // `read_time` may throw Error.
  CachedDisk(platform::Platform& platform, std::string uuid, std::shared_ptr<const Blueprint> guest,
             std::shared_ptr<DiskImage> image, bool is_copied, std::function<Duration(Bytes)> read_time);

  const std::vector<lookup::Disk>& list() const override { return list_; }
  platform::Storage& index_storage() override { return platform_.storage(); }
  Task<Slice> read(std::size_t disk, std::vector<lookup::Range> ranges) override;
  Task<lookup::Allocation> allocated(std::size_t disk, std::uint64_t offset) override;
  Task<void> close() override { co_return; }

  // Shows the observer what a copy has written, until nobody observes.
  static Task<void> report_copy(std::shared_ptr<CachedDisk> self);

 private:
  const DiskConfig& config() const { return guest_->config().disks.front(); }
  ByteVector contents_of(std::span<const lookup::Range> ranges) const;

  platform::Platform& platform_;
  const std::string uuid_;
  const std::shared_ptr<const Blueprint> guest_;
  const std::shared_ptr<DiskImage> image_;
  const std::function<Duration(Bytes)> read_time_;
  std::vector<lookup::Disk> list_;
};

}  // namespace dwcp::model
