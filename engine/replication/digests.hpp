// Digests of a disk's 64 KiB chunks, for a comparison without change tracking. Holes are not read.
#pragma once

#include "engine/replication/digest_index.hpp"
#include "engine/replication/fields.hpp"

namespace dwcp::replication {

constexpr std::uint64_t chunk_size = KiB(64).value;

// The first half of SHA-256, because a guest chooses the contents. Both words are 0 for a chunk of zeros.
struct ChunkDigest {
  std::uint64_t offset = 0, low = 0, high = 0;
  bool is_zero() const { return low == 0 && high == 0; }
  friend bool operator==(const ChunkDigest&, const ChunkDigest&) = default;
};
inline auto fields_of(ChunkDigest& digest) { return std::tie(digest.offset, digest.low, digest.high); }

// The nonzero chunks of a range, ascending.
struct DigestWindow {
  std::vector<ChunkDigest> digests = {};
  std::uint64_t end = 0;
  // Each digest is that of the chunk's 16 block digests, which a replica has stored, instead of that of its bytes.
  Trailing<bool> of_blocks = {};
  // There are no digests, because the range differs only where it was written since DigestRequest::tracked_since.
  Trailing<bool> unchanged = {};

  bool matches(const ChunkDigest& chunk) const;
};
inline auto fields_of(DigestWindow& window) {
  return std::tie(window.digests, window.end, window.of_blocks, window.unchanged);
}

// The nonzero chunks from `offset` on, without reading the image. It stops at `end`, or after about `digests_max`.
Task<DigestWindow> stored_window(DigestIndex& index, std::uint64_t offset, std::uint64_t end, std::size_t digests_max);

struct ScannedChunks {
  std::vector<ChunkDigest> digests;
  Slice contents;
};

// Reads the chunks from `offset` to the end of `window` that are allocated, or that the window lists.
class ChunkScanner {
 public:
  // The references outlive this object. Both ends of the range are multiples of the chunk size.
  ChunkScanner(platform::Compute& compute, DiskView disk, std::uint64_t offset, const DigestWindow& window)
      : compute_(compute), disk_(std::move(disk)), window_(window), position_(offset), listed_(offset) {}

  std::uint64_t position() const { return position_; }
  bool done() const { return position_ >= window_.end; }
  // At most one batch, and possibly nothing.
  Task<ScannedChunks> next();

 private:
  Task<void> list_candidates();

  platform::Compute& compute_;
  DiskView disk_;
  const DigestWindow& window_;
  std::uint64_t position_, listed_;
  BlockSet candidates_;  // between those two offsets
};

}  // namespace dwcp::replication
