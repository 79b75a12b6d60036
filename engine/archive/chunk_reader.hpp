// Reads a disk by chunks, without its holes.
#pragma once

#include "engine/archive/format.hpp"

namespace dwcp::archive {

constexpr std::size_t batch_chunks = 64;          // Disks::read() takes 4 MiB at most
using ChunkNumbers = std::vector<std::uint64_t>;  // from the start of the disk, ascending

struct ChunkBatch {
  ChunkNumbers numbers;
  Slice contents = {};
  std::vector<BlobId> ids = {};

  ByteSpan chunk(std::size_t index) const { return contents.bytes().subspan(index * chunk_size, chunk_size); }
};

// Calls do not overlap.
class ChunkReader {
 public:
  ChunkReader(platform::Platform& platform, const Cipher& cipher, replication::DiskView disk)
      : platform_(platform), cipher_(cipher), disk_(std::move(disk)) {}

  // The chunks of a segment that may be nonzero, in batches.
  Task<std::vector<ChunkNumbers>> allocated(std::size_t segment);
  Task<ChunkBatch> read(ChunkNumbers numbers);

 private:
  platform::Platform& platform_;
  const Cipher& cipher_;
  replication::DiskView disk_;
  std::uint64_t page_start_ = 0;
  replication::ExtentPage page_;
};

}  // namespace dwcp::archive
