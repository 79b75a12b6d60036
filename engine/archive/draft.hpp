// The next point while it is being uploaded. Pure.
#pragma once

#include <set>
#include <unordered_map>

#include "engine/archive/chunk_reader.hpp"

namespace dwcp::archive {

// Where recently seen blobs are stored. A host's guests share it, so it takes at most about 80 MiB.
// An entry is only a hint: see Draft::may_refer_to().
class BlobIndex {
 public:
  void add(const BlobRef& ref);
  const BlobRef* find(BlobId id) const;

 private:
  std::unordered_map<std::uint64_t, BlobRef> recent_, older_;
};

// A set of chunk numbers.
class ChunkSet {
 public:
  void add(std::uint64_t first, std::uint64_t end);
  ChunkNumbers take_batch();
  std::uint64_t size() const { return blocks_.size().value / replication::block_size; }
  replication::BlockSet& blocks() { return blocks_; }

 private:
  replication::BlockSet blocks_;  // a block stands for a chunk
};

struct DiskDraft {
  std::vector<BlobRef> segments;
  ChunkSet dirty = {};
  // A scan reads all segments in order. It waits until those of the previous point are in the BlobIndex.
  std::vector<BlobRef> previous = {};
  std::size_t scanned = 0, indexed = 0;

  bool is_scanning() const { return scanned < segments.size(); }
  bool can_scan() const { return is_scanning() && (scanned < indexed || previous[scanned].is_hole()); }
};

struct Draft {
  // Continues from `base`, or starts empty if that is a default Point.
  Draft(const Point& base, Sequence next);

  // Starts again with empty disks, for lack of change tracking. Stored blobs are still reused.
  void begin_scan(const Manifest& current);
  bool is_scanning() const { return std::ranges::any_of(disks, &DiskDraft::is_scanning); }
  Bytes backlog() const;

  // Only the packs of the previous point and of this one are safe from pruning.
  bool may_refer_to(PackId pack) const { return packs.contains(pack) && !sparse.contains(pack); }
  // Assigns a reference, and updates the packs' counts.
  void assign(BlobRef& slot, const BlobRef& ref);
  // The finished point, with the catalog of `head`.
  Point to_point(const Point& head) const;

  PointEntry entry;
  Manifest manifest;
  replication::Mark mark;
  std::vector<DiskDraft> disks;
  std::map<PackId, PackUse> packs;
  std::set<PackId> sparse;  // mostly obsolete; their live chunks are uploaded again
};

}  // namespace dwcp::archive
