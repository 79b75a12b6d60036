// The digests of one image layer, in disk order, in a file (docs/disk-lookup-format.md).
#pragma once

#include "engine/lookup/block_table.hpp"

namespace dwcp::lookup {

inline const std::string digest_directory = "lookup-layers";
std::string digest_file_name(const std::string& layer_identity);

// The nonuniform blocks among 65,536 consecutive ones.
struct DigestSegment {
  static constexpr unsigned block_bits = 16;
  static constexpr std::uint64_t blocks_max = std::uint64_t{1} << block_bits, span = blocks_max * block_size;

  std::uint32_t number = 0;
  std::vector<std::uint64_t> keys = {};   // the key, and the block's number in the segment
  std::vector<std::uint64_t> edges = {};  // head and tail

  // Whole blocks of this segment, at `offset` of the disk.
  void add(std::uint64_t offset, ByteSpan blocks);
  Key key(std::size_t index) const { return keys[index] >> block_bits; }
  std::uint64_t block(std::size_t index) const { return number * blocks_max + keys[index] % blocks_max; }
  Edges edges_at(std::size_t index) const {
    return {edges[index] >> 32 << edge_bits_dropped, (edges[index] & 0xffffffff) << edge_bits_dropped};
  }
};

struct DigestSummary {
  static constexpr std::uint64_t header_size = 64;

  std::uint64_t revision = 0;  // a hash of Layer::revision when the scan began
  platform::WallTime written{};
  std::uint64_t position = 0;  // on the disk, where the scan continues
  Bytes scanned{0};
  std::uint64_t blocks = 0;
  std::uint64_t end = header_size;  // of the file's segments

  bool operator==(const DigestSummary&) const = default;
  // Whether this is the file of `earlier`, with nothing but updates appended.
  bool extends(DigestSummary earlier) const {
    earlier.blocks = std::max(earlier.blocks, blocks);
    earlier.end = std::max(earlier.end, end);
    return *this == earlier;
  }
};

// Damage is thrown as Error(checksum_mismatch). The arguments of a call outlive it.
class DigestFile {
 public:
  explicit DigestFile(std::shared_ptr<platform::File> file) : file_(std::move(file)) {}

  Task<DigestSummary> read_summary() const;
  // Reads the segment at `offset` of the file, and returns the offset of the next one.
  Task<std::uint64_t> read(std::uint64_t offset, bool with_edges, DigestSegment& into) const;
  // Counts the segment in `summary`, and writes both.
  Task<void> append(const DigestSegment& segment, DigestSummary& summary) const;
  Task<void> sync() const { return file_->sync(); }

 private:
  Task<void> read_column(std::uint64_t offset, std::uint64_t seed, std::uint64_t hash,
                         std::vector<std::uint64_t>& into) const;

  std::shared_ptr<platform::File> file_;
};

}  // namespace dwcp::lookup
