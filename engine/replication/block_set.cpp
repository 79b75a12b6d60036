#include "engine/replication/block_set.hpp"

namespace dwcp::replication {

BlockSet::Bits BlockSet::mask_of(std::uint64_t group, Extent extent) {
  const std::uint64_t base = group * group_size, first = std::max(base, extent.offset / block_size) - base;
  const std::uint64_t end = std::min(group_size, round_up(extent.end(), block_size) / block_size - base);
  return Bits().set() >> (group_size - (end - first)) << first;
}

void BlockSet::add(Extent extent) {
  if (extent.length == 0) return;
  constexpr std::uint64_t group_bytes = group_size * block_size, short_extent = 64 * block_size;
  if (extent.length <= short_extent) {
    for (std::uint64_t block = extent.offset / block_size; block * block_size < extent.end(); ++block) {
      auto bit = groups_[block / group_size][block % group_size];
      count_ += bit ? 0 : 1;
      bit = true;
    }
    return;
  }
  for (std::uint64_t group = extent.offset / group_bytes; group * group_bytes < extent.end(); ++group) {
    Bits& bits = groups_[group];
    const Bits added = mask_of(group, extent) & ~bits;
    count_ += added.count();
    bits |= added;
  }
}

bool BlockSet::remove(Extent extent) {
  constexpr std::uint64_t group_bytes = group_size * block_size;
  const std::uint64_t before = count_;
  auto group = groups_.lower_bound(extent.offset / group_bytes);
  while (extent.length > 0 && group != groups_.end() && group->first * group_bytes < extent.end()) {
    const Bits removed = mask_of(group->first, extent) & group->second;
    count_ -= removed.count();
    group->second ^= removed;
    group = group->second.none() ? groups_.erase(group) : std::next(group);
  }
  return count_ != before;
}

std::vector<Extent> BlockSet::runs(std::uint64_t offset, std::uint64_t span, std::uint64_t length_min) const {
  std::vector<Extent> found;
  Extent run;
  const auto append = [&](Extent next) {
    if (run.end() == next.offset) return void(run.length += next.length);
    if (run.length >= length_min) found.push_back(run);
    run = next;
  };
  const auto limit = [&] {
    if (!found.empty()) return found.front().offset + span;
    return run.length >= length_min ? run.offset + span : ~std::uint64_t{0};
  };
  for (auto group = groups_.lower_bound(offset / block_size / group_size); group != groups_.end(); ++group) {
    const std::uint64_t start = group->first * group_size * block_size;
    if (start >= limit()) break;
    if (start >= offset && group->second.all()) {
      append({start, group_size * block_size});
      continue;
    }
    // libstdc++'s search skips empty words.
    for (std::size_t bit = group->second._Find_first(); bit < group_size; bit = group->second._Find_next(bit))
      if (const std::uint64_t at = start + bit * block_size; at >= offset) append({at, block_size});
  }
  if (run.length >= length_min) found.push_back(run);
  const std::uint64_t end = limit();
  std::erase_if(found, [end](const Extent& extent) { return extent.offset >= end; });
  if (!found.empty()) found.back().length = std::min(found.back().end(), end) - found.back().offset;
  return found;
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
