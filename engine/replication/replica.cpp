#include "engine/replication/replica.hpp"

#include <algorithm>

#include "engine/base/assert.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::replication {
namespace {

constexpr unsigned history_points = 240;          // in the retention time
constexpr std::ptrdiff_t history_points_min = 2;  // these never expire by age

// The disks of `manifest` that `other` has too.
std::vector<std::string> disk_names(const Manifest& manifest, const Manifest& other) {
  std::vector<std::string> names;
  for (const DiskLayout& disk : manifest.disks)
    if (find_same_disk(other.disks, disk)) names.push_back(disk.name);
  return names;
}

// Whether a disk is removed, replaced or shrunk.
bool loses_disk_space(const Manifest& before, const Manifest& after) {
  return std::ranges::any_of(before.disks, [&](const DiskLayout& disk) {
    const auto same = find_same_disk(after.disks, disk);
    return !same || after.disks[*same].size < disk.size;
  });
}

// `index` still has the earlier point as its current one.
void retire_images(ReplicaIndex& index, const std::vector<CheckedImage>& images, const Manifest& after) {
  index.last_before_loss = index.current->point.sequence;
  for (const CheckedImage& image : images) {
    if (find_same_disk(after.disks, image.view.layout)) continue;
    RetiredImage& retired = index.retired.emplace_back(
        RetiredImage{image.state, index.current->point.sequence, index.current->manifest_hash});
    retired.suspect = image.suspect || !image.state.damage.empty();
    retired.state.damage.clear();  // nothing can repair it, and the pass finds it again
    if (retired.suspect) index.scrub.restart();
  }
}

// For thinning, which the wall clock may only reduce. The replica's clock stands still while its agent is down.
Duration distance(const StoredPoint& earlier, const StoredPoint& later) {
  return std::max<Duration>(later.clock - earlier.clock, later.point.time - earlier.point.time);
}

ApplyWrites write_to(Images* target) {
  if (!target) return {};
  return [target](std::size_t disk, std::vector<DiskWrite> writes) { return target->write(disk, std::move(writes)); };
}

// The last block of a disk that has shrunk may have lost its tail.
Task<void> shrink_digests(const CheckedImage& image) {
  const std::uint64_t size = image.view.layout.size.value;
  co_await image.digests->clear_from(round_up(size, block_size));
  if (size % block_size == 0) co_return;
  const std::vector<Extent> last(1, {size / block_size * block_size, block_size});
  Slice contents = co_await image.view.read(last);
  HashedBlocks blocks = co_await image.digests->hash(last, std::move(contents));
  co_await image.digests->store(std::move(blocks));
}

}  // namespace

Duration Replica::age(const StoredPoint& point) const {
  return std::max<Duration>(platform_.wall_time() + std::chrono::seconds(1) - point.point.time,
                            files_.clock() - point.clock);
}

std::string Replica::damage_report() const {
  if (!index().current) return {};
  if (!images_.missing().empty()) return "the replica image of disk " + images_.missing() + " is missing";
  for (const ImageState& image : index().images)
    if (!image.damage.empty())
      return "the replica image of disk " + image.disk + " is damaged (" + to_string(index().damaged()) + ")";
  if (index().is_unprovable()) return "a replica image was modified, and has no digests to check it against";
  return index().scrub.suspect ? "a replica image was modified, and its check is not complete yet" : "";
}

Task<std::shared_ptr<Images>> Replica::images(Manifest manifest) {
  DWCP_ASSERT(!is_frozen(), manifest.uuid);
  return images_.open(std::move(manifest));
}

Task<std::shared_ptr<void>> Replica::freeze() {
  co_await close_images();
  co_return freeze_;
}

Task<void> Replica::settle(Mark wanted) {
  co_await files_.resolve_failed_save();
  if (is_frozen()) co_return co_await images_.inspect();
  const Failure failure = co_await attempt(advance(wanted));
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
  if (failure.code == Errc::storage_full && wanted == 0) co_await attempt(free_retired_image());
  throw Error(failure);
}

// While the images are between two points, no new point can arrive and so no old one expires.
Task<void> Replica::free_retired_image() {
  if (!index().current || index().promotion || index().rewind_to != 0) co_return;
  if (!std::ranges::contains(index().images, 0U, &ImageState::contents)) co_return;
  ReplicaIndex next = index();
  const auto large = std::ranges::find_if(
      next.retired, [&](const RetiredImage& image) { return image.state.size >= Bytes(next.current->log_size); });
  if (large == next.retired.end()) co_return;
  co_await give_up_image(next, static_cast<std::size_t>(large - next.retired.begin()),
                         "a new point needs the space of the former disk " + large->state.disk);
  co_await files_.save(std::move(next));
  co_await files_.sweep();
}

Task<void> Replica::advance(Mark wanted) {
  co_await images_.inspect();
  while (index().current) {
    if (index().rewind_to != 0 && index().current->log == 0) co_await rewind();
    const Manifest manifest = co_await files_.manifest(index().current->manifest_hash);
    co_await images_.open(manifest);
    const bool is_applied = index().current->log == 0 && index().required == disk_names(manifest, manifest) &&
                            !std::ranges::contains(index().images, 0U, &ImageState::contents);
    if (!is_applied)
      co_await apply_current(manifest);
    else if (!index().pending.empty())
      co_await start_next_point(wanted);
    else
      co_return;
  }
}

Task<void> Replica::apply_current(Manifest manifest) {
  const std::shared_ptr<Images> disks = co_await images_.open(manifest);
  std::vector<CheckedImage> images;  // none if a rewind of 0.3.0 was interrupted
  for (std::size_t disk = 0; disk < index().images.size(); ++disk) {
    CheckedImage image = co_await images_.checked(manifest, disk);
    if (image.view.layout.size < image.state.size) co_await shrink_digests(image);
    images.push_back(std::move(image));
  }
  ReplicaIndex next = index();
  const ApplyWrites apply = [&](std::size_t disk, std::vector<DiskWrite> writes) -> Task<void> {
    co_await disks->write(disk, writes);
    if (images.empty()) co_return;
    for (const DiskWrite& write : writes)
      next.images[disk].clear_damage({write.extent.offset, round_up(write.extent.length, block_size)});
    HashedBlocks blocks = co_await images[disk].digests->hash(std::move(writes));
    co_await images[disk].digests->store(std::move(blocks));
  };
  co_await replay_log(platform_.compute(), files_, *next.current, manifest, Direction::forwards, apply);
  co_await images_.commit(next.images);
  for (std::size_t disk = 0; disk < images.size(); ++disk) {
    ImageState& state = next.images[disk];
    state.size = manifest.disks[disk].size;
    const std::uint64_t end = round_up(state.size.value, block_size);
    state.clear_damage({end, ImageState::all - end});
    if (state.damage.empty() && !images[disk].state.damage.empty())
      platform_.record("replication.repaired", {{"vm", next.vm.text}, {"disk", state.disk}});
  }
  next.required = disk_names(manifest, manifest);
  next.current->log = next.current->log_size = 0;
  co_await files_.save(std::move(next));
}

// The images are about to become the guest's disks, so their digests are not maintained.
Task<void> Replica::rewind() {
  const Manifest earlier = co_await manifest_of(index().rewind_to);
  const std::shared_ptr<Images> disks = co_await images_.reinstate(earlier);
  co_await undo(disks.get(), index().rewind_to);
  co_await disks->flush();
  ReplicaIndex next = index();
  const auto target = std::ranges::find(next.history, std::exchange(next.rewind_to, 0), &StoredPoint::mark);
  next.current = *target;
  next.current->log = next.current->log_size = 0;
  next.history.erase(target, next.history.end());
  std::erase_if(next.retired,
                [&](const RetiredImage& image) { return image.last_point >= next.current->point.sequence; });
  next.required = disk_names(earlier, earlier);
  next.images.clear();
  co_await files_.save(std::move(next));
}

// Makes the first pending point the current one. The images are untouched until the index says so.
Task<void> Replica::start_next_point(Mark wanted) {
  const StoredPoint point = index().pending.front();
  const Manifest before = co_await files_.manifest(index().current->manifest_hash);
  const Manifest after = co_await files_.manifest(point.manifest_hash);
  std::vector<CheckedImage> images;
  for (std::size_t disk = 0; disk < before.disks.size(); ++disk) {
    CheckedImage image = co_await images_.checked(before, disk);
    images.push_back(std::move(image));
  }
  ReplicaIndex next = index();
  if (retention_.time == Duration(0) && retention_.is_binding) {
    next.history.clear();
  } else {
    const bool has_loss = loses_disk_space(before, after);
    if (has_loss) retire_images(next, images, after);
    // A point that follows the last kept one closely is skipped: its undo records extend that one's log.
    if (next.history.empty() || next.history.back().lost || next.current->mark == wanted || has_loss ||
        distance(next.history.back(), *next.current) >= retention_.time / history_points)
      next.history.push_back(*next.current);
    const Failure failure = co_await attempt(write_undo(next, images, point));
    if (failure.code && failure.code != Errc::out_of_budget) throw Error(failure);
    if (failure.code) {
      platform_.record("replication.history_dropped", {{"vm", next.vm.text}, {"reason", failure.detail}});
      next.history.clear();
    }
  }
  next.images.clear();
  for (const DiskLayout& disk : after.disks) {
    const auto same = find_same_disk(before.disks, disk);
    next.images.push_back(same ? images[*same].state : images_.new_state(disk, ImageState::all));
    if (point.log != 0 || before.disks != after.disks) next.images.back().contents = 0;
  }
  if (before.disks != after.disks && next.scrub.active) next.scrub.restart();
  next.current = point;
  next.pending.erase(next.pending.begin());
  next.required = disk_names(after, before);
  prune(next, wanted);
  co_await files_.save(std::move(next));
}

// Extends the log of the newest point of the history by what `point` overwrites or cuts off.
Task<void> Replica::write_undo(ReplicaIndex& next, std::vector<CheckedImage> images, StoredPoint point) {
  const Manifest before = co_await files_.manifest(index().current->manifest_hash);
  const Manifest after = co_await files_.manifest(point.manifest_hash);
  if (point.log == 0 && !loses_disk_space(before, after)) co_return;
  StoredPoint undo = next.history.back();
  if (undo.log == 0) undo.log = (point.log != 0 ? point.log : random_id(platform_)) + 1;  // spools have odd numbers
  const auto log = co_await files_.log(undo, before);
  BlocksByDisk lost;
  const ApplyWrites save_old = [&](std::size_t disk, std::vector<DiskWrite> writes) -> Task<void> {
    const auto existing = find_same_disk(before.disks, after.disks[disk]);
    if (!existing) co_return;
    // A disk that grows may have been larger before, and then an earlier point needs the zeros of the new space.
    const Bytes size = next.spans_loss() ? DiskLayout::size_max : before.disks[*existing].size;
    BlockSet& lost_here = lost[after.disks[disk].name];
    std::optional<Batch> old =
        co_await undo_batch(platform_.compute(), images[*existing], size, std::move(writes), lost_here);
    if (old) co_await log->append_or_count(std::move(*old));
    co_await check_overflow(*log, false);
    if (retention_.is_binding && log->size() > retention_.space.value)
      throw Error(Errc::out_of_budget, "the changes exceed the " + to_string(retention_.space) + " for earlier points");
  };
  co_await replay_log(platform_.compute(), files_, point, after, Direction::forwards, save_old);
  for (std::size_t disk = 0; disk < after.disks.size(); ++disk) {
    const auto existing = find_same_disk(before.disks, after.disks[disk]);
    if (!existing || after.disks[disk].size >= before.disks[*existing].size) continue;
    BlockSet tail = co_await blocks_cut_off(images[*existing], after.disks[disk].size);
    while (!tail.empty()) {
      std::vector<DiskWrite> zeros;
      for (const Extent& extent : tail.take(batch_blocks)) zeros.push_back({extent, {}});
      co_await save_old(disk, std::move(zeros));
    }
  }
  co_await check_overflow(*log, true);
  co_await log->sync();
  const std::size_t count = co_await points_needing(platform_.compute(), files_, next.history, before, std::move(lost));
  mark_lost(next, next.history.size() - count, next.history.size(),
            "a damaged block was overwritten before its repair");
  next.history.back().log = undo.log;
  next.history.back().log_size = log->size();
}

void Replica::mark_lost(ReplicaIndex& index, std::size_t begin, std::size_t end, const std::string& reason) const {
  std::uint64_t count = 0;
  for (std::size_t i = begin; i < end; ++i) count += std::exchange(index.history[i].lost, true) ? 0 : 1;
  if (count > 0)
    platform_.record("replication.points_lost", {{"vm", index.vm.text}, {"count", count}, {"reason", reason}});
}

Task<void> Replica::give_up_image(ReplicaIndex& index, std::size_t retired, std::string reason) {
  const RetiredImage& image = index.retired.at(retired);
  std::uint64_t count = 0;
  for (StoredPoint& stored : index.history) {
    if (stored.lost || index.retired_for(image.state.disk, stored.point.sequence) != &image) continue;
    const Manifest manifest = co_await files_.manifest(stored.manifest_hash);
    stored.lost = std::ranges::contains(manifest.disks, image.state.disk, &DiskLayout::name);
    count += stored.lost ? 1 : 0;
  }
  platform_.record("replication.points_lost", {{"vm", index.vm.text}, {"count", count}, {"reason", reason}});
  index.retired.erase(index.retired.begin() + static_cast<std::ptrdiff_t>(retired));
  if (index.scrub.active) index.scrub.restart();  // its position counts the images
}

void Replica::prune(ReplicaIndex& index, Mark wanted) const {
  const auto has_expired = [&](const StoredPoint& point) {
    return index.current->clock - point.clock > retention_.time &&
           (point.lost || std::ranges::count(index.history, false, &StoredPoint::lost) > history_points_min);
  };
  const auto exceeds_limits = [&] {
    return retention_.is_binding && (index.history_size() > retention_.space || has_expired(index.history.front()));
  };
  while (!index.history.empty() && index.history.front().mark != wanted &&
         (index.history.size() > std::size_t{2} * history_points || exceeds_limits()))
    index.history.erase(index.history.begin());
}

Task<Manifest> Replica::manifest_of(Mark point) {
  const std::vector<StoredPoint> points = index().points();
  const auto found = std::ranges::find(points, point, &StoredPoint::mark);
  if (found == points.end()) throw Error(Errc::not_found, "the recovery point no longer exists");
  Manifest manifest = co_await files_.manifest(found->manifest_hash);
  for (DiskLayout& disk : manifest.disks)
    if (const RetiredImage* image = index().retired_for(disk.name, found->point.sequence))
      disk.retired_image = image->name();
  co_return manifest;
}

Task<void> Replica::require_intact(Mark point) {
  if (std::ranges::any_of(index().retired, &RetiredImage::suspect)) {
    const Manifest wanted = co_await manifest_of(point);
    for (const RetiredImage& image : index().retired)
      if (image.suspect && std::ranges::contains(wanted.disks, image.name(), &DiskLayout::retired_image))
        throw Error(Errc::checksum_mismatch, "the image of the former disk " + image.state.disk +
                                                 " may have changed, and its check is not complete yet");
  }
  const std::string report = damage_report();
  if (report.empty()) co_return;
  const std::vector<StoredPoint> history = index().history;
  const auto newer = static_cast<std::size_t>(history.end() - std::ranges::find(history, point, &StoredPoint::mark));
  if (newer > 0 && images_.missing().empty() && !index().scrub.suspect &&
      std::ranges::none_of(index().images, &ImageState::has_widespread_damage)) {
    BlocksByDisk damage;
    for (const ImageState& image : index().images)
      for (const Extent& extent : image.damage) damage[image.disk].add(extent);
    const Manifest manifest = co_await files_.manifest(index().current->manifest_hash);
    const std::size_t affected =
        co_await points_needing(platform_.compute(), files_, history, manifest, std::move(damage));
    if (affected < newer) co_return;
  }
  throw Error(Errc::checksum_mismatch, report);
}

Task<void> Replica::undo(Images* overlay, Mark to) {
  if (index().current && index().current->mark == to) co_return;
  const std::vector<StoredPoint> history = index().history;
  const auto target = std::ranges::find(history, to, &StoredPoint::mark);
  if (target == history.end() || target->lost) throw Error(Errc::not_found, "the recovery point no longer exists");
  const Manifest manifest = co_await manifest_of(to);
  const ApplyWrites apply = write_to(overlay);
  for (auto point = history.end(); point != target;)
    co_await replay_log(platform_.compute(), files_, *--point, manifest, Direction::backwards, apply);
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

Task<void> Replica::restore_copy(Mark to, Duration time_limit) {
  co_await settle(to);
  co_await undo(nullptr, to);
  co_await close_images();
  Manifest manifest = co_await manifest_of(to);
  const std::shared_ptr<Images> copy = co_await hypervisor_.copy_replica(std::move(manifest), time_limit);
  co_await undo(copy.get(), to);
  co_await copy->flush();
  co_await copy->close();
  co_await images_.inspect();
}

Task<void> Replica::check_overflow(const BatchLog& log, bool is_complete) {
  lacking_ = Bytes(0);
  if (!log.overflow()) co_return;
  const Bytes shortfall = co_await hypervisor_.spool_shortfall();
  const Bytes needed = shortfall + log.overflow()->unwritten;
  if (is_complete) lacking_ = needed;
  if (is_complete || needed > index().history_size()) throw Error(log.overflow()->failure);
}

Task<void> Replica::make_room() {
  const Bytes needed = std::exchange(lacking_, Bytes(0)), before = index().history_size();
  if (needed == Bytes(0) || needed > before || index().rewind_to != 0) co_return;
  std::uint64_t count = 0;
  for (; before - index().history_size() < needed; ++count) co_await drop_oldest_point();
  platform_.record("replication.points_lost",
                   {{"vm", index().vm.text},
                    {"count", count},
                    {"reason", "the spool directory lacked " + to_string(needed) + " for a new point"}});
}

Task<void> Replica::drop_oldest_point() {
  if (index().history.empty() || index().rewind_to != 0) co_return;
  ReplicaIndex next = index();
  next.history.erase(next.history.begin());
  co_await files_.save(std::move(next));
  co_await files_.sweep();
}

Task<void> Replica::forget_points() {
  ReplicaIndex empty{.uuid = index().uuid, .vm = index().vm, .drills = index().drills, .sequence = index().sequence};
  co_await files_.save(std::move(empty));
}

Task<void> Replica::remove() {
  co_await forget_points();
  co_await attempt(close_images());
  co_await hypervisor_.remove_replica(index().uuid);
  co_await files_.erase();
}

}  // namespace dwcp::replication
