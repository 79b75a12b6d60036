// The objects of an archive, as docs/archive-format.md describes them. Pure.
#pragma once

#include "engine/archive/cipher.hpp"
#include "engine/replication/messages.hpp"

namespace dwcp::archive {

using platform::WallTime;
using replication::Manifest;
using replication::serialize;
using Sequence = std::uint32_t;  // of a point, from 1

constexpr unsigned format_version = 2;
constexpr std::uint64_t chunk_size = KiB(64).value, segment_chunks = 1024, segment_size = chunk_size * segment_chunks;
constexpr std::size_t blob_size_max = 2 * chunk_size, object_size_max = MiB(128).value;
constexpr Bytes disks_size_max = GiB(16384);  // of one guest; its points then stay well below object_size_max

constexpr std::size_t segment_count(Bytes disk) { return (disk.value + segment_size - 1) / segment_size; }

struct PackId {
  Sequence first = 0;  // the point that it was written for
  std::uint64_t random = 0;
  friend auto operator<=>(const PackId&, const PackId&) = default;
};

// Where a chunk or a segment's index is stored.
struct BlobRef {
  BlobId id = {};
  PackId pack = {};
  std::uint32_t offset = 0, length = 0;
  bool is_hole() const { return length == 0; }
};
// The index of 64 MiB of a disk, with `segment_chunks` entries.
using Segment = std::vector<BlobRef>;

struct PackUse {
  PackId id = {};
  Sequence last = 0;  // the points from `id.first` to this one refer to it
  std::uint32_t size = 0;
  std::uint64_t referenced = 0;  // bytes, by the point `last`; a blob counts once per reference
};

struct PointEntry {
  Sequence sequence = 0;
  WallTime time{};  // only a label
  bool quiesced = false;
  // How long the archive's writers had run, by their monotonic clocks. Retention measures age with it.
  Duration clock{0};
};

struct WriterId {
  std::string cluster = {};  // random
  NodeId host = {};
  Epoch guest_epoch{0};  // under which the cluster's registry gave the guest to the host
  friend bool operator==(const WriterId&, const WriterId&) = default;
};

// The right to write an archive. The claim with the highest epoch holds it.
struct WriterClaim {
  Sequence epoch = 0;  // 0: none, as in the points of dwcp 0.3.0
  WriterId writer = {};
  friend bool operator==(const WriterClaim&, const WriterClaim&) = default;
};

// The newest point's `catalog` and `packs` define what the archive holds.
struct Point {
  Manifest manifest;
  replication::Mark mark = 0;
  std::vector<std::vector<BlobRef>> segments;  // by disk
  std::vector<PointEntry> catalog;             // ascending; the last is this point
  std::vector<PackUse> packs;                  // of all points in the catalog
  WriterClaim claim = {};
  std::vector<Sequence> unread = {};  // ascending: stored points that could not be read, and must not be pruned

  bool lists(Sequence number) const { return std::ranges::binary_search(catalog, number, {}, &PointEntry::sequence); }
  Sequence sequence() const { return catalog.empty() ? 0 : catalog.back().sequence; }
  Bytes stored_size() const;
};

// The guest's host writes this while the guest runs.
struct Heartbeat {
  VmId vm;
  NodeId host;
  WallTime time{};
  Duration interval{0};
};

inline auto fields_of(BlobId& id) { return std::tie(id.low, id.high); }
inline auto fields_of(PackId& id) { return std::tie(id.first, id.random); }
inline auto fields_of(BlobRef& ref) { return std::tie(ref.id, ref.pack, ref.offset, ref.length); }
inline auto fields_of(PackUse& pack) { return std::tie(pack.id, pack.last, pack.size, pack.referenced); }
inline auto fields_of(PointEntry& entry) { return std::tie(entry.sequence, entry.time, entry.quiesced); }
inline auto fields_of(Heartbeat& beat) { return std::tie(beat.vm, beat.host, beat.time, beat.interval); }
inline auto fields_of(WriterId& id) { return std::tie(id.cluster, id.host, id.guest_epoch); }
inline auto fields_of(WriterClaim& claim) { return std::tie(claim.epoch, claim.writer); }
inline auto fields_of(Point& point) {
  return std::tie(point.manifest, point.mark, point.segments, point.catalog, point.packs);
}

// None if the bytes are invalid.
std::optional<Point> parse_point(ByteSpan plain, ByteSpan extension = {});
std::optional<Segment> parse_segment(ByteSpan plain);
// The fields of a point that dwcp 0.3.0 does not know.
ByteVector extension_of(const Point& point);

// A point's object. It starts with the wrapped data key, if there is one, so that losing the key objects loses no data.
ByteVector seal_point(const Cipher& cipher, const std::string& name, const Point& point, ByteSpan wrapped_key,
                      const Salt& salt);
std::optional<Point> open_point(const Cipher& cipher, const std::string& name, ByteSpan object);
ByteSpan wrapped_key_in(ByteSpan point_object);

ByteVector wrap_key(const Key& wrapping, const Key& data_key, const Salt& salt);
std::optional<Key> unwrap_key(const Key& wrapping, ByteSpan wrapped);

// The object that marks a bucket's prefix.
struct FormatHeader {
  unsigned version = 0;
  std::string key = {};  // the data key's fingerprint
};
std::string to_text(const FormatHeader& header);
// Of an unknown version, it reads only the number.
std::optional<FormatHeader> parse_header(std::string_view text);

// The names of points, packs, pins, claims and heartbeats start with a sequence number.
std::string name_of(Sequence sequence);
std::string name_of(PackId pack);
// 0 for a name that dwcp has not written.
Sequence sequence_in(std::string_view name);

// Saturates above disks_size_max.
Bytes disks_size(const Manifest& manifest);
// The default ID for a chunk of zeros.
BlobId chunk_id(const Cipher& cipher, ByteSpan chunk);

}  // namespace dwcp::archive
