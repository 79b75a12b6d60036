#include "hypervisor/libvirt/lookups/image_layer.hpp"

#include <fcntl.h>
#include <unistd.h>

#include "hypervisor/libvirt/host/as_owner.hpp"
#include "hypervisor/libvirt/host/image_header.hpp"

namespace dwcp::libvirt {
namespace {

constexpr std::size_t version_at = 4, backing_at = 8, cluster_bits_at = 20, size_at = 24, encryption_at = 32,
                      l1_size_at = 36, l1_offset_at = 40, features_at = 72, header_length_at = 100;
constexpr std::uint32_t backing_format_extension = 0xe2792aca;
constexpr std::uint64_t harmless_features = 1 | 8;  // stale reference counts; another compression type
constexpr std::uint64_t entry_offset_mask = 0x00fffffffffffe00, compressed_flag = std::uint64_t{1} << 62, zero_flag = 1;
constexpr std::size_t table_pages_max = 4096, places_per_allocation = 4096;

}  // namespace

ImageLayer::ImageLayer(ImageName name, bool is_direct)
    : name_(std::move(name)),
      file_(open_as_owner(name_.path, O_RDONLY | (is_direct ? O_DIRECT : 0)), "opening " + name_.path.string()) {
  if (name_.format == "qcow2")
    parse_header(read_page(0).bytes);
  else if (name_.format == "raw")
    size_ = static_cast<std::uint64_t>(std::max<off_t>(::lseek(file_.get(), 0, SEEK_END), 0));
  else
    refuse("the format '" + name_.format + "'");
  if (size_ > image_size_max) refuse("a size of " + to_string(size()));
}

void ImageLayer::refuse(const std::string& feature) const {
  throw Error(Errc::storage_failed, name_.path.string() + " cannot be read directly, because it has " + feature);
}

ImageLayer::Page ImageLayer::read_page(std::uint64_t offset) const {
  Page page;
  if (::pread(file_.get(), page.bytes.data(), page.bytes.size(), static_cast<off_t>(offset)) < 0)
    replicas::throw_io_error("reading " + name_.path.string(), errno);
  return page;
}

void ImageLayer::parse_header(ByteSpan header) {
  const auto version = load_be<std::uint32_t>(&header[version_at]);
  if (!as_text(header).starts_with("QFI\xfb") || (version != 2 && version != 3)) refuse("no known qcow2 header");
  cluster_bits_ = load_be<std::uint32_t>(&header[cluster_bits_at]);
  size_ = load_be<std::uint64_t>(&header[size_at]);
  l1_size_ = load_be<std::uint32_t>(&header[l1_size_at]);
  l1_offset_ = load_be<std::uint64_t>(&header[l1_offset_at]) & entry_offset_mask;
  if (cluster_bits_ < 12 || cluster_bits_ > 21) refuse("clusters outside 4 KiB to 2 MiB");
  if (load_be<std::uint32_t>(&header[encryption_at]) != 0) refuse("encryption");
  if (version == 3 && (load_be<std::uint64_t>(&header[features_at]) & ~harmless_features) != 0)
    refuse("subclusters, an external data file or an unknown feature");
  if (load_be<std::uint64_t>(&header[backing_at]) != 0)
    parse_backing(header, version == 2 ? features_at : load_be<std::uint32_t>(&header[header_length_at]));
}

void ImageLayer::parse_backing(ByteSpan header, std::size_t extensions_at) {
  const std::filesystem::path path = name_.path.parent_path() / read_qcow2_header(header).backing;
  if (std::error_code absent; !is_regular_file(path, absent) && !is_block_file(path, absent))
    refuse("a backing image that is no file or block device here");
  for (std::size_t at = extensions_at; at + 8 <= header.size();) {
    const auto type = load_be<std::uint32_t>(&header[at]);
    const std::size_t length = load_be<std::uint32_t>(&header[at + 4]);
    if (type == 0 || length > header.size() - at - 8) break;
    if (type == backing_format_extension) backing_ = {path, std::string(as_text(header.subspan(at + 8, length)))};
    at += 8 + (length + 7) / 8 * 8;
  }
  if (!backing_) refuse("a backing image without a stated format");
}

std::uint64_t ImageLayer::table_entry(std::uint64_t table, std::uint64_t index) {
  const std::uint64_t offset = table + index * sizeof(std::uint64_t), start = offset - offset % direct_alignment;
  const std::scoped_lock lock(mutex_);
  auto page = tables_.find(start);
  if (page == tables_.end()) {
    if (tables_.size() == table_pages_max) tables_.clear();
    page = tables_.emplace(start, read_page(start).bytes).first;
  }
  return load_be<std::uint64_t>(&page->second.at(offset - start));
}

ImageLayer::Place ImageLayer::locate(std::uint64_t offset) {
  if (offset >= size_) return {Place::Kind::zero, image_size_max};
  if (cluster_bits_ == 0) return {Place::Kind::data, image_size_max, offset};
  const std::uint64_t cluster = std::uint64_t{1} << cluster_bits_, per_table = cluster / 8 * cluster;
  const std::uint64_t l1_index = offset / per_table, length = cluster - offset % cluster;
  const std::uint64_t table = l1_index < l1_size_ ? table_entry(l1_offset_, l1_index) & entry_offset_mask : 0;
  if (table == 0) return {Place::Kind::absent, per_table - offset % per_table};
  const std::uint64_t entry = table_entry(table, offset % per_table / cluster);
  if ((entry & compressed_flag) != 0) return {Place::Kind::compressed, length};
  if ((entry & zero_flag) != 0) return {Place::Kind::zero, length};
  if ((entry & entry_offset_mask) == 0) return {Place::Kind::absent, length};
  return {Place::Kind::data, length, (entry & entry_offset_mask) + offset % cluster};
}

// Raw images have holes, and a preallocated qcow2 image maps its clusters to holes. Block devices report none.
ImageLayer::Place ImageLayer::without_holes(Place place) const {
  if (place.kind != Place::Kind::data) return place;
  const auto start = static_cast<off_t>(place.offset);
  const off_t data = ::lseek(file_.get(), start, SEEK_DATA);
  if (data < 0) return errno == ENXIO ? Place{Place::Kind::zero, place.length} : place;
  if (data > start) return {Place::Kind::zero, std::min(place.length, static_cast<std::uint64_t>(data - start))};
  if (cluster_bits_ != 0) return place;  // seeking a hole may walk the whole file
  if (const off_t hole = ::lseek(file_.get(), start, SEEK_HOLE); hole > start)
    place.length = static_cast<std::uint64_t>(hole - start);
  return place;
}

lookup::Allocation ImageLayer::allocated(std::uint64_t offset) {
  lookup::Allocation allocation{{}, offset};
  for (std::size_t count = 0; count < places_per_allocation && allocation.end < size_; ++count) {
    const Place place = without_holes(locate(allocation.end));
    const lookup::Range range{allocation.end, std::min(place.length, size_ - allocation.end)};
    allocation.end = range.end();
    if (place.kind != Place::Kind::data && place.kind != Place::Kind::compressed) continue;
    if (allocation.ranges.empty() || allocation.ranges.back().end() != range.offset)
      allocation.ranges.push_back({range.offset, 0});
    allocation.ranges.back().length += range.length;
  }
  if (allocation.end >= size_) allocation.end = std::max(image_size_max, offset + 1);
  return allocation;
}

}  // namespace dwcp::libvirt
