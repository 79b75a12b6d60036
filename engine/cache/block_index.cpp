#include "engine/cache/block_index.hpp"

#include <utility>

namespace dwcp::cache {

void BlockIndex::insert(Slot slot, BlockName name) {
  constexpr std::size_t slots_per_bucket = 2;
  if (buckets_.empty()) buckets_.assign(pages_.size() * segment_blocks / slots_per_bucket, no_link);
  if (auto& page = pages_.at(slot / segment_blocks); !page) page = std::make_unique<Page>();
  name_at(slot) = name;
  next_of(slot) = std::exchange(buckets_[bucket_of(name)], static_cast<Link>(slot));
}

bool BlockIndex::erase(Slot slot) {
  if (!pages_.at(slot / segment_blocks) || name_at(slot) == 0) return false;
  Link* link = &buckets_[bucket_of(std::exchange(name_at(slot), 0))];
  while (*link != slot) link = &next_of(*link);
  *link = next_of(slot);
  return true;
}

std::optional<Slot> BlockIndex::find(BlockName name, const std::function<bool(Slot)>& accept) const {
  if (buckets_.empty()) return std::nullopt;
  for (Link slot = buckets_[bucket_of(name)]; slot != no_link; slot = next_of(slot))
    if (name_at(slot) == name && accept(slot)) return slot;
  return std::nullopt;
}

std::size_t BlockIndex::memory() const {
  std::size_t bytes = buckets_.size() * sizeof(Link);
  for (const auto& page : pages_) bytes += page ? sizeof(Page) : 0;
  return bytes;
}

}  // namespace dwcp::cache
