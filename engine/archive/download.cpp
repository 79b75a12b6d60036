#include "engine/archive/download.hpp"

#include "engine/archive/chunk_reader.hpp"
#include "engine/archive/parallel.hpp"

namespace dwcp::archive {
namespace {

constexpr std::uint64_t gap_max = KiB(128).value;  // obsolete bytes that are downloaded to save a request

}  // namespace

std::vector<Download> plan_downloads(const Segment& segment) {
  std::vector<std::size_t> order;
  for (std::size_t chunk = 0; chunk < segment.size(); ++chunk)
    if (!segment[chunk].is_hole()) order.push_back(chunk);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return std::pair(segment[i].pack, segment[i].offset); });
  std::vector<Download> downloads;
  for (const std::size_t chunk : order) {
    const BlobRef& ref = segment[chunk];
    if (downloads.empty() || downloads.back().pack != ref.pack || downloads.back().chunks.size() == batch_chunks ||
        ref.offset > downloads.back().range.offset + downloads.back().range.length + gap_max)
      downloads.push_back({ref.pack, {ref.offset, 0}});
    ByteRange& range = downloads.back().range;
    range.length = std::max(range.length, ref.offset - range.offset + ref.length);
    downloads.back().chunks.push_back(chunk);
  }
  return downloads;
}

Task<std::vector<ByteVector>> download_chunks(const Repository& repository, const Segment& segment,
                                              const Download& part) {
  std::vector<ByteVector> chunks(part.chunks.size());
  const std::function<Task<void>()> read = [&]() -> Task<void> {
    const Slice sealed = co_await repository.read_pack(part.pack, part.range);
    const std::function<void(std::size_t)> open = [&](std::size_t i) {
      const BlobRef& ref = segment[part.chunks[i]];
      chunks[i] = repository.open_blob(ref, sealed.bytes().subspan(ref.offset - part.range.offset, ref.length));
    };
    const Work each{WorkKind::zstd_decode, 0, Bytes(chunk_size)};
    co_await compute_each(repository.client.platform(), chunks.size(), each, open);
  };
  co_await repository.client.reread(read);
  co_return chunks;
}

}  // namespace dwcp::archive
