#include "hypervisor/model/cached_disk.hpp"

#include <algorithm>

#include "engine/platform/deadline.hpp"
#include "hypervisor/model/replica_image.hpp"

namespace dwcp::model {

CachedDisk::CachedDisk(platform::Platform& platform, std::string uuid, std::shared_ptr<const Blueprint> guest,
                       std::shared_ptr<DiskImage> image, bool is_copied, std::function<Duration(Bytes)> read_time)
    : platform_(platform),
      uuid_(std::move(uuid)),
      guest_(std::move(guest)),
      image_(std::move(image)),
      read_time_(std::move(read_time)),
      list_{{config().name, config().block() * config().blocks(), config().block() * config().blocks_filled(),
             is_copied, config().name}} {}

ByteVector CachedDisk::contents_of(std::span<const lookup::Range> ranges) const {
  const ReplicaImage bytes(uuid_, config(), *image_, list_.front().size);
  ByteVector contents;
  for (const lookup::Range& range : ranges) {
    contents.resize(contents.size() + range.length);
    bytes.read(range.offset, MutableByteSpan(contents).last(range.length));
  }
  return contents;
}

Task<Slice> CachedDisk::read(std::size_t /*disk*/, std::vector<lookup::Range> ranges) {
  Bytes size{0};
  for (const lookup::Range& range : ranges) size += Bytes(range.length);
  const Duration stall = platform_.maybe("disk.read_stalls") ? std::chrono::seconds(3) : Duration(0);
  co_await platform::sleep_for(platform_, read_time_(size) + stall);
  if (platform_.maybe("disk.read_fails")) throw Error(Errc::storage_failed, "reading disk '" + config().name + "'");
  ByteVector contents = contents_of(ranges);
  if (platform_.maybe("disk.read_is_wrong"))
    for (std::size_t at = size.value % 1021; at < contents.size(); at += 3 * page_size.value + 509)
      contents[at] ^= std::byte{1};
  co_return Slice::adopt(std::move(contents));
}

Task<lookup::Allocation> CachedDisk::allocated(std::size_t /*disk*/, std::uint64_t offset) {
  lookup::Allocation allocation{{}, list_.front().size.value};
  if (guest_->uses_extents()) co_return allocation;  // it has no contents
  const std::uint64_t size = config().block().value;
  for (std::uint64_t block = offset / size; block < image_->holds().size(); ++block) {
    if (image_->holds()[block] == 0) continue;
    if (allocation.ranges.empty() || allocation.ranges.back().end() != block * size)
      allocation.ranges.push_back({block * size, 0});
    allocation.ranges.back().length += size;
  }
  co_return allocation;
}

Task<void> CachedDisk::report_copy(std::shared_ptr<CachedDisk> self) {
  constexpr Duration look_interval = std::chrono::milliseconds(20);
  const std::uint64_t size = self->config().block().value, run_max = std::max<std::uint64_t>(1, read_max.value / size);
  const Writes& holds = self->image_->holds();
  Writes reported(holds.size());
  do {
    co_await platform::sleep_for(self->platform_, look_interval);
    for (std::uint64_t block = 0; block < holds.size() && self->observer();) {
      const std::uint64_t first = block;
      for (; block < holds.size() && block - first < run_max && reported[block] != holds[block]; ++block)
        reported[block] = holds[block];
      if (block == first) {
        ++block;
        continue;
      }
      const lookup::Range range{first * size, (block - first) * size};
      const Slice contents = Slice::adopt(self->contents_of({&range, 1}));
      co_await self->observer()(0, range.offset, contents);
    }
  } while (self->observer());
}

}  // namespace dwcp::model
