#include "engine/replication/digests.hpp"

#include <algorithm>
#include "engine/security/digest.hpp"

namespace dwcp::replication {
namespace {

constexpr std::uint64_t listing_range = GiB(4).value;

ChunkDigest digest_of(std::uint64_t offset, ByteSpan chunk) {
  if (chunk.front() == std::byte{0} && std::memcmp(chunk.data(), chunk.data() + 1, chunk.size() - 1) == 0)
    return {offset};
  const auto hash = security::sha256_of(chunk);
  return {offset, load_le<std::uint64_t>(hash.data()), load_le<std::uint64_t>(hash.data() + 8)};
}

}  // namespace

bool DigestWindow::matches(const ChunkDigest& chunk) const {
  const auto found = std::ranges::lower_bound(digests, chunk.offset, {}, &ChunkDigest::offset);
  return found != digests.end() && found->offset == chunk.offset ? *found == chunk : chunk.is_zero();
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
            digest_of(at, chunks.contents.bytes().subspan(chunks.digests.size() * chunk_size, chunk_size)));
    return WorkList{{WorkKind::hash, 0, Bytes(chunks.contents.size())}};
  };
  co_await compute_.run("replicate", std::move(job));
  co_return chunks;
}

}  // namespace dwcp::replication
