// The index of one guest's disks: three entries for each block that is not uniform.
#pragma once

#include "engine/lookup/block_index.hpp"
#include "engine/lookup/port.hpp"

namespace dwcp::lookup {

constexpr unsigned block_number_bits = 40;
constexpr Location location_of(std::size_t disk, std::uint64_t block) {
  return Location{disk} << block_number_bits | block;
}
constexpr std::size_t disk_at(Location location) { return location >> block_number_bits; }
constexpr std::uint64_t offset_at(Location location) {
  return (location - location_of(disk_at(location), 0)) * block_size;
}

// The file for the stored index of these shared disks. Empty if there are none.
std::string stored_index_name(const std::string& uuid, const Disks& disks);
Bytes allocated_on_shared(const Disks& disks);

// Adds the whole blocks among `contents`.
Task<void> index_contents(platform::Compute& compute, std::shared_ptr<BlockIndex> index, std::size_t disk,
                          std::uint64_t offset, Slice contents);

// Reads the shared disks into an index. Calls of step() may overlap.
class DiskScan {
 public:
  DiskScan(platform::Platform& platform, std::shared_ptr<Disks> disks, std::shared_ptr<BlockIndex> index)
      : platform_(platform), disks_(std::move(disks)), index_(std::move(index)), mutex_(platform, platform.control()) {}

  bool is_done() const { return disk_ >= disks_->list().size() || disks_->list()[disk_].is_copied; }
  Bytes scanned() const { return scanned_; }
  // Reads about `most`, which is at most Disks::read_max.
  Task<void> step(Bytes most);

 private:
  Task<std::pair<std::size_t, Range>> claim(Bytes most);

  platform::Platform& platform_;
  const std::shared_ptr<Disks> disks_;
  const std::shared_ptr<BlockIndex> index_;
  platform::Mutex mutex_;
  std::size_t disk_ = 0;
  std::uint64_t position_ = 0;
  Allocation allocation_;
  Bytes scanned_{0};
};

}  // namespace dwcp::lookup
