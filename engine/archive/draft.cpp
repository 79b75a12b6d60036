#include "engine/archive/draft.hpp"

namespace dwcp::archive {

void BlobIndex::add(const BlobRef& ref) {
  constexpr std::size_t generation_size = std::size_t{1} << 19;  // 32 GiB of chunks
  if (ref.is_hole()) return;
  if (recent_.size() >= generation_size) older_ = std::exchange(recent_, {});
  recent_[ref.id.low] = ref;
}

const BlobRef* BlobIndex::find(BlobId id) const {
  for (const auto* generation : {&recent_, &older_})
    if (const auto found = generation->find(id.low); found != generation->end() && found->second.id == id)
      return &found->second;
  return nullptr;
}

void ChunkSet::add(std::uint64_t first, std::uint64_t end) {
  if (first < end) blocks_.add({first * replication::block_size, (end - first) * replication::block_size});
}

ChunkNumbers ChunkSet::take_batch() {
  ChunkNumbers numbers;
  for (const replication::Extent& extent : blocks_.take(batch_chunks))
    for (std::uint64_t at = extent.offset; at < extent.end(); at += replication::block_size)
      numbers.push_back(at / replication::block_size);
  return numbers;
}

Draft::Draft(const Point& base, Sequence next) : entry{next}, manifest(base.manifest), mark(base.mark) {
  for (const std::vector<BlobRef>& segments : base.segments)
    disks.push_back({.segments = segments, .scanned = segments.size()});
  std::uint64_t stored = 0, live = 0;
  for (const PackUse& pack : base.packs) {
    if (pack.last != base.sequence()) continue;
    packs[pack.id] = pack;
    stored += pack.size;
    live += std::min<std::uint64_t>(pack.referenced, pack.size);
    if (2 * pack.referenced < pack.size) sparse.insert(pack.id);
  }
  if (stored <= 2 * live) sparse.clear();  // compaction is not worth its uploads yet
}

void Draft::begin_scan(const Manifest& current) {
  const std::vector<DiskDraft> before = std::exchange(disks, {});
  for (const replication::DiskLayout& layout : current.disks) {
    DiskDraft disk{std::vector<BlobRef>(segment_count(layout.size))};
    if (const auto same = replication::find_same_disk(manifest.disks, layout)) {
      const DiskDraft& old = before[*same];
      disk.previous = old.segments;
      for (std::size_t i = old.scanned; i < old.segments.size(); ++i) disk.previous[i] = old.previous[i];
    }
    disk.previous.resize(disk.segments.size());
    disks.push_back(std::move(disk));
  }
  for (auto& [id, pack] : packs) pack.referenced = 0;
}

Bytes Draft::backlog() const {
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < disks.size(); ++i) {
    const std::uint64_t size = manifest.disks[i].size.value;
    total += disks[i].dirty.size() * chunk_size + size - std::min(size, disks[i].scanned * segment_size);
  }
  return Bytes(total);
}

void Draft::assign(BlobRef& slot, const BlobRef& ref) {
  if (!slot.is_hole()) {
    const auto old = packs.find(slot.pack);
    if (old == packs.end() || old->second.referenced < slot.length)
      throw Error(Errc::checksum_mismatch, "the newest recovery point does not account for pack " + name_of(slot.pack));
    old->second.referenced -= slot.length;
  }
  if (!ref.is_hole()) packs.at(ref.pack).referenced += ref.length;
  slot = ref;
}

Point Draft::to_point(const Point& head) const {
  Point point{manifest, mark, {}, head.catalog, {}};
  point.catalog.push_back(entry);
  for (const DiskDraft& disk : disks) point.segments.push_back(disk.segments);
  for (const PackUse& pack : head.packs)
    if (!packs.contains(pack.id) || packs.at(pack.id).referenced == 0) point.packs.push_back(pack);
  for (const auto& [id, pack] : packs)
    if (pack.referenced > 0) point.packs.push_back({id, entry.sequence, pack.size, pack.referenced});
  return point;
}

}  // namespace dwcp::archive
