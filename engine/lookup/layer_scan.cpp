#include "engine/lookup/layer_scan.hpp"

#include <algorithm>

namespace dwcp::lookup {

Task<void> LayerScan::open() {
  const std::string partial = name_ + std::string(suffix);
  auto file = co_await storage_.open(partial, platform::OpenMode::create);
  file_.emplace(file);
  summary_.revision = hash64(as_bytes(layer_.revision));
  try {
    summary_ = co_await file_->read_summary();
  } catch (const Error& error) {
    if (error.code() != Errc::checksum_mismatch) throw;  // a new file has no header either
  }
  co_await file->resize(Bytes(summary_.end));
  segment_->number = static_cast<std::uint32_t>(summary_.position / DigestSegment::span);
}

Task<void> LayerScan::read_next(Bytes most) {
  std::uint64_t& position = summary_.position;
  if (position >= allocation_.end) allocation_ = co_await layer_.contents->allocated(0, position);
  const auto next = std::ranges::upper_bound(allocation_.ranges, position, {}, &Range::end);
  if (next == allocation_.ranges.end() || next->offset >= position + block_size) {
    const std::uint64_t hole_end = next == allocation_.ranges.end() ? allocation_.end : next->offset;
    position = std::max(position + block_size, hole_end / block_size * block_size);
    co_return;
  }
  const std::uint64_t end = std::min({size(), next->end(), position + std::min(most, Disks::read_max).value,
                                      (segment_->number + std::uint64_t{1}) * DigestSegment::span});
  const std::vector<Range> ranges(1, Range{position, (end - position + block_size - 1) / block_size * block_size});
  const Slice contents = co_await layer_.contents->read(0, ranges);
  std::function<WorkList()> hash = [segment = segment_, offset = position, contents] {
    segment->add(offset, contents.bytes());
    return WorkList{{WorkKind::hash, 0, Bytes(contents.size())}};
  };
  co_await platform_.compute().run("index", std::move(hash));
  position = ranges.front().end();
  summary_.scanned += Bytes(ranges.front().length);
}

Task<void> LayerScan::store_segment() {
  summary_.written = platform_.wall_time();
  co_await file_->append(*segment_, summary_);
  *segment_ = {static_cast<std::uint32_t>(summary_.position / DigestSegment::span)};
}

Task<Bytes> LayerScan::step(Bytes most) {
  if (!file_) co_await open();
  const Bytes before = summary_.scanned;
  while (summary_.position < size() && summary_.scanned - before < most) {
    co_await read_next(most - (summary_.scanned - before));
    if (summary_.position / DigestSegment::span != segment_->number) co_await store_segment();
  }
  co_await layer_.contents->close();
  if (summary_.position >= size()) {
    co_await store_segment();
    co_await file_->sync();
    const std::string partial = name_ + std::string(suffix);
    co_await storage_.rename(partial, name_);
    is_done_ = true;
  }
  co_return summary_.scanned - before;
}

}  // namespace dwcp::lookup
