#include "engine/archive/format.hpp"

#include <charconv>

#include "engine/base/percent.hpp"

namespace dwcp::archive {
namespace {

constexpr std::size_t sequence_digits = 10, fingerprint_digits = 16;
constexpr std::string_view wrapped_key_magic = "dwcpkey2";
constexpr std::size_t wrapped_key_offset = wrapped_key_magic.size() + sizeof(std::uint32_t);
constexpr Duration clock_max = std::chrono::years(100);  // keeps differences of clocks from overflowing

struct PointExtension {
  WriterClaim claim;
  std::vector<Duration> clocks;  // of the catalog's entries
  std::vector<Sequence> unread;
};
auto fields_of(PointExtension& extension) { return std::tie(extension.claim, extension.clocks, extension.unread); }

bool read_extension(Point& point, ByteSpan bytes) {
  auto extension = replication::deserialize<PointExtension>(bytes);
  if (!extension || extension->clocks.size() != point.catalog.size() || !std::ranges::is_sorted(extension->clocks) ||
      extension->clocks.front() < Duration(0) || extension->clocks.back() > clock_max ||
      !std::ranges::is_sorted(extension->unread))
    return false;
  point.claim = std::move(extension->claim);
  point.unread = std::move(extension->unread);
  for (std::size_t i = 0; i < point.catalog.size(); ++i) point.catalog[i].clock = extension->clocks[i];
  return true;
}

// A point of dwcp 0.3.0 has only wall times. Where they disagree with the order, the younger age counts.
void estimate_clocks(std::vector<PointEntry>& catalog) {
  const auto seconds = [](const PointEntry& entry) {
    return static_cast<double>(entry.time.time_since_epoch().count());
  };
  const auto age_of = [&](const PointEntry& entry) {
    return from_seconds(std::clamp(seconds(catalog.back()) - seconds(entry), 0.0, to_seconds(clock_max / 2)));
  };
  const Duration oldest = age_of(catalog.front());
  Duration clock{0};
  for (PointEntry& entry : catalog) entry.clock = clock = std::max(clock, oldest - age_of(entry));
}

// The wrapped key is authenticated with the name.
std::string associated_data(const std::string& name, ByteSpan wrapped_key) {
  return name + std::string(as_text(wrapped_key));
}

Cipher wrapping_cipher(const Key& key) { return {key, "keys"}; }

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

std::optional<Point> parse_point(ByteSpan plain, ByteSpan extension) {
  auto point = replication::deserialize<Point>(plain);
  if (!point || point->sequence() == 0 || !std::ranges::is_sorted(point->catalog, {}, &PointEntry::sequence)) return {};
  const auto& disks = point->manifest.disks;
  if (disks.size() > Manifest::disks_max || disks.size() != point->segments.size() ||
      disks_size(point->manifest) > disks_size_max)
    return {};
  for (std::size_t disk = 0; disk < disks.size(); ++disk)
    if (!are_valid(point->segments[disk], segment_count(disks[disk].size))) return {};
  if (extension.empty())
    estimate_clocks(point->catalog);
  else if (!read_extension(*point, extension))
    return {};
  return std::move(*point);
}

ByteVector extension_of(const Point& point) {
  PointExtension extension{point.claim, {}, point.unread};
  for (const PointEntry& entry : point.catalog) extension.clocks.push_back(entry.clock);
  return serialize(extension);
}

ByteVector seal_point(const Cipher& cipher, const std::string& name, const Point& point, ByteSpan wrapped_key,
                      const Salt& salt) {
  const ByteVector plain = serialize(point);
  if (plain.size() > object_size_max)
    throw Error(Errc::out_of_budget,
                "the archive holds too much data: " + to_string(point.stored_size()) + "; lower --keep");
  FieldWriter object;
  if (!wrapped_key.empty())
    object.put_bytes(as_bytes(wrapped_key_magic))
        .put(static_cast<std::uint32_t>(wrapped_key.size()))
        .put_bytes(wrapped_key);
  object.put_bytes(cipher.seal(plain, as_bytes(associated_data(name, wrapped_key)), salt, extension_of(point)));
  return object.take();
}

ByteSpan wrapped_key_in(ByteSpan point_object) {
  if (!as_text(point_object).starts_with(wrapped_key_magic)) return {};
  FieldReader in(point_object.subspan(wrapped_key_magic.size()));
  return in.get_bytes(in.get<std::uint32_t>());
}

std::optional<Point> open_point(const Cipher& cipher, const std::string& name, ByteSpan object) {
  const ByteSpan wrapped = wrapped_key_in(object);
  if (!wrapped.empty()) object = object.subspan(wrapped_key_offset + wrapped.size());
  ByteVector extension;
  const auto plain = cipher.open(object, as_bytes(associated_data(name, wrapped)), object_size_max, &extension);
  return plain ? parse_point(*plain, extension) : std::nullopt;
}

ByteVector wrap_key(const Key& wrapping, const Key& data_key, const Salt& salt) {
  return wrapping_cipher(wrapping).seal(data_key, as_bytes("data key"), salt);
}

std::optional<Key> unwrap_key(const Key& wrapping, ByteSpan wrapped) {
  Key key{};
  const auto plain = wrapping_cipher(wrapping).open(wrapped, as_bytes("data key"), key.size());
  if (!plain || plain->size() != key.size()) return {};
  std::ranges::copy(*plain, key.begin());
  return key;
}

std::string to_text(const FormatHeader& header) {
  return "version " + std::to_string(header.version) + "\nkey " + header.key + "\n";
}

std::optional<FormatHeader> parse_header(std::string_view text) {
  constexpr std::string_view heading = "version ";
  FormatHeader header;
  if (!text.starts_with(heading)) return {};
  std::from_chars(text.data() + heading.size(), text.data() + text.size(), header.version);
  if (header.version > format_version) return header;
  if (header.version == 0 || text.size() <= fingerprint_digits) return {};
  header.key = text.substr(text.size() - 1 - fingerprint_digits, fingerprint_digits);
  if (text != to_text(header) || header.key.find_first_not_of("0123456789abcdef") != std::string::npos) return {};
  return header;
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
