#include "engine/lookup/layer_update.hpp"

#include <algorithm>

namespace dwcp::lookup {
namespace {

constexpr Bytes updates_of_empty_image = GiB(1);
constexpr unsigned appends_per_update = 64;  // each waits for the storage

Task<std::shared_ptr<DigestSegment>> digest_ranges(platform::Compute& compute, Disks& image,
                                                   std::vector<Range> ranges) {
  const auto segment = std::make_shared<DigestSegment>();
  segment->number = static_cast<std::uint32_t>(ranges.front().offset / DigestSegment::span);
  const Slice contents = co_await image.read(0, ranges);
  std::function<WorkList()> hash = [segment, ranges, contents] {
    ByteSpan rest = contents.bytes();
    for (const Range& range : ranges) {
      if (rest.size() < range.length) throw Error(Errc::storage_failed, "a read was cut short");
      segment->add(range.offset, rest.first(range.length));
      rest = rest.subspan(range.length);
    }
    return WorkList{{WorkKind::hash, 0, Bytes(contents.size())}};
  };
  co_await compute.run("index", std::move(hash));
  co_return segment;
}

}  // namespace

bool has_room_for_updates(const DigestSummary& summary) {
  return summary.blocks < (summary.scanned * 2 + updates_of_empty_image).value / block_size;
}

Task<LayerUpdate> update_layer(platform::Platform& platform, platform::Storage& storage, Layer layer,
                               ChangedBlocks& changed, Bytes most) {
  const std::string name = digest_file_name(layer.identity);
  auto opened = co_await storage.open(name, platform::OpenMode::write);
  const DigestFile file(std::move(opened));
  LayerUpdate update;
  update.summary = co_await file.read_summary();
  co_await layer.contents->allocated(0, 0);  // a network disk learns its size
  const std::uint64_t size = layer.contents->list().front().size.value / block_size * block_size;
  for (unsigned appends = 0; appends < appends_per_update && !changed.empty() && update.read < most; ++appends) {
    std::vector<Range> ranges = changed.take(std::min(most - update.read, Disks::read_max));
    std::erase_if(ranges, [size](const Range& range) { return range.offset >= size; });
    if (ranges.empty()) continue;
    ranges.back().length = std::min(ranges.back().length, size - ranges.back().offset);
    for (const Range& range : ranges) update.read += Bytes(range.length);
    const auto segment = co_await digest_ranges(platform.compute(), *layer.contents, std::move(ranges));
    co_await file.append(*segment, update.summary);
  }
  co_return update;
}

}  // namespace dwcp::lookup
