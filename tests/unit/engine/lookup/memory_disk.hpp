// A shared disk in memory, whose reads can fail.
#pragma once

#include "engine/base/random.hpp"
#include "engine/lookup/disk_index.hpp"

namespace dwcp::lookup {

inline ByteVector random_blocks(std::size_t count, std::uint64_t seed) {
  Random random(seed);
  ByteVector bytes(count * block_size);
  for (std::size_t at = 0; at < bytes.size(); at += 8) store_le(&bytes[at], random());
  return bytes;
}

class MemoryDisk final : public Disks {
 public:
  MemoryDisk(platform::Storage& storage, std::size_t blocks)
      : bytes(random_blocks(blocks, 1)),
        storage_(storage),
        list_{{"vda", Bytes(bytes.size()), Bytes(bytes.size()), false, "vda"}} {}

  const std::vector<Disk>& list() const override { return list_; }
  platform::Storage& index_storage() override { return storage_; }
  Task<Slice> read(std::size_t /*disk*/, std::vector<Range> ranges) override {
    if (before_read) co_await before_read(ranges);
    if (fails) throw Error(Errc::storage_failed, "the disk is gone");
    ByteVector contents;
    for (const Range& range : ranges) {
      reads.push_back(range.offset);
      const ByteSpan part = ByteSpan(bytes).subspan(range.offset, range.length);
      contents.insert(contents.end(), part.begin(), part.end());
    }
    co_return Slice::adopt(std::move(contents));
  }
  Task<Allocation> allocated(std::size_t /*disk*/, std::uint64_t /*offset*/) override {
    Allocation all{{}, bytes.size()};
    all.ranges.push_back({0, bytes.size()});
    co_return all;
  }
  Task<void> close() override { co_return; }

  void make_remote() { list_.front().is_remote = true; }
  ByteSpan block(std::size_t number) const { return ByteSpan(bytes).subspan(number * block_size, block_size); }

  ByteVector bytes;
  std::vector<std::uint64_t> reads;  // offsets
  bool fails = false;
  std::function<Task<void>(const std::vector<Range>&)> before_read;

 private:
  platform::Storage& storage_;
  std::vector<Disk> list_;
};

}  // namespace dwcp::lookup
