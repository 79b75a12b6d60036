#include "engine/replication/digest_index.hpp"

#include <algorithm>
#include "engine/base/checksum.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::replication {
namespace {

constexpr std::string_view digest_index_magic = "DWCPBDX2";
constexpr std::uint64_t digest_header_size = 4096, digest_size = 16, digest_checksum_size = 4;
constexpr std::uint64_t group_range = 16 * DigestIndex::page_range, group_blocks = group_range / block_size;
constexpr std::uint64_t group_size = group_blocks * (digest_size + digest_checksum_size);
constexpr std::uint64_t map_bits = 4, map_size = 4096, segment_pages = map_size * map_bits;
constexpr std::uint64_t segment_range = segment_pages * DigestIndex::page_range, segments_max = 4096;  // 64 TiB
constexpr std::uint64_t segment_size = map_size + segment_range / group_range * group_size;
constexpr std::byte map_unused{0xf0};
constexpr unsigned entry_reads_max = 3;

bool is_valid_map(std::byte byte) { return ((byte ^ byte << map_bits) & map_unused) == map_unused; }
bool has_map_bit(std::byte byte, std::uint64_t n) { return (byte >> n % map_bits & std::byte{1}) != std::byte{0}; }
void toggle_map_bit(std::byte& byte, std::uint64_t n) { byte ^= std::byte{0x11} << n % map_bits; }

std::uint64_t map_position(std::uint64_t segment) { return digest_header_size + segment * segment_size; }

std::uint64_t group_position(std::uint64_t offset) {
  return map_position(offset / segment_range) + map_size + offset % segment_range / group_range * group_size;
}

std::uint64_t digest_position(std::uint64_t offset) {
  return group_position(offset) + offset % group_range / block_size * digest_size;
}

std::uint64_t checksum_position(std::uint64_t offset) {
  return group_position(offset) + group_blocks * digest_size + offset % group_range / block_size * digest_checksum_size;
}

std::uint32_t digest_checksum(const std::byte* digest, std::uint64_t offset) {
  return static_cast<std::uint32_t>(hash64({digest, digest_size}, offset)) | 1;
}

// The leading blocks that share a page.
template <class Block>
std::span<Block> first_page_of(std::span<Block> blocks) {
  const std::uint64_t end = (blocks.front().offset / DigestIndex::page_range + 1) * DigestIndex::page_range;
  return {blocks.begin(), std::ranges::lower_bound(blocks, end, {}, &HashedBlock::offset)};
}

}  // namespace

// The stored form of consecutive blocks within a page.
struct DigestIndex::Entries {
  Entries(std::uint64_t from, std::uint64_t to)
      : begin(from),
        count((to - from) / block_size),
        digests(count * digest_size),
        checksums(count * digest_checksum_size) {}
  explicit Entries(std::span<const HashedBlock> blocks)
      : Entries(blocks.front().offset, blocks.back().offset + block_size) {}

  // To the end of the page.
  static Entries zeros_from(std::uint64_t offset) {
    Entries entries(offset, round_up(offset + 1, page_range));
    for (std::size_t i = 0; i < entries.count; ++i) entries.set({offset + i * block_size});
    return entries;
  }

  void set(const HashedBlock& block) {
    const std::size_t i = (block.offset - begin) / block_size;
    std::byte* digest = &digests[i * digest_size];
    store_le(digest, block.digest.low);
    store_le(digest + 8, block.digest.high);
    store_le(&checksums[i * digest_checksum_size], digest_checksum(digest, block.offset));
  }

  BlockDigest get(std::uint64_t offset) const {
    const std::size_t i = (offset - begin) / block_size;
    const std::byte* digest = &digests[i * digest_size];
    if (load_le<std::uint32_t>(&checksums[i * digest_checksum_size]) != digest_checksum(digest, offset))
      return BlockDigest::unknown();
    return {load_le<std::uint64_t>(digest), load_le<std::uint64_t>(digest + 8)};
  }

  std::uint64_t begin;
  std::size_t count;
  ByteVector digests, checksums;
};

BlockDigest digest_of(ByteSpan bytes) {
  if (bytes.front() == std::byte{0} && std::memcmp(bytes.data(), bytes.data() + 1, bytes.size() - 1) == 0) return {};
  const auto hash = security::sha256_of(bytes);
  return {load_le<std::uint64_t>(hash.data()), load_le<std::uint64_t>(hash.data() + 8)};
}

std::vector<Extent> extents_of(const HashedBlocks& blocks) {
  std::vector<Extent> extents;
  for (const HashedBlock& block : blocks) {
    if (extents.empty() || extents.back().end() != block.offset) extents.push_back({block.offset, 0});
    extents.back().length += block_size;
  }
  return extents;
}

DigestIndex::DigestIndex(platform::Compute& compute, std::shared_ptr<platform::File> file, ByteVector key)
    : compute_(compute), file_(std::move(file)), key_(std::move(key)), segments_(segments_max / map_bits, map_unused) {}

Task<std::shared_ptr<DigestIndex>> DigestIndex::open(platform::Compute& compute, std::shared_ptr<platform::File> file,
                                                     ByteVector key) {
  const auto index = std::make_shared<DigestIndex>(compute, file, std::move(key));
  const Bytes size = co_await file->size();
  index->file_size_ = size.value;
  ByteVector header(digest_index_magic.size() + sizeof(std::uint64_t) + index->segments_.size());
  co_await file->read_at(0, header);
  const ByteSpan segments = ByteSpan(header).last(index->segments_.size());
  if (!as_text(header).starts_with(digest_index_magic) || !std::ranges::all_of(segments, is_valid_map)) co_return index;
  index->generation_ = load_le<std::uint64_t>(&header[digest_index_magic.size()]);
  std::ranges::copy(segments, index->segments_.begin());
  for (std::uint64_t segment = 0; segment < segments_max; ++segment) {
    if (!has_map_bit(segments[segment / map_bits], segment)) continue;
    index->used_.resize(segment * map_size, map_unused);
    index->used_.resize((segment + 1) * map_size);
    co_await file->read_at(map_position(segment), MutableByteSpan(index->used_).last(map_size));
  }
  co_return index;
}

// Where the map is damaged, the entries decide.
bool DigestIndex::is_used(std::uint64_t page) const {
  if (page / map_bits >= used_.size()) return false;
  const std::byte byte = used_[page / map_bits];
  return is_valid_map(byte) ? has_map_bit(byte, page) : checksum_position(page * page_range) < file_size_;
}

std::uint64_t DigestIndex::next_used(std::uint64_t offset) const {
  for (std::uint64_t page = offset / page_range; page / map_bits < used_.size(); ++page) {
    if (is_used(page)) return std::max(offset, page * page_range);
    if (used_[page / map_bits] == map_unused) page |= map_bits - 1;
  }
  return none;
}

// The hashed text has a fixed length and the result is truncated, so prefixing the key is a sound MAC.
BlockDigest DigestIndex::keyed_digest(std::uint64_t offset, ByteSpan block) const {
  ByteVector padded;
  if (block.size() < block_size) {
    padded.assign(block.begin(), block.end());
    padded.resize(block_size);
    block = padded;
  }
  const BlockDigest plain = digest_of(block);
  if (key_.empty() || plain.is_zero()) return plain;
  return digest_of(FieldWriter().put_bytes(key_).put(offset).put(plain.low).put(plain.high).take());
}

Task<HashedBlocks> DigestIndex::hash(std::vector<DiskWrite> writes) {
  HashedBlocks blocks;
  std::function<WorkList()> job = [&] {
    Bytes hashed{0};
    for (const auto& [extent, data] : writes) {
      hashed += Bytes(data.size());
      for (std::uint64_t at = 0; at < extent.length; at += block_size) {
        HashedBlock& block = blocks.emplace_back(HashedBlock{extent.offset + at});
        if (data.empty()) continue;
        block.digest = keyed_digest(block.offset, data.bytes().subspan(at, std::min(block_size, extent.length - at)));
      }
    }
    return WorkList{{WorkKind::hash, 0, hashed}};
  };
  co_await compute_.run("replicate", std::move(job));
  co_return blocks;
}

Task<HashedBlocks> DigestIndex::hash(std::vector<Extent> extents, Slice contents) {
  std::vector<DiskWrite> writes;
  writes.reserve(extents.size());
  for (const Extent& extent : extents) {
    writes.push_back({extent, contents.sub(0, extent.length)});
    contents.remove_prefix(extent.length);
  }
  return hash(std::move(writes));
}

Task<HashedBlocks> DigestIndex::read(std::vector<Extent> extents) {
  HashedBlocks blocks;
  for (const Extent& extent : extents)
    for (std::uint64_t at = extent.offset / block_size * block_size; at < extent.end(); at += block_size)
      blocks.push_back({at});
  for (std::span<HashedBlock> rest(blocks); !rest.empty();) {
    const std::span<HashedBlock> page = first_page_of(rest);
    rest = rest.subspan(page.size());
    bool is_known = !is_used(page.front().offset / page_range);
    for (unsigned reads = 0; reads < entry_reads_max && !is_known; ++reads) is_known = co_await read_in_page(page);
  }
  co_return blocks;
}

Task<bool> DigestIndex::read_in_page(std::span<HashedBlock> blocks) {
  Entries entries(blocks);
  co_await read_entries(entries);
  for (HashedBlock& block : blocks) block.digest = entries.get(block.offset);
  co_return !std::ranges::contains(blocks, BlockDigest::unknown(), &HashedBlock::digest);
}

Task<void> DigestIndex::store(HashedBlocks blocks) {
  for (std::span<const HashedBlock> rest(blocks); !rest.empty();) {
    const std::span<const HashedBlock> page = first_page_of(rest);
    rest = rest.subspan(page.size());
    co_await store_in_page(page);
  }
}

Task<void> DigestIndex::store_in_page(std::span<const HashedBlock> blocks) {
  const std::uint64_t page = blocks.front().offset / page_range;
  const bool is_new = !is_used(page);
  if (is_new && std::ranges::all_of(blocks, &BlockDigest::is_zero, &HashedBlock::digest)) co_return;
  if (is_new) co_await add_segment(page / segment_pages);
  std::byte map = map_unused;
  for (std::uint64_t one = page / map_bits * map_bits; one < round_up(page + 1, map_bits); ++one)
    if (one == page || is_used(one)) toggle_map_bit(map, one);

  Entries entries = is_new ? Entries::zeros_from(page * page_range) : Entries(blocks);
  if (!is_new && entries.count > blocks.size()) co_await read_entries(entries);
  for (const HashedBlock& block : blocks) entries.set(block);
  co_await write_entries(entries);
  if (std::exchange(used_[page / map_bits], map) != map)
    co_await write(map_position(page / segment_pages) + page % segment_pages / map_bits, ByteSpan(&map, 1));
}

// The segment's map is durable before the header refers to it.
Task<void> DigestIndex::add_segment(std::uint64_t segment) {
  if (has_map_bit(segments_.at(segment / map_bits), segment)) co_return;
  used_.resize(std::max(used_.size(), (segment + 1) * map_size), map_unused);
  co_await write(map_position(segment), ByteSpan(used_).subspan(segment * map_size, map_size));
  co_await file_->sync();
  toggle_map_bit(segments_[segment / map_bits], segment);
  co_await write_header(generation_);
}

Task<void> DigestIndex::clear_from(std::uint64_t offset) {
  for (offset = next_used(offset); offset != none; offset = next_used(round_up(offset + 1, page_range))) {
    const Entries entries = Entries::zeros_from(offset);
    co_await write_entries(entries);
  }
}

Task<void> DigestIndex::read_entries(Entries& entries) {
  co_await file_->read_at(digest_position(entries.begin), entries.digests);
  co_await file_->read_at(checksum_position(entries.begin), entries.checksums);
}

Task<void> DigestIndex::write_entries(const Entries& entries) {
  co_await write(digest_position(entries.begin), entries.digests);
  co_await write(checksum_position(entries.begin), entries.checksums);
}

Task<void> DigestIndex::write(std::uint64_t position, ByteSpan bytes) {
  has_changes_ = true;
  co_await file_->write_at(position, bytes);
  file_size_ = std::max(file_size_, position + bytes.size());
}

Task<void> DigestIndex::write_header(std::uint64_t generation) {
  const ByteVector header =
      FieldWriter().put_bytes(as_bytes(digest_index_magic)).put(generation).put_bytes(segments_).take();
  co_await write(0, header);
}

Task<void> DigestIndex::commit(std::uint64_t generation) {
  co_await write_header(generation);
  co_await file_->sync();
  generation_ = generation;
  has_changes_ = false;
}

}  // namespace dwcp::replication
