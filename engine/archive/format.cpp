#include "engine/archive/format.hpp"

#include <charconv>

#include "engine/base/percent.hpp"

namespace dwcp::archive {
namespace {

constexpr std::size_t sequence_digits = 10;

bool are_valid(const std::vector<BlobRef>& refs, std::size_t count) {
  return refs.size() == count &&
         std::ranges::all_of(refs, [](const BlobRef& ref) { return ref.length <= blob_size_max; });
}

}  // namespace

Bytes Point::stored_size() const {
  Bytes total{0};
  for (const PackUse& pack : packs) total += Bytes(pack.size);
  return total;
}

Bytes disks_size(const Manifest& manifest) {
  Bytes total{0};
  for (const replication::DiskLayout& disk : manifest.disks) total += std::min(disk.size, disks_size_max + Bytes(1));
  return total;
}

std::optional<Point> parse_point(ByteSpan plain) {
  auto point = replication::deserialize<Point>(plain);
  if (!point || point->sequence() == 0 || !std::ranges::is_sorted(point->catalog, {}, &PointEntry::sequence)) return {};
  const auto& disks = point->manifest.disks;
  if (disks.size() > Manifest::disks_max || disks.size() != point->segments.size() ||
      disks_size(point->manifest) > disks_size_max)
    return {};
  for (std::size_t disk = 0; disk < disks.size(); ++disk)
    if (!are_valid(point->segments[disk], segment_count(disks[disk].size))) return {};
  return std::move(*point);
}

std::optional<Segment> parse_segment(ByteSpan plain) {
  auto segment = replication::deserialize<Segment>(plain);
  if (!segment || !are_valid(*segment, segment_chunks)) return {};
  return std::move(*segment);
}

std::string name_of(Sequence sequence) {
  const std::string digits = std::to_string(sequence);
  return std::string(sequence_digits - digits.size(), '0') + digits;
}

std::string name_of(PackId pack) { return name_of(pack.first) + "-" + replication::hex_id(pack.random); }

Sequence sequence_in(std::string_view name) {
  const std::string_view digits = name.substr(0, name.find('-'));
  Sequence sequence = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), sequence);
  return digits == name_of(sequence) && std::ranges::all_of(name, is_unreserved) ? sequence : 0;
}

BlobId chunk_id(const Cipher& cipher, ByteSpan chunk) {
  static const ByteVector zeros(chunk_size);
  return std::memcmp(chunk.data(), zeros.data(), chunk_size) == 0 ? BlobId() : cipher.id_of(chunk);
}

}  // namespace dwcp::archive
