// Both sides of the request `lookup`. The receiver adds the blocks that its content cache has to the round. The sender
// then sends the others, or overrides all of them if the receiver's proof is wrong. Neither side keeps state.
//
//   request  disk, count u16, that many extents (offset u64, blocks u16), cache::Query
//   reply    cache::Reply
#pragma once

#include "engine/cache/partition.hpp"
#include "engine/replication/batch.hpp"

namespace dwcp::replication {

// Returns what must still be sent of the batch, if anything.
using SendLookup = std::function<Task<Slice>(ByteVector request)>;
Task<std::optional<Batch>> skip_cached(platform::Compute& compute, DiskLayout disk, Batch batch, SendLookup send);

struct Lookup {
  DiskLayout disk;
  std::vector<Extent> extents = {};  // whole blocks, ascending
  cache::Query query = {};
};
// Throws Error(protocol_error).
Lookup parse_lookup(ByteSpan request, const Manifest& manifest);
// The blocks that were found, and the blocks of zeros.
Task<Batch> batch_of_found(platform::Compute& compute, const Lookup& lookup, const cache::Found& found);

// The contents of a decoded batch in whole blocks, one after the other.
Slice blocks_of(const std::vector<DiskWrite>& writes);

}  // namespace dwcp::replication
