#include "engine/lookup/disk_index.hpp"

#include <algorithm>

#include "engine/base/hex.hpp"

namespace dwcp::lookup {

std::string stored_index_name(const std::string& uuid, const Disks& disks) {
  if (disks.list().empty() || disks.list().front().is_copied) return {};
  FieldWriter identity;
  identity.put(hash64(as_bytes(uuid)));
  for (const Disk& disk : disks.list())
    if (!disk.is_copied) identity.put(hash64(as_bytes(disk.identity)));
  const Hash128 hash = hash128(identity.take());
  return index_directory + "/" + to_hex(FieldWriter().put(hash.low).put(hash.high).take()) + ".keys";
}

Bytes allocated_on_shared(const Disks& disks) {
  Bytes sum{0};
  for (const Disk& disk : disks.list())
    if (!disk.is_copied) sum += disk.allocated;
  return sum;
}

Task<void> index_contents(platform::Compute& compute, std::shared_ptr<BlockIndex> index, std::size_t disk,
                          std::uint64_t offset, Slice contents) {
  const auto entries = std::make_shared<Entries>();
  std::function<WorkList()> hash = [entries, disk, offset, contents] {
    for (std::size_t at = (block_size - offset % block_size) % block_size; at + block_size <= contents.size();
         at += block_size) {
      const ByteSpan block = contents.bytes().subspan(at, block_size);
      if (is_uniform(block)) continue;
      const Edges edges = edges_of(block, 0);
      for (const Key key : {key_of(hash128(block)), edges.head, edges.tail})
        if (key != 0) entries->emplace_back(key, location_of(disk, (offset + at) / block_size));
    }
    return WorkList{{WorkKind::hash, 0, Bytes(contents.size())}};
  };
  co_await compute.run("index", std::move(hash));
  index->add(*entries);
}

// The range is empty where the disk has a hole.
Task<std::pair<std::size_t, Range>> DiskScan::claim(Bytes most) {
  const auto guard = co_await mutex_.lock();
  std::pair<std::size_t, Range> claimed(disk_, Range());
  if (is_done()) co_return claimed;
  const std::uint64_t size = disks_->list()[disk_].size.value / block_size * block_size;
  if (position_ < size && position_ >= allocation_.end) allocation_ = co_await disks_->allocated(disk_, position_);
  const auto next = std::ranges::upper_bound(allocation_.ranges, position_, {}, &Range::end);
  if (next == allocation_.ranges.end()) {
    position_ = std::max(position_ + block_size, allocation_.end / block_size * block_size);
  } else {
    const std::uint64_t begin = std::min(size, std::max(position_, next->offset / block_size * block_size));
    position_ = std::min({size, begin + most.value, (next->end() + block_size - 1) / block_size * block_size});
    claimed.second = {begin, position_ - begin};
  }
  if (position_ >= size) {
    ++disk_;
    position_ = 0;
    allocation_ = {};
  }
  co_return claimed;
}

Task<void> DiskScan::step(Bytes most) {
  const std::pair<std::size_t, Range> claimed = co_await claim(most);
  if (claimed.second.length == 0) co_return;
  const std::vector<Range> ranges(1, claimed.second);
  const Slice contents = co_await disks_->read(claimed.first, ranges);
  co_await index_contents(platform_.compute(), index_, claimed.first, claimed.second.offset, contents);
  scanned_ += Bytes(claimed.second.length);
  if (index_->needs_publishing()) co_await index_->publish();
}

}  // namespace dwcp::lookup
