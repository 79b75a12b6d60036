// The digest of each 4 KiB block of one replica image, in a sparse file.
//
//   header   4 KiB: "DWCPBDX2", generation u64, and a map of the segments in use
//   segment  for each 16 GiB of the disk: a 4 KiB map of the pages in use, then 1,024 groups
//   group    16 pages, then an odd checksum u32 for each of their digests with its block's offset
//   page     the 256 digests of 1 MiB of the disk
//   map      four bits in each byte, and their complement above them
//
// Each digest and each byte of a map is checked by itself, so zeros are never valid, and replaying a point's log
// repairs whatever a crash has torn. A checksum is in another sector than its digest, which reveals a lost write too.
// Only the maps are held in memory: 256 KiB per TiB.
#pragma once

#include "engine/replication/batch.hpp"

namespace dwcp::replication {

// The first half of SHA-256, because a guest chooses the contents. Both words are 0 for a block of zeros.
struct BlockDigest {
  std::uint64_t low = 0, high = 0;
  bool is_zero() const { return low == 0 && high == 0; }
  // Stands for a damaged entry, and matches no contents.
  static constexpr BlockDigest unknown() { return {1, 0}; }
  friend bool operator==(const BlockDigest&, const BlockDigest&) = default;
};
BlockDigest digest_of(ByteSpan bytes);

struct HashedBlock {
  std::uint64_t offset = 0;
  BlockDigest digest = {};
  friend bool operator==(const HashedBlock&, const HashedBlock&) = default;
};
using HashedBlocks = std::vector<HashedBlock>;  // ascending
std::vector<Extent> extents_of(const HashedBlocks& blocks);

// Calls do not overlap. After a failure, open the file again.
class DigestIndex {
 public:
  static constexpr std::uint64_t page_range = MiB(1).value, none = ~std::uint64_t{0};

  // With a `key`, digests are keyed and depend on the position, so they reveal nothing about an encrypted disk.
  static Task<std::shared_ptr<DigestIndex>> open(platform::Compute& compute, std::shared_ptr<platform::File> file,
                                                 ByteVector key);
  DigestIndex(platform::Compute& compute, std::shared_ptr<platform::File> file, ByteVector key);

  std::uint64_t generation() const { return generation_; }  // 0: the file is new, or has no valid header
  std::uint64_t file_size() const { return file_size_; }
  bool has_changes() const { return has_changes_; }
  // The first offset from this one on at which a block may be nonzero, or `none`.
  std::uint64_t next_used(std::uint64_t offset) const;

  // A write that ends within a block is padded with zeros.
  Task<HashedBlocks> hash(std::vector<DiskWrite> writes);
  // `contents` holds `extents`, which are whole blocks.
  Task<HashedBlocks> hash(std::vector<Extent> extents, Slice contents);
  // The stored digests of every block that the ascending extents touch. Some may be BlockDigest::unknown().
  Task<HashedBlocks> read(std::vector<Extent> extents);
  Task<void> store(HashedBlocks blocks);
  // For a disk that has shrunk. `offset` is a multiple of the block size.
  Task<void> clear_from(std::uint64_t offset);
  // Makes the changes durable.
  Task<void> commit(std::uint64_t generation);

 private:
  bool is_used(std::uint64_t page) const;
  BlockDigest keyed_digest(std::uint64_t offset, ByteSpan block) const;
  struct Entries;
  Task<void> read_entries(Entries& entries);
  Task<void> write_entries(const Entries& entries);
  Task<bool> read_in_page(std::span<HashedBlock> blocks);  // whether all are known
  Task<void> add_segment(std::uint64_t segment);
  Task<void> write_header(std::uint64_t generation);
  Task<void> store_in_page(std::span<const HashedBlock> blocks);
  Task<void> write(std::uint64_t position, ByteSpan bytes);

  platform::Compute& compute_;
  std::shared_ptr<platform::File> file_;
  ByteVector key_;
  ByteVector segments_, used_;  // the maps as they are stored: the header's, and those of all segments
  std::uint64_t generation_ = 0, file_size_ = 0;
  bool has_changes_ = false;
};

}  // namespace dwcp::replication
