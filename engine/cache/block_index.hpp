// A hash table from block names to slots, in 14 bytes per slot. It never rehashes. Pure.
#pragma once

#include <functional>

#include "engine/cache/segment.hpp"

namespace dwcp::cache {

using Slot = std::size_t;  // a segment's position times segment_blocks, plus the block's position in it

class BlockIndex {
 public:
  // The seed is secret, because guests choose the blocks and could otherwise fill one bucket.
  BlockIndex(std::size_t segments, std::uint64_t seed) : multiplier_(seed | 1), pages_(segments) {}

  // Precondition: the slot is empty, and the name is not 0.
  void insert(Slot slot, BlockName name);
  // False if the slot was empty.
  bool erase(Slot slot);
  std::optional<Slot> find(BlockName name, const std::function<bool(Slot)>& accept) const;
  std::size_t memory() const;

 private:
  using Link = std::uint32_t;
  static constexpr Link no_link = ~Link{0};
  struct Page {
    std::array<BlockName, segment_blocks> names{};
    std::array<Link, segment_blocks> next{};
  };

  std::size_t bucket_of(BlockName name) const { return (name * multiplier_ >> 32) * buckets_.size() >> 32; }
  BlockName& name_at(Slot slot) const { return pages_[slot / segment_blocks]->names[slot % segment_blocks]; }
  Link& next_of(Slot slot) const { return pages_[slot / segment_blocks]->next[slot % segment_blocks]; }

  std::uint64_t multiplier_;
  // Both are allocated at their first use.
  std::vector<std::unique_ptr<Page>> pages_;
  std::vector<Link> buckets_;
};

}  // namespace dwcp::cache
