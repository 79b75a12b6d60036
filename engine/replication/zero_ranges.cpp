#include "engine/replication/zero_ranges.hpp"

namespace dwcp::replication {
namespace {

void add_overlap(BlockSet& into, Extent one, Extent other) {
  const std::uint64_t from = std::max(one.offset, other.offset), to = std::min(one.end(), other.end());
  if (from < to) into.add({from, to - from});
}

}  // namespace

ZeroRanges parse_zero_ranges(ByteSpan request, const Manifest& manifest) {
  ZeroRanges zeros = deserialize<ZeroRanges>(request).value();
  const std::uint64_t size = manifest.disks[disk_index(manifest, zeros.disk)].size.value;
  std::uint64_t end = 0;
  for (const Extent& extent : zeros.extents) {
    if (zeros.extents.size() > zero_extents_max || (extent.offset | extent.length) % block_size != 0 ||
        extent.offset < end || extent.end() <= extent.offset || extent.end() > size)
      throw Error(Errc::protocol_error, "a range of zeros does not fit disk '" + zeros.disk + "'");
    end = extent.end();
  }
  return zeros;
}

Task<void> add_allocated(BlockSet& into, DiskView image, std::vector<Extent> ranges) {
  ExtentPage page;
  for (const Extent& range : ranges)
    for (std::uint64_t at = range.offset; at < std::min(range.end(), image.layout.size.value); at = page.end) {
      if (at >= page.end) page = co_await image.disks->allocated(image.index, at);
      for (auto data = std::ranges::upper_bound(page.extents, at, {}, &Extent::end);
           data != page.extents.end() && data->offset < range.end(); ++data)
        add_overlap(into, *data, range);
    }
}

void add_written(BlockSet& into, const BlockSet& written, const std::vector<Extent>& ranges) {
  for (const Extent& range : ranges)
    for (const Extent& run : written.runs(range.offset, range.length, block_size)) add_overlap(into, run, range);
}

Task<Batch> take_zero_batch(platform::Compute& compute, DiskLayout disk, BlockSet& blocks) {
  static const Slice zeros = Slice::adopt(ByteVector(batch_blocks * block_size));
  return encode_batch(compute, std::move(disk), blocks.take(batch_blocks), zeros);
}

}  // namespace dwcp::replication
