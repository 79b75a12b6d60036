#include "engine/replication/replica.hpp"

#include "engine/base/assert.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::replication {
namespace {

constexpr unsigned history_points = 240;  // in the retention time

// The disks of `manifest` that `other` has too.
std::vector<std::string> disk_names(const Manifest& manifest, const Manifest& other) {
  std::vector<std::string> names;
  for (const DiskLayout& disk : manifest.disks)
    if (find_same_disk(other.disks, disk)) names.push_back(disk.name);
  return names;
}

bool can_undo(const Manifest& before, const Manifest& after) {
  return std::ranges::all_of(before.disks, [&](const DiskLayout& disk) {
    const auto same = find_same_disk(after.disks, disk);
    return same && after.disks[*same].size >= disk.size;
  });
}

}  // namespace

Task<std::shared_ptr<Images>> Replica::images(Manifest manifest) {
  DWCP_ASSERT(!is_frozen(), manifest.uuid);
  if (images_ && layout_ == manifest.disks) co_return images_;
  co_await close_images();
  const auto open = [&]() -> Task<void> { images_ = co_await hypervisor_.open_replica(manifest, index().required); };
  const Failure failure = co_await attempt(open());
  if (failure.code == Errc::not_found && index().current) co_await forget_points();
  if (failure.code) throw Error(failure);
  layout_ = manifest.disks;
  co_return images_;
}

Task<void> Replica::close_images() {
  if (const auto images = std::exchange(images_, nullptr)) co_await images->close();
}

Task<std::shared_ptr<void>> Replica::freeze() {
  co_await close_images();
  co_return freeze_;
}

Task<void> Replica::settle() {
  co_await files_.resolve_failed_save();
  if (is_frozen()) co_return;
  const Failure failure = co_await attempt(advance());
  if (!failure.code) co_return;
  co_await attempt(close_images());  // they are reopened for the next attempt
  if (failure.code == Errc::checksum_mismatch) {
    ReplicaIndex next = index();
    next.pending.clear();
    if (next.current && next.current->log == 0 && next.rewind_to == 0 && !index().pending.empty())
      co_await files_.save(std::move(next));
    else
      co_await forget_points();
  }
  throw Error(failure);
}

Task<void> Replica::advance() {
  while (index().current) {
    ReplicaIndex next = index();
    const Manifest manifest = co_await files_.manifest(next.current->manifest_hash);
    const auto disks = co_await images(manifest);
    next.required = disk_names(manifest, manifest);
    if (next.current->log != 0) {
      co_await replay(*next.current, manifest, disks.get(), false);
    } else if (next.rewind_to != 0) {
      co_await undo(disks.get(), next.rewind_to);
      const auto target = std::ranges::find(next.history, std::exchange(next.rewind_to, 0), &StoredPoint::mark);
      next.current = *target;
      next.history.erase(target, next.history.end());
      const Manifest earlier = co_await files_.manifest(next.current->manifest_hash);
      next.required = disk_names(earlier, earlier);
    } else if (next.required == index().required) {
      if (next.pending.empty()) co_return;
      co_await start_next_point();
      continue;
    }
    co_await disks->flush();
    next.current->log = next.current->log_size = 0;
    co_await files_.save(std::move(next));
  }
}

// Makes the first pending point the current one. The images are untouched until the index says so.
Task<void> Replica::start_next_point() {
  ReplicaIndex next = index();
  const StoredPoint point = next.pending.front();
  const Manifest before = co_await files_.manifest(next.current->manifest_hash);
  const Manifest after = co_await files_.manifest(point.manifest_hash);
  if (retention_.time == Duration(0) || !can_undo(before, after)) {
    next.history.clear();
  } else {
    // A point that follows the last kept one closely is skipped: its undo records extend that one's log.
    if (next.history.empty() ||
        next.current->point.time - next.history.back().point.time >= retention_.time / history_points)
      next.history.push_back(*next.current);
    const Failure failure = co_await attempt(write_undo(next.history.back(), point));
    if (failure.code && failure.code != Errc::out_of_budget) throw Error(failure);
    if (failure.code) {
      platform_.record("replication.history_dropped", {{"vm", next.vm.text}, {"reason", failure.detail}});
      next.history.clear();
    }
  }
  next.current = point;
  next.pending.erase(next.pending.begin());
  next.required = disk_names(after, before);
  prune(next);
  co_await files_.save(std::move(next));
}

Task<void> Replica::write_undo(StoredPoint& undo, StoredPoint next) {
  if (next.log == 0) co_return;
  if (undo.log == 0) undo.log = next.log + 1;  // spools have odd numbers
  const Manifest before = co_await files_.manifest(index().current->manifest_hash);
  const Manifest after = co_await files_.manifest(next.manifest_hash);
  const auto spool = co_await files_.log(next, after);
  const auto log = co_await files_.log(undo, before);
  const std::vector<std::uint64_t> offsets = co_await spool->offsets();
  for (const std::uint64_t offset : offsets) {
    Batch batch = co_await spool->read(offset);
    const DiskLayout& disk = after.disks[disk_index(after, batch.disk)];
    const auto existing = find_same_disk(before.disks, disk);
    if (!existing) continue;
    const DiskView view{images_.get(), *existing, before.disks[*existing]};
    const std::vector<DiskWrite> writes = co_await decode_batch(platform_.compute(), std::move(batch), disk.size);
    std::vector<Extent> extents;
    for (const DiskWrite& write : writes)
      if (write.extent.offset < view.layout.size.value)
        extents.push_back({write.extent.offset, round_up(write.extent.length, block_size)});
    if (extents.empty()) continue;
    Batch old = co_await read_batch(platform_.compute(), view, std::move(extents));
    co_await log->append(std::move(old));
    if (log->size() > retention_.space.value)
      throw Error(Errc::out_of_budget, "the changes exceed the " + to_string(retention_.space) + " for earlier points");
  }
  co_await log->sync();
  undo.log_size = log->size();
}

void Replica::prune(ReplicaIndex& index) const {
  while (!index.history.empty() &&
         (index.history.size() > std::size_t{2} * history_points || index.history_size() > retention_.space ||
          index.current->point.time - index.history.front().point.time > retention_.time))
    index.history.erase(index.history.begin());
}

Task<void> Replica::replay(StoredPoint point, Manifest manifest, Images* target, bool backwards) {
  if (point.log == 0) co_return;
  const auto log = co_await files_.log(point, manifest);
  std::vector<std::uint64_t> offsets = co_await log->offsets();
  if (backwards) std::ranges::reverse(offsets);
  for (const std::uint64_t offset : offsets) {
    Batch batch = co_await log->read(offset);
    if (!target) continue;
    const std::size_t disk = disk_index(manifest, batch.disk);
    std::vector<DiskWrite> writes =
        co_await decode_batch(platform_.compute(), std::move(batch), manifest.disks[disk].size);
    co_await target->write(disk, std::move(writes));
  }
}

Task<void> Replica::undo(Images* overlay, Mark to) {
  if (index().current && index().current->mark == to) co_return;
  const std::vector<StoredPoint> history = index().history;
  const auto target = std::ranges::find(history, to, &StoredPoint::mark);
  if (target == history.end()) throw Error(Errc::not_found, "the recovery point no longer exists");
  co_await files_.manifest(target->manifest_hash);
  const Manifest manifest = co_await files_.manifest(index().current->manifest_hash);
  for (auto point = history.end(); point != target;) co_await replay(*--point, manifest, overlay, true);
}

Task<void> Replica::restore(Mark to) {
  ReplicaIndex next = index();
  auto kept = std::ranges::find(next.pending, to, &StoredPoint::mark);
  if (kept != next.pending.end()) {
    next.pending.erase(++kept, next.pending.end());
  } else {
    co_await undo(nullptr, to);
    next.pending.clear();
    if (next.current->mark != to) next.rewind_to = to;
  }
  co_await files_.save(std::move(next));
  retention_ = {};  // undo logs would cost time and space
  co_await settle();
  DWCP_ASSERT(index().current->mark == to && index().current->log == 0 && index().pending.empty(), index().uuid);
  co_await close_images();
}

Task<void> Replica::drop_oldest_point() {
  if (index().history.empty() || index().rewind_to != 0) co_return;
  ReplicaIndex next = index();
  next.history.erase(next.history.begin());
  co_await files_.save(std::move(next));
  co_await files_.sweep();
}

Task<void> Replica::forget_points() {
  ReplicaIndex empty{.uuid = index().uuid, .vm = index().vm, .drills = index().drills};
  co_await files_.save(std::move(empty));
}

Task<void> Replica::remove() {
  co_await forget_points();
  co_await attempt(close_images());
  co_await hypervisor_.remove_replica(index().uuid);
  co_await files_.erase();
}

}  // namespace dwcp::replication
