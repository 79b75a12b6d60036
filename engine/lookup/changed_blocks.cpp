#include "engine/lookup/changed_blocks.hpp"

namespace dwcp::lookup {

void ChangedBlocks::add(Range range) {
  for (std::uint64_t at = range.offset / granule; range.length > 0 && at * granule < range.end(); ++at)
    segments_[at / granules].set(at % granules);
}

std::vector<Range> ChangedBlocks::take(Bytes most) {
  auto segment = segments_.lower_bound(next_segment_);
  if (segment == segments_.end()) segment = segments_.begin();
  next_segment_ = segment->first + 1;
  std::vector<Range> ranges;
  std::uint64_t left = std::max<std::uint64_t>(most.value / granule, 1);
  for (std::size_t at = 0; at < granules && left > 0; ++at) {
    if (!segment->second.test(at)) continue;
    segment->second.reset(at);
    --left;
    const std::uint64_t offset = segment->first * DigestSegment::span + at * granule;
    if (ranges.empty() || ranges.back().end() != offset) ranges.push_back({offset, 0});
    ranges.back().length += granule;
  }
  if (segment->second.none()) segments_.erase(segment);
  return ranges;
}

}  // namespace dwcp::lookup
