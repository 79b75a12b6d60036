#include "engine/replication/block_set.hpp"

namespace dwcp::replication {

void BlockSet::add(Extent extent) {
  if (extent.length == 0) return;
  for (std::uint64_t block = extent.offset / block_size; block * block_size < extent.end();) {
    auto& bits = groups_[block / group_size];
    do {
      count_ += bits[block % group_size] ? 0 : 1;
      bits[block++ % group_size] = true;
    } while (block % group_size != 0 && block * block_size < extent.end());
  }
}

bool BlockSet::remove(Extent extent) {
  const std::uint64_t before = count_;
  for (std::uint64_t block = extent.offset / block_size; block * block_size < extent.end(); ++block) {
    const auto group = groups_.find(block / group_size);
    if (group == groups_.end() || !group->second[block % group_size]) continue;
    group->second[block % group_size] = false;
    --count_;
  }
  return count_ != before;
}

std::vector<Extent> BlockSet::take(std::size_t blocks_max) {
  std::vector<Extent> extents;
  while (blocks_max > 0 && !empty()) {
    auto& [group, bits] = *groups_.begin();
    for (std::size_t bit = 0; bit < group_size && blocks_max > 0; ++bit) {
      if (!bits[bit]) continue;
      bits[bit] = false;
      --count_;
      --blocks_max;
      const std::uint64_t offset = (group * group_size + bit) * block_size;
      if (extents.empty() || extents.back().end() != offset) extents.push_back({offset, 0});
      extents.back().length += block_size;
    }
    if (bits.none()) groups_.erase(groups_.begin());
  }
  return extents;
}

}  // namespace dwcp::replication
