#include "engine/replication/digest_index.hpp"

#include <algorithm>
#include "engine/security/digest.hpp"

namespace dwcp::replication {
namespace {

constexpr std::string_view digest_index_magic = "DWCPBDX1";
constexpr std::uint64_t index_page_size = 4096, entry_size = 16, segment_pages = index_page_size * 8;
constexpr std::uint64_t segment_size = (1 + segment_pages) * index_page_size, segments_max = 2048;  // 64 TiB
static_assert(index_page_size / entry_size * block_size == DigestIndex::page_range);

std::uint64_t bitmap_position(std::uint64_t segment) { return index_page_size + segment * segment_size; }

std::uint64_t entry_position(std::uint64_t offset) {
  const std::uint64_t page = offset / DigestIndex::page_range;
  return bitmap_position(page / segment_pages) + (1 + page % segment_pages) * index_page_size +
         offset % DigestIndex::page_range / block_size * entry_size;
}

// The leading blocks that share a page.
template <class Block>
std::span<Block> first_page_of(std::span<Block> blocks) {
  const std::uint64_t end = (blocks.front().offset / DigestIndex::page_range + 1) * DigestIndex::page_range;
  return {blocks.begin(), std::ranges::lower_bound(blocks, end, {}, &HashedBlock::offset)};
}

}  // namespace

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

Task<std::shared_ptr<DigestIndex>> DigestIndex::open(platform::Compute& compute, std::shared_ptr<platform::File> file,
                                                     ByteVector key) {
  const auto index = std::make_shared<DigestIndex>(compute, file, std::move(key));
  const Bytes size = co_await file->size();
  index->file_size_ = size.value;
  ByteVector header(digest_index_magic.size() + sizeof(std::uint64_t));
  co_await file->read_at(0, header);
  if (as_text(header).starts_with(digest_index_magic))
    index->generation_ = load_le<std::uint64_t>(&header[digest_index_magic.size()]);
  for (std::uint64_t segment = 0; segment < segments_max && bitmap_position(segment) < size.value; ++segment) {
    index->used_.resize((segment + 1) * index_page_size);
    co_await file->read_at(bitmap_position(segment), MutableByteSpan(index->used_).last(index_page_size));
  }
  co_return index;
}

bool DigestIndex::is_used(std::uint64_t page) const {
  return page / 8 < used_.size() && (used_[page / 8] >> (page % 8) & std::byte{1}) != std::byte{0};
}

std::uint64_t DigestIndex::next_used(std::uint64_t offset) const {
  for (std::uint64_t page = offset / page_range; page / 8 < used_.size(); ++page) {
    if (is_used(page)) return std::max(offset, page * page_range);
    if (used_[page / 8] == std::byte{0}) page |= 7;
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
    if (!is_used(page.front().offset / page_range)) continue;
    const std::uint64_t first = entry_position(page.front().offset);
    ByteVector entries(entry_position(page.back().offset) + entry_size - first);
    co_await file_->read_at(first, entries);
    for (HashedBlock& block : page) {
      const std::byte* entry = &entries[entry_position(block.offset) - first];
      block.digest = {load_le<std::uint64_t>(entry), load_le<std::uint64_t>(entry + 8)};
    }
  }
  co_return blocks;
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
  const std::uint64_t first = entry_position(is_new ? page * page_range : blocks.front().offset);
  ByteVector entries(is_new ? index_page_size : entry_position(blocks.back().offset) + entry_size - first);
  if (!is_new && entries.size() > blocks.size() * entry_size) co_await file_->read_at(first, entries);
  for (const HashedBlock& block : blocks) {
    std::byte* entry = &entries[entry_position(block.offset) - first];
    store_le(entry, block.digest.low);
    store_le(entry + 8, block.digest.high);
  }
  co_await write(first, entries);
  if (!is_new) co_return;
  used_.resize(std::max(used_.size(), round_up(page / 8 + 1, index_page_size)));
  used_[page / 8] |= std::byte{1} << (page % 8);
  co_await write(bitmap_position(page / segment_pages) + page % segment_pages / 8,
                 ByteSpan(used_).subspan(page / 8, 1));
}

Task<void> DigestIndex::clear_from(std::uint64_t offset) {
  for (offset = next_used(offset); offset != none; offset = next_used(offset)) {
    const std::uint64_t end = round_up(offset + 1, page_range);
    const ByteVector zeros((end - offset) / block_size * entry_size);
    co_await write(entry_position(std::exchange(offset, end)), zeros);
  }
}

Task<void> DigestIndex::write(std::uint64_t position, ByteSpan bytes) {
  has_changes_ = true;
  co_await file_->write_at(position, bytes);
  file_size_ = std::max(file_size_, position + bytes.size());
}

Task<void> DigestIndex::commit(std::uint64_t generation) {
  const ByteVector header = FieldWriter().put_bytes(as_bytes(digest_index_magic)).put(generation).take();
  co_await write(0, header);
  co_await file_->sync();
  generation_ = generation;
  has_changes_ = false;
}

}  // namespace dwcp::replication
