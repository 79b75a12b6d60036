// The request `zeros`: ranges of a disk that the guest has trimmed. The receiver turns it into ordinary batches, for
// those blocks only that may hold data in the replica. Its cost follows that data, and not the size of the ranges.
#pragma once

#include "engine/replication/messages.hpp"

namespace dwcp::replication {

constexpr std::size_t zero_extents_max = 4096;

struct ZeroRanges {
  std::string disk;
  std::vector<Extent> extents = {};  // whole blocks, ascending
};
inline auto fields_of(ZeroRanges& zeros) { return std::tie(zeros.disk, zeros.extents); }

// Throws Error(protocol_error).
ZeroRanges parse_zero_ranges(ByteSpan request, const Manifest& manifest);

// Adds the blocks of `ranges` that are allocated in `image`, or that `written` has.
Task<void> add_allocated(BlockSet& into, DiskView image, std::vector<Extent> ranges);
void add_written(BlockSet& into, const BlockSet& written, const std::vector<Extent>& ranges);

// Removes the lowest blocks from the set, and returns them as a batch of zeros.
Task<Batch> take_zero_batch(platform::Compute& compute, DiskLayout disk, BlockSet& blocks);

}  // namespace dwcp::replication
