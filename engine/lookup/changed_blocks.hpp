// The parts of a disk that were written since they were indexed. Pure.
#pragma once

#include <bitset>
#include <map>

#include "engine/lookup/layer_digests.hpp"
#include "engine/lookup/port.hpp"

namespace dwcp::lookup {

// Takes at most about 2 MiB per TiB of disk.
class ChangedBlocks {
 public:
  static constexpr std::uint64_t granule = KiB(64).value;

  void add(Range range);
  bool empty() const { return segments_.empty(); }
  // Removes and returns ascending ranges of one digest segment: up to `most`, but at least one granule. Successive
  // calls go round the disk, so that a busy part does not starve the others. Precondition: !empty().
  std::vector<Range> take(Bytes most);

 private:
  static constexpr std::size_t granules = DigestSegment::span / granule;

  std::map<std::uint64_t, std::bitset<granules>> segments_;
  std::uint64_t next_segment_ = 0;
};

}  // namespace dwcp::lookup
