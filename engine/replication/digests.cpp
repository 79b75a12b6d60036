#include "engine/replication/digests.hpp"

#include <algorithm>

namespace dwcp::replication {
namespace {

constexpr std::uint64_t listing_range = GiB(4).value;
constexpr std::size_t chunk_blocks = chunk_size / block_size;

ChunkDigest chunk_of_blocks(std::uint64_t offset, std::span<const HashedBlock> blocks) {
  FieldWriter text;
  for (const HashedBlock& block : blocks) text.put(block.digest.low).put(block.digest.high);
  const BlockDigest digest = digest_of(text.take());
  return {offset, digest.low, digest.high};
}

ChunkDigest chunk_digest(std::uint64_t offset, ByteSpan chunk, bool of_blocks) {
  if (!of_blocks) {
    const BlockDigest digest = digest_of(chunk);
    return {offset, digest.low, digest.high};
  }
  std::array<HashedBlock, chunk_blocks> blocks{};
  for (std::size_t i = 0; i < chunk_blocks; ++i)
    blocks[i].digest = digest_of(chunk.subspan(i * block_size, block_size));
  return chunk_of_blocks(offset, blocks);
}

}  // namespace

bool DigestWindow::matches(const ChunkDigest& chunk) const {
  const auto found = std::ranges::lower_bound(digests, chunk.offset, {}, &ChunkDigest::offset);
  return found != digests.end() && found->offset == chunk.offset ? *found == chunk : chunk.is_zero();
}

Task<DigestWindow> stored_window(DigestIndex& index, std::uint64_t offset, std::uint64_t end, std::size_t digests_max) {
  DigestWindow window{{}, offset, true};
  for (std::size_t pages = 0; window.end < end && pages * (DigestIndex::page_range / chunk_size) < digests_max;
       ++pages) {
    const std::uint64_t begin = std::min(end, index.next_used(window.end));
    window.end = std::min(end, round_up(begin + 1, DigestIndex::page_range));
    const std::vector<Extent> page(1, {begin, window.end - begin});
    const HashedBlocks blocks = co_await index.read(page);
    for (std::size_t i = 0; i < blocks.size(); i += chunk_blocks) {
      const ChunkDigest chunk = chunk_of_blocks(blocks[i].offset, std::span(blocks).subspan(i, chunk_blocks));
      if (!chunk.is_zero()) window.digests.push_back(chunk);
    }
  }
  co_return window;
}

Task<void> ChunkScanner::list_candidates() {
  ExtentPage page{{}, window_.end};
  if (position_ < disk_.layout.size.value) page = co_await disk_.disks->allocated(disk_.index, position_);
  listed_ = std::min({round_up(page.end, chunk_size), window_.end, position_ + listing_range});
  if (page.end < listed_) page.extents.push_back({page.end, 1});  // the rest of that chunk is unknown
  for (const ChunkDigest& digest : window_.digests) page.extents.push_back({digest.offset, chunk_size});
  for (const Extent& extent : page.extents) {
    const std::uint64_t from = std::max(position_, extent.offset / chunk_size * chunk_size);
    const std::uint64_t to = std::min(listed_, round_up(extent.end(), chunk_size));
    if (from < to) candidates_.add({from, to - from});
  }
}

Task<ScannedChunks> ChunkScanner::next() {
  if (candidates_.empty()) co_await list_candidates();
  const std::vector<Extent> extents = candidates_.take(batch_blocks);
  position_ = candidates_.empty() ? listed_ : extents.back().end();
  ScannedChunks chunks;
  if (extents.empty()) co_return chunks;
  chunks.contents = co_await disk_.read(extents);
  std::function<WorkList()> job = [&] {
    for (const Extent& extent : extents)
      for (std::uint64_t at = extent.offset; at < extent.end(); at += chunk_size)
        chunks.digests.push_back(
            chunk_digest(at, chunks.contents.bytes().subspan(chunks.digests.size() * chunk_size, chunk_size),
                         window_.of_blocks.value_or(false)));
    return WorkList{{WorkKind::hash, 0, Bytes(chunks.contents.size())}};
  };
  co_await compute_.run("replicate", std::move(job));
  co_return chunks;
}

}  // namespace dwcp::replication
