#include "hypervisor/libvirt/lookups/image_chain.hpp"

#include <algorithm>

namespace dwcp::libvirt {
namespace {

constexpr std::size_t layers_max = 64;
constexpr std::uint64_t request_max = MiB(1).value;

void add_read(std::vector<FileRead>& reads, FileRead next) {
  if (reads.empty()) return reads.push_back(next);
  FileRead& last = reads.back();
  const std::size_t joined = last.into.size() + next.into.size();
  if (last.descriptor != next.descriptor || last.offset + last.into.size() != next.offset ||
      last.into.data() + last.into.size() != next.into.data() || joined > request_max)
    return reads.push_back(next);
  last.into = {last.into.data(), joined};
}

}  // namespace

ImageChain::ImageChain(ImageName top, bool is_direct) {
  for (std::optional<ImageName> next = top; next; next = layers_.back().backing()) {
    if (layers_.size() == layers_max)
      throw Error(Errc::storage_failed, top.path.string() + " has more than " + std::to_string(layers_max) + " layers");
    layers_.emplace_back(*next, is_direct);
  }
}

std::vector<ImageChain::Unread> ImageChain::read(std::span<const lookup::Range> ranges, MutableByteSpan into) {
  using Kind = ImageLayer::Place::Kind;
  std::vector<FileRead> reads;
  std::vector<Unread> unread;
  for (const lookup::Range& range : ranges)
    for (std::uint64_t offset = range.offset; offset < range.end();) {
      std::uint64_t length = std::min(range.end() - offset, request_max);
      ImageLayer::Place place{Kind::absent, length};
      int descriptor = -1;
      for (auto layer = layers_.begin(); layer != layers_.end() && place.kind == Kind::absent; ++layer) {
        place = layer->locate(offset);
        length = std::min(length, place.length);
        descriptor = layer->descriptor();
      }
      if (place.kind == Kind::data)
        add_read(reads, {descriptor, place.offset, into.first(length)});
      else if (place.kind == Kind::compressed)
        unread.push_back({offset, into.first(length)});
      else
        std::ranges::fill(into.first(length), std::byte{0});
      into = into.subspan(length);
      offset += length;
    }
  std::ranges::sort(reads, {}, [](const FileRead& one) { return std::pair(one.descriptor, one.offset); });
  read_all(reads);
  return unread;
}

lookup::Allocation ImageChain::allocated(std::uint64_t offset) {
  lookup::Allocation merged{{}, ~std::uint64_t{0}};
  std::vector<lookup::Range> ranges;
  for (ImageLayer& layer : layers_) {
    const lookup::Allocation own = layer.allocated(offset);
    ranges.insert(ranges.end(), own.ranges.begin(), own.ranges.end());
    merged.end = std::min(merged.end, own.end);
  }
  std::ranges::sort(ranges, {}, &lookup::Range::offset);
  for (const lookup::Range& range : ranges) {
    if (range.offset >= merged.end) break;
    if (merged.ranges.empty() || merged.ranges.back().end() < range.offset) merged.ranges.push_back({range.offset, 0});
    lookup::Range& last = merged.ranges.back();
    last.length = std::max(last.length, std::min(range.end(), merged.end) - last.offset);
  }
  return merged;
}

}  // namespace dwcp::libvirt
