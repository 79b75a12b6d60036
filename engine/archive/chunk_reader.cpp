#include "engine/archive/chunk_reader.hpp"

#include "engine/archive/parallel.hpp"

namespace dwcp::archive {

Task<std::vector<ChunkNumbers>> ChunkReader::allocated(std::size_t segment) {
  const std::uint64_t end = std::min((segment + 1) * segment_size, disk_.layout.size.value);
  std::vector<ChunkNumbers> batches;
  std::uint64_t chunk = segment * segment_chunks;
  for (std::uint64_t offset = segment * segment_size; offset < end; offset = page_.end) {
    if (offset < page_start_ || offset >= page_.end) {
      page_ = co_await disk_.disks->allocated(disk_.index, offset);
      page_start_ = offset;
    }
    for (const replication::Extent& extent : page_.extents) {
      for (chunk = std::max(chunk, extent.offset / chunk_size); chunk * chunk_size < std::min(extent.end(), end);
           ++chunk) {
        if (batches.empty() || batches.back().size() == batch_chunks) batches.emplace_back();
        batches.back().push_back(chunk);
      }
    }
  }
  co_return batches;
}

Task<ChunkBatch> ChunkReader::read(ChunkNumbers numbers) {
  std::vector<replication::Extent> extents;
  for (const std::uint64_t number : numbers) {
    if (extents.empty() || extents.back().end() != number * chunk_size) extents.push_back({number * chunk_size, 0});
    extents.back().length += chunk_size;
  }
  ChunkBatch batch{std::move(numbers)};
  batch.contents = co_await disk_.read(std::move(extents));
  batch.ids.resize(batch.numbers.size());
  const Work each{WorkKind::hash, 0, Bytes(chunk_size)};
  const std::function<void(std::size_t)> hash = [&](std::size_t i) {
    batch.ids[i] = chunk_id(cipher_, batch.chunk(i));
  };
  co_await compute_each(platform_, batch.ids.size(), each, hash);
  co_return batch;
}

}  // namespace dwcp::archive
