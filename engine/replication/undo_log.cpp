#include "engine/replication/undo_log.hpp"

#include <algorithm>

#include "engine/replication/attempt.hpp"
#include "engine/replication/zero_ranges.hpp"

namespace dwcp::replication {
namespace {

bool is_damaged(const ImageState& image, std::uint64_t offset) {
  const auto extent = std::ranges::upper_bound(image.damage, offset, {}, &Extent::end);
  return extent != image.damage.end() && extent->offset <= offset;
}

// Moves the blocks that match their digests, or have none, from `wanted` to `contents`.
Task<void> read_matching(const CheckedImage& image, HashedBlocks& wanted, std::map<std::uint64_t, Slice>& contents) {
  if (wanted.empty()) co_return;
  const Slice bytes = co_await image.view.read(extents_of(wanted));
  const HashedBlocks actual = co_await image.digests->hash(extents_of(wanted), bytes);
  HashedBlocks wrong;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    if (actual[i] == wanted[i] || wanted[i].offset >= image.state.indexed)
      contents[wanted[i].offset] = bytes.sub(i * block_size, block_size);
    else
      wrong.push_back(wanted[i]);
  }
  wanted = std::move(wrong);
}

// Replaces lost digests by those of one read, which the next read must then match.
Task<void> rebuild_lost(const CheckedImage& image, HashedBlocks& blocks) {
  if (!std::ranges::contains(blocks, BlockDigest::unknown(), &HashedBlock::digest)) co_return;
  Slice bytes = co_await image.view.read(extents_of(blocks));
  const HashedBlocks actual = co_await image.digests->hash(extents_of(blocks), std::move(bytes));
  for (std::size_t i = 0; i < blocks.size(); ++i)
    if (image.can_rebuild(blocks[i])) blocks[i] = actual[i];
}

// The disks of `manifest` whose records in the undo log of `point` are those of another image with the same name.
std::set<std::string> other_images(const ReplicaIndex& index, const StoredPoint& point, const Manifest& manifest) {
  std::set<std::string> disks;
  for (const DiskLayout& disk : manifest.disks) {
    const RetiredImage* logged = index.retired_for(disk.name, point.point.sequence + 1);
    if ((logged ? logged->name() : "") != disk.retired_image) disks.insert(disk.name);
  }
  return disks;
}

void clip_writes(std::vector<DiskWrite>& writes, Bytes size) {
  std::erase_if(writes, [&](const DiskWrite& write) { return write.extent.offset >= size.value; });
  if (writes.empty() || writes.back().extent.end() <= size.value) return;
  DiskWrite& last = writes.back();
  last.extent.length = size.value - last.extent.offset;
  if (!last.data.empty()) last.data = last.data.sub(0, last.extent.length);
}

}  // namespace

bool CheckedImage::can_rebuild(const HashedBlock& stored) const {
  return stored.digest == BlockDigest::unknown() && !suspect && !is_damaged(state, stored.offset);
}

Task<void> replay_log(platform::Compute& compute, ReplicaFiles& files, StoredPoint point, Manifest manifest,
                      Direction direction, ApplyWrites apply) {
  if (point.log == 0) co_return;
  const bool is_undo = direction == Direction::backwards;
  std::set<std::string> skipped;
  if (is_undo) skipped = other_images(files.index(), point, manifest);
  const auto log = co_await files.log(point, manifest, skipped);
  std::vector<std::uint64_t> offsets = co_await log->offsets();
  if (is_undo) std::ranges::reverse(offsets);
  for (const std::uint64_t offset : offsets) {
    Batch batch = co_await log->read(offset);
    if (!apply || skipped.contains(batch.disk)) continue;
    if (is_undo && !std::ranges::contains(manifest.disks, batch.disk, &DiskLayout::name)) continue;
    const std::size_t disk = disk_index(manifest, batch.disk);
    const Bytes size = manifest.disks[disk].size, logged_size = is_undo ? DiskLayout::size_max : size;
    std::vector<DiskWrite> writes = co_await decode_batch(compute, std::move(batch), logged_size);
    clip_writes(writes, size);
    if (!writes.empty()) co_await apply(disk, std::move(writes));
  }
}

Task<std::size_t> points_needing(platform::Compute& compute, ReplicaFiles& files, std::vector<StoredPoint> history,
                                 Manifest current, BlocksByDisk blocks) {
  const auto none_left = [&] { return std::ranges::all_of(blocks, [](const auto& of) { return of.second.empty(); }); };
  const ApplyWrites cover = [&](std::size_t disk, std::vector<DiskWrite> writes) -> Task<void> {
    for (const DiskWrite& write : writes) blocks[current.disks[disk].name].remove(write.extent);
    co_return;
  };
  std::size_t count = 0;
  for (auto point = history.rbegin(); point != history.rend() && !none_left(); ++point) {
    const Failure failure = co_await attempt(replay_log(compute, files, *point, current, Direction::backwards, cover));
    if (failure.code == Errc::checksum_mismatch) co_return history.size();
    if (failure.code) throw Error(failure);
    if (!none_left()) ++count;
  }
  co_return count;
}

Task<std::optional<Batch>> undo_batch(platform::Compute& compute, const CheckedImage& image, Bytes size,
                                      std::vector<DiskWrite> writes, BlockSet& lost) {
  HashedBlocks after = co_await image.digests->hash(std::move(writes));
  std::erase_if(after, [&](const HashedBlock& block) { return block.offset >= size.value; });
  const HashedBlocks before = co_await image.digests->read(extents_of(after));
  std::map<std::uint64_t, Slice> contents;
  HashedBlocks wanted;
  for (std::size_t i = 0; i < before.size(); ++i) {
    const auto& [offset, digest] = before[i];
    if (offset < image.state.indexed && digest == after[i].digest) continue;
    if (is_damaged(image.state, offset))
      lost.add({offset, block_size});
    else
      wanted.push_back(before[i]);
  }
  co_await read_matching(image, wanted, contents);
  wanted = co_await image.digests->read(extents_of(wanted));
  co_await rebuild_lost(image, wanted);
  co_await read_matching(image, wanted, contents);
  for (const Extent& extent : extents_of(wanted)) lost.add(extent);
  if (contents.empty()) co_return std::nullopt;

  HashedBlocks logged;
  ByteVector bytes(contents.size() * block_size);
  for (const auto& [offset, block] : contents) {
    std::ranges::copy(block.bytes(), &bytes[logged.size() * block_size]);
    logged.push_back({offset});
  }
  DiskLayout layout = image.view.layout;
  layout.size = size;
  Batch batch = co_await encode_batch(compute, layout, extents_of(logged), Slice::adopt(std::move(bytes)));
  co_return batch;
}

// A hole may be damage, so the digests count too.
Task<BlockSet> blocks_cut_off(const CheckedImage& image, Bytes size) {
  const std::uint64_t begin = size.value / block_size * block_size;
  const std::uint64_t end = round_up(image.view.layout.size.value, block_size);
  BlockSet blocks;
  const std::vector<Extent> tail(1, {begin, end - begin});
  co_await add_allocated(blocks, image.view, tail);
  for (std::uint64_t offset = image.digests->next_used(begin); offset < end;) {
    const std::uint64_t page_end = std::min(end, round_up(offset + 1, DigestIndex::page_range));
    const std::vector<Extent> page(1, {offset, page_end - offset});
    const HashedBlocks stored = co_await image.digests->read(page);
    for (const HashedBlock& block : stored)
      if (!block.digest.is_zero()) blocks.add({block.offset, block_size});
    offset = image.digests->next_used(page_end);
  }
  co_return blocks;
}

}  // namespace dwcp::replication
