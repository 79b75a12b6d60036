#include "engine/replication/scrubber.hpp"

#include "engine/replication/attempt.hpp"

namespace dwcp::replication {
namespace {

constexpr unsigned pages_per_step = 8, reads_max = 3;
constexpr Duration position_save_interval = std::chrono::seconds(30);
constexpr Bytes long_pass = GiB(16);  // frequent drills must not keep it from ending

// A wrong read must not become a digest.
Task<void> index_blocks(const CheckedImage& image, std::vector<Extent> extents) {
  Slice contents = co_await image.view.read(extents);
  for (unsigned reads = 0; reads < reads_max; ++reads) {
    Slice again = co_await image.view.read(extents);
    if (std::ranges::equal(std::exchange(contents, again).bytes(), again.bytes())) {
      HashedBlocks blocks = co_await image.digests->hash(std::move(extents), std::move(again));
      co_return co_await image.digests->store(std::move(blocks));
    }
  }
  throw Error(Errc::storage_failed, "the replica image of disk " + image.state.disk + " reads differently each time");
}

// Leaves only the blocks in `extents` that differ from their digests.
Task<void> keep_mismatches(const CheckedImage& image, std::vector<Extent>& extents) {
  const HashedBlocks stored = co_await image.digests->read(extents);
  Slice contents = co_await image.view.read(extents);
  const HashedBlocks actual = co_await image.digests->hash(extents, std::move(contents));
  HashedBlocks wrong;
  for (std::size_t i = 0; i < stored.size(); ++i)
    if (stored[i] != actual[i]) wrong.push_back(stored[i]);
  extents = extents_of(wrong);
}

// Computes the lost digests among `mismatches` again, and leaves only the other blocks there. Returns how many.
Task<std::size_t> rebuild_digests(const CheckedImage& image, std::vector<Extent>& mismatches) {
  const HashedBlocks stored = co_await image.digests->read(mismatches);
  HashedBlocks lost, damaged;
  for (const HashedBlock& block : stored) (image.can_rebuild(block) ? lost : damaged).push_back(block);
  if (!lost.empty()) co_await index_blocks(image, extents_of(lost));
  mismatches = extents_of(damaged);
  co_return lost.size();
}

}  // namespace

bool Scrubber::is_due(Duration interval) const {
  const ScrubState& scrub = index().scrub;
  return index().current && !scrub.active && interval > Duration(0) &&
         (!scrub.checked_at || replica_.files().clock() - scrub.checked_clock >= interval);
}

Task<void> Scrubber::start(bool urgent) {
  co_await replica_.checks().inspect();
  ReplicaIndex next = index();
  const bool is_long = !has_covered_images() && position_.pass == next.scrub.pass && read_in_pass_ >= long_pass;
  if (!next.scrub.suspect && (urgent || !is_long)) next.scrub.restart();
  next.scrub.urgent = next.scrub.urgent || urgent;
  co_await replica_.files().save(std::move(next));
}

bool Scrubber::can_step() const {
  const ScrubState& scrub = index().scrub;
  if (!scrub.active || !index().current || replica_.is_frozen() || index().is_unprovable()) return false;
  if (!replica_.checks().missing().empty()) return false;
  if (scrub.disk >= index().images.size()) return true;
  const ImageState& image = index().images[scrub.disk];
  return !image.has_widespread_damage() || image.damage[ImageState::damage_max - 1].offset >= scrub.offset;
}

bool Scrubber::has_covered_images() const {
  return !index().scrub.active || index().scrub.disk >= index().image_count();
}

Task<Bytes> Scrubber::step() {
  co_await replica_.settle();
  if (!can_step()) co_return Bytes(0);
  const Manifest manifest = co_await replica_.files().manifest(index().current->manifest_hash);
  if (index().scrub.disk < manifest.disks.size()) co_await replica_.checks().checked(manifest, index().scrub.disk);
  if (!can_step()) co_return Bytes(0);
  if (!position_.active || position_.pass != index().scrub.pass) {
    position_ = index().scrub;
    allocated_ = {};
    read_in_pass_ = Bytes(0);
    saved_at_ = platform_.now();
  }
  Bytes read{0};
  const auto check = [&]() -> Task<void> {
    Task<Bytes> part = position_.disk < manifest.disks.size()   ? check_image(manifest)
                       : position_.disk < index().image_count() ? check_retired(manifest)
                                                                : check_log(manifest);
    read = co_await std::move(part);
  };
  const Failure failure = co_await attempt(check());
  read_in_pass_ += read;
  if (!failure.code) co_return read;
  position_.active = false;  // the next step starts from the stored position
  co_await attempt(replica_.close_images());
  throw Error(failure);
}

// The blocks of one page that are allocated or should be nonzero. `allocated_` may be older than the newest point,
// whose blocks the digests name.
Task<std::vector<Extent>> Scrubber::next_blocks(const CheckedImage& image, std::uint64_t limit) {
  std::uint64_t& offset = position_.offset;
  if (offset >= allocated_.end) {
    allocated_ = co_await image.view.disks->allocated(image.view.index, offset);
    if (allocated_.end % block_size != 0) allocated_.extents.push_back({allocated_.end, 1});
    allocated_.end = round_up(allocated_.end, block_size);
  }
  limit = std::min(limit, allocated_.end);
  auto extent = std::ranges::upper_bound(allocated_.extents, offset, {}, &Extent::end);
  std::uint64_t begin = std::min(limit, image.digests->next_used(offset));
  if (extent != allocated_.extents.end())
    begin = std::min(begin, std::max(offset, extent->offset / block_size * block_size));
  offset = std::min(limit, round_up(begin + 1, DigestIndex::page_range));
  BlockSet blocks;
  for (; extent != allocated_.extents.end() && extent->offset < offset; ++extent)
    if (const std::uint64_t from = std::max(begin, extent->offset); from < std::min(offset, extent->end()))
      blocks.add({from, std::min(offset, extent->end()) - from});
  const std::vector<Extent> page(1, {begin, offset - begin});
  const HashedBlocks stored = co_await image.digests->read(page);
  for (const HashedBlock& block : stored)
    if (!block.digest.is_zero()) blocks.add({block.offset, block_size});
  co_return blocks.take(batch_blocks);
}

// Blocks count as damaged only if every read fails or differs, after a failure also with the image opened again.
Task<std::vector<Extent>> Scrubber::find_damage(const Manifest& manifest, std::vector<Extent> extents) {
  for (unsigned reads = 0; reads < reads_max && !extents.empty(); ++reads) {
    const CheckedImage image = co_await replica_.checks().checked(manifest, position_.disk);
    const Failure failure = co_await attempt(keep_mismatches(image, extents));
    if (!failure.code) continue;
    co_await image.digests->read(extents);  // throws if it is not the image that fails
    if (failure.code != Errc::storage_failed) throw Error(failure);
    co_await attempt(replica_.close_images());
  }
  co_return extents;
}

Task<Bytes> Scrubber::check_image(Manifest manifest) {
  const std::size_t disk = position_.disk;
  const std::uint64_t begin = position_.offset, size = round_up(index().image(disk).size.value, block_size);
  const std::uint64_t indexed = index().image(disk).indexed;
  const bool indexing = begin >= indexed;
  const std::uint64_t limit = indexing ? size : std::min(size, indexed);
  Bytes read{0};
  std::vector<Extent> damage;
  std::uint64_t rebuilt = 0;
  for (unsigned pages = 0; pages < pages_per_step && position_.offset < limit; ++pages) {
    const CheckedImage image = co_await replica_.checks().checked(manifest, disk);
    std::vector<Extent> extents = co_await next_blocks(image, limit);
    for (const Extent& extent : extents) read += Bytes(extent.length);
    if (extents.empty()) continue;
    if (indexing) {
      co_await index_blocks(image, std::move(extents));
      continue;
    }
    extents = co_await find_damage(manifest, std::move(extents));
    if (extents.empty()) continue;
    const CheckedImage reopened = co_await replica_.checks().checked(manifest, disk);
    rebuilt += co_await rebuild_digests(reopened, extents);
    damage.insert(damage.end(), extents.begin(), extents.end());
  }
  if (position_.pass != index().scrub.pass) co_return read;
  const bool is_current = disk < manifest.disks.size();
  if (!is_current && (!damage.empty() || (indexing && index().retired_at(disk).suspect)))
    throw Error(Errc::checksum_mismatch, "the image of the former disk " + index().image(disk).disk + " is damaged");

  ReplicaIndex next = index();
  ImageState& state = next.image(disk);
  if (!indexing) state.clear_damage({begin, position_.offset - begin});
  state.damage.insert(std::ranges::lower_bound(state.damage, begin, {}, &Extent::offset), damage.begin(), damage.end());
  for (const Extent& extent : damage) next.scrub.found += Bytes(extent.length);
  if (next.damaged() > index().damaged())
    platform_.record("replication.damaged", {{"vm", next.vm.text},
                                             {"disk", state.disk},
                                             {"bytes", next.damaged() - index().damaged()},
                                             {"reason", "blocks differ from their digests"}});
  const bool is_done = position_.offset >= size;
  if (indexing) {
    position_.indexing = true;
    state.indexed = is_done ? ImageState::all : position_.offset;
  }
  if (rebuilt > 0)
    platform_.record("replication.digests_rebuilt", {{"vm", next.vm.text}, {"disk", state.disk}, {"blocks", rebuilt}});
  const bool has_new_digests = indexing || rebuilt > 0;
  if (has_new_digests) co_await replica_.checks().commit_digests(state);
  if (is_done) {
    if (!is_current) next.retired_at(disk).suspect = false;
    ++position_.disk;
    position_.offset = 0;
    allocated_ = {};
  }
  if (is_current && position_.disk == manifest.disks.size()) next.scrub.suspect = false;
  if (is_done || has_new_digests || !damage.empty() || state.damage != index().image(disk).damage ||
      platform_.now() - saved_at_ >= position_save_interval)
    co_await save(std::move(next));
  co_return read;
}

// Nothing can repair a retired image. No failure here may keep the pass from ending, because failovers wait for that.
Task<Bytes> Scrubber::check_retired(Manifest manifest) {
  const std::size_t disk = position_.disk;
  Bytes read{0};
  const auto check = [&]() -> Task<void> { read = co_await check_image(manifest); };
  const Failure failure = co_await attempt(check());
  if (!failure.code) co_return read;
  co_await attempt(replica_.close_images());
  if (position_.pass != index().scrub.pass) co_return read;
  ReplicaIndex next = index();
  allocated_ = {};
  if (failure.code == Errc::checksum_mismatch || failure.code == Errc::not_found) {
    co_await replica_.give_up_image(next, disk - next.images.size(), failure.detail);
    co_await replica_.files().save(std::move(next));
    co_return read;
  }
  platform_.record("replication.failed", {{"vm", next.vm.text}, {"reason", failure.detail}});
  next.retired_at(disk).suspect = true;  // for example, its secret is gone
  position_.disk = disk + 1;
  position_.offset = 0;
  co_await save(std::move(next));
  co_return read;
}

Task<Bytes> Scrubber::check_log(Manifest manifest) {
  ReplicaIndex next = index();
  const auto point = std::ranges::find_if(
      next.history, [&](const StoredPoint& stored) { return stored.point.sequence > position_.offset; });
  if (point == next.history.end()) {
    co_await replica_.files().repair_manifests();
    if (!position_.indexing) {
      next.scrub.checked_at = platform_.wall_time();
      next.scrub.checked_clock = replica_.files().clock();
      platform_.record("replication.scrubbed", {{"vm", next.vm.text}, {"damaged", next.scrub.found}});
    }
    if (position_.indexing && next.scrub.urgent) {  // a check was requested, and this was none
      next.scrub.restart();
      co_await replica_.files().save(std::move(next));
      co_return Bytes(0);
    }
    next.scrub.active = next.scrub.urgent = position_.active = false;
    co_await save(std::move(next));
    co_return Bytes(0);
  }
  position_.offset = point->point.sequence;
  const Bytes size(point->log_size);
  const auto number = static_cast<std::size_t>(point - next.history.begin());
  const Failure log = co_await attempt(
      replay_log(platform_.compute(), replica_.files(), *point, manifest, Direction::backwards, nullptr));
  const auto read_manifest = [&]() -> Task<void> { co_await replica_.files().manifest(point->manifest_hash); };
  Failure failure = log;
  if (!failure.code) failure = co_await attempt(read_manifest());
  if (!failure.code) co_return size;
  if (failure.code != Errc::checksum_mismatch) throw Error(failure);
  replica_.mark_lost(next, log.code ? 0 : number, number + 1, failure.detail);
  co_await save(std::move(next));
  co_return size;
}

Task<void> Scrubber::save(ReplicaIndex next) {
  next.scrub.disk = position_.disk;
  next.scrub.offset = position_.offset;
  next.scrub.indexing = position_.indexing;
  saved_at_ = platform_.now();
  return replica_.files().save(std::move(next));
}

}  // namespace dwcp::replication
