// Reads the chunks of a segment with few requests.
#pragma once

#include "engine/archive/repository.hpp"

namespace dwcp::archive {

constexpr std::size_t downloads_per_segment = 4;  // at once

struct Download {
  PackId pack;
  ByteRange range;
  std::vector<std::size_t> chunks = {};  // within the segment
};

// Covers all chunks that are not holes.
std::vector<Download> plan_downloads(const Segment& segment);
// The authenticated contents of `part.chunks`. The arguments outlive the task.
Task<std::vector<ByteVector>> download_chunks(const Repository& repository, const Segment& segment,
                                              const Download& part);

}  // namespace dwcp::archive
