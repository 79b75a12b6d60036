#include "engine/archive/check.hpp"

#include "engine/archive/download.hpp"
#include "engine/archive/parallel.hpp"

namespace dwcp::archive {
namespace {

constexpr std::size_t segments_checked_at_once = 2;

bool is_same_blob(const BlobRef& one, const BlobRef& other) {
  return std::tie(one.id, one.pack, one.offset, one.length) ==
         std::tie(other.id, other.pack, other.offset, other.length);
}

}  // namespace

Task<void> PointChecker::check_data(const Point& point) {
  for (std::size_t disk = 0; disk < point.segments.size(); ++disk) {
    const std::vector<BlobRef>& segments = point.segments[disk];
    std::vector<BlobRef>& intact = intact_segments_[point.manifest.disks[disk].name];
    intact.resize(segments.size());
    const IndexedTask check = [&](std::size_t i) { return check_segment(segments[i], intact[i]); };
    co_await for_each_index(repository_.client.platform(), segments.size(), segments_checked_at_once, check);
  }
}

void PointChecker::skip_data_of(const Point& point) {
  for (std::size_t disk = 0; disk < point.segments.size(); ++disk)
    intact_segments_[point.manifest.disks[disk].name] = point.segments[disk];
}

Task<void> PointChecker::check_segment(BlobRef ref, BlobRef& intact) {
  if (ref.is_hole() || is_same_blob(ref, intact)) co_return;
  Segment segment = co_await repository_.read_segment(ref);
  try {
    const Segment known = co_await repository_.read_segment(intact);
    for (std::size_t chunk = 0; chunk < segment_chunks; ++chunk)
      if (is_same_blob(segment[chunk], known[chunk])) segment[chunk] = {};
  } catch (const Error& error) {
    if (error.code() != Errc::checksum_mismatch) throw;  // its point has been pruned meanwhile
  }
  const std::vector<Download> downloads = plan_downloads(segment);
  const IndexedTask fetch = [&](std::size_t i) -> Task<void> {
    co_await download_chunks(repository_, segment, downloads[i]);
    downloaded_ += Bytes(downloads[i].range.length);
  };
  co_await for_each_index(repository_.client.platform(), downloads.size(), downloads_per_segment, fetch);
  intact = ref;
}

Task<void> PointChecker::check_packs(const Point& point) {
  const IndexedTask check = [&](std::size_t i) -> Task<void> {
    const PackUse& pack = point.packs[i];
    if (pack.last != point.sequence() || intact_packs_.contains(pack.id)) co_return;
    const std::function<Task<void>()> read = [&]() -> Task<void> {
      const ByteRange last_byte{pack.size - 1, 1};
      co_await repository_.read_pack(pack.id, last_byte);
    };
    co_await repository_.client.reread(read);
    intact_packs_.insert(pack.id);
  };
  co_await for_each_index(repository_.client.platform(), point.packs.size(), small_requests_at_once, check);
}

}  // namespace dwcp::archive
