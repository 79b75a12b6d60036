#include "engine/replication/receiver.hpp"

#include <algorithm>
#include <set>
#include "engine/replication/attempt.hpp"
#include "engine/replication/cache_lookup.hpp"
#include "engine/replication/zero_ranges.hpp"

namespace dwcp::replication {
namespace {

constexpr std::size_t pending_points_max = 4096, window_digests_max = 32768;
constexpr Duration digest_time_max = std::chrono::seconds(5);
constexpr unsigned damaged_failures_max = 5;

// A source of 0.3.0 repairs a disk only by comparing all of it, which it does if the head does not list the disk.
void request_repairs(ReplicaHead& head, const ReplicaIndex& index) {
  for (const ImageState& image : index.images) {
    if (image.damage.empty()) continue;
    if (head.extension) head.extension->needs_round = true;
    if (head.extension && !image.has_widespread_damage())
      head.extension->repairs.push_back({image.disk, image.damage});
    else
      std::erase_if(head.disks, [&](const DiskLayout& disk) { return disk.name == image.disk; });
  }
}

// A hole may be damage, too. Both lists are ascending.
void add_damaged(BlockSet& blocks, const std::vector<Extent>& damage, const std::vector<Extent>& within) {
  for (const Extent& range : within)
    for (auto extent = std::ranges::upper_bound(damage, range.offset, {}, &Extent::end);
         extent != damage.end() && extent->offset < range.end(); ++extent) {
      const std::uint64_t from = std::max(range.offset, extent->offset);
      blocks.add({from, std::min(range.end(), extent->end()) - from});
    }
}

// Gives the damaged chunks a digest that no contents have, so that the source sends them.
void spoil_digests(DigestWindow& window, std::uint64_t begin, const std::vector<Extent>& damage) {
  std::map<std::uint64_t, ChunkDigest> chunks;
  for (const Extent& extent : damage)
    for (std::uint64_t at = std::max(begin, extent.offset / chunk_size * chunk_size);
         at < std::min(window.end, extent.end()); at += chunk_size)
      chunks[at] = {at, 1, 0};
  if (chunks.empty()) return;
  for (const ChunkDigest& digest : std::exchange(window.digests, {})) chunks.emplace(digest.offset, digest);
  for (const auto& [offset, digest] : chunks) window.digests.push_back(digest);
}

}  // namespace

Result<Manifest> parse_manifest(ByteSpan bytes) {
  auto manifest = deserialize<Manifest>(bytes);
  if (!manifest) return manifest;
  if (manifest->disks.size() > Manifest::disks_max || manifest->state.size() > Manifest::state_max)
    return Failure(Errc::bad_value,
                   "a replicated guest may have 64 disks, and 512 KiB of definition and firmware state");
  std::set<std::string> names;
  for (const DiskLayout& disk : manifest->disks) {
    if (disk.size > DiskLayout::size_max)
      return Failure(Errc::bad_value, "disk '" + disk.name + "' exceeds " + to_string(DiskLayout::size_max));
    if (!names.insert(disk.name).second)
      return Failure(Errc::protocol_error, "disk '" + disk.name + "' is listed twice");
  }
  if (manifest->vm.text.empty()) return Failure(Errc::protocol_error, "a replicated guest has no name");
  return manifest;
}

Task<ByteVector> Receiver::handle(RequestHeader header, Slice body, Epoch epoch, bool extended) {
  if (replica_.index().promotion) throw Error(ErrorKind::busy, "the guest is failing over");
  if (header.kind == RequestKind::poll)
    co_return serialize(replica_.index().damaged() > Bytes(0) && !replica_.is_frozen());
  if (header.kind == RequestKind::departure) co_return serialize(hypervisor_.departure_mark(replica_.index().uuid));
  if (header.kind == RequestKind::begin) {
    const Epoch claimed = deserialize<Epoch>(body.bytes()).value();
    if (claimed != epoch || claimed < replica_.index().epoch)
      throw Error(Errc::ownership_conflict,
                  "the source's epoch " + std::to_string(claimed.value) +
                      " is outdated; if the registry was restored, turn replication off and on again");
  } else if (header.round == failed_round_.first && failed_round_.second.code) {
    throw Error(failed_round_.second);
  } else if (!round_ || round_->id != header.round || round_->epoch != epoch || round_->base != newest_mark()) {
    throw Error(Errc::not_found, "the round was interrupted");
  }
  ByteVector reply;
  Task<void> step = header.kind == RequestKind::begin ? begin(header.round, epoch, extended, reply)
                                                      : dispatch(header.kind, std::move(body), reply);
  const Failure failure = co_await attempt(std::move(step));
  if (!failure.code) co_return reply;
  round_.reset();
  failed_round_ = {header.round, failure};
  co_await attempt(replica_.close_images());
  co_await attempt(replica_.files().sweep());  // the next round repeats both, and reports their errors
  if (failure.code == Errc::storage_full) co_await attempt(replica_.make_room());
  throw Error(failure);
}

// Points are given up only here, where the source is about to replace them.
Task<void> Receiver::settle_or_start_over() {
  const Failure failure = co_await attempt(replica_.settle());
  const std::string damage = replica_.damage_report();
  if (failure.code != Errc::storage_failed || damage.empty()) failures_while_damaged_ = 0;
  const bool is_unusable =
      failure.code == Errc::storage_failed && !damage.empty() && ++failures_while_damaged_ >= damaged_failures_max;
  const bool is_missing = failure.code == Errc::not_found && replica_.index().current;
  if (replica_.is_frozen() || !(is_unusable || is_missing || replica_.index().is_unprovable())) {
    if (failure.code) throw Error(failure);
    co_return;
  }
  platform_.record("replication.points_lost", {{"vm", replica_.index().vm.text},
                                               {"count", std::uint64_t{replica_.index().points().size()}},
                                               {"reason", failure.code ? failure.detail : damage}});
  co_await replica_.forget_points();
  co_await attempt(replica_.close_images());
  if (is_unusable) co_await hypervisor_.remove_replica(replica_.index().uuid);
}

Task<void> Receiver::begin(std::uint64_t id, Epoch epoch, bool extended, ByteVector& reply) {
  if (std::exchange(round_, std::nullopt)) co_await replica_.files().sweep();
  co_await settle_or_start_over();
  if (replica_.index().pending.size() >= pending_points_max)
    throw Error(Errc::out_of_budget, "a drill is using the replica");
  OpenRound round{id, epoch, {}, newest_mark()};
  ReplicaHead head;
  if (const StoredPoint* newest = replica_.index().newest()) {
    round.manifest = co_await replica_.files().manifest(newest->manifest_hash);
    head = {newest->mark, replica_.age(*newest), newest->manifest_hash, round.manifest->disks};
  }
  if (extended) head.extension.emplace();
  if (!replica_.is_frozen()) request_repairs(head, replica_.index());
  round.cached = std::exchange(next_cache_, nullptr);
  head.has_cache = round.cached != nullptr;
  round.began = platform_.now();
  round_ = std::move(round);
  reply = serialize(head);
}

Task<void> Receiver::dispatch(RequestKind kind, Slice body, ByteVector& reply) {
  if (kind == RequestKind::manifest) co_return co_await take_manifest(parse_manifest(body.bytes()).value());
  if (!round_->manifest) throw Error(Errc::protocol_error, "the round has no manifest");
  if (kind == RequestKind::data) co_return co_await take_batch(deserialize<Batch>(body.bytes()).value());
  if (kind == RequestKind::lookup && round_->cached) co_return co_await look_up(std::move(body), reply);
  if (kind == RequestKind::zeros) co_return co_await take_zeros(std::move(body));
  if (kind == RequestKind::commit) co_return co_await commit(deserialize<Commit>(body.bytes()).value());
  if (kind != RequestKind::digests) throw Error(Errc::protocol_error, "unknown replication request");
  reply = co_await digests(deserialize<DigestRequest>(body.bytes()).value());
}

Task<void> Receiver::take_manifest(Manifest manifest) {
  if (manifest.uuid != replica_.index().uuid ||
      ((round_->received > Bytes(0) || !round_->images.empty()) && manifest.disks != round_->manifest->disks))
    throw Error(Errc::protocol_error, "the manifest does not belong to this round");
  if (!round_->manifest) {
    // The index comes first: it replaces an unreadable one, and lets the images be found and removed later.
    ReplicaIndex index = replica_.index();
    index.vm = manifest.vm;
    co_await replica_.files().save(std::move(index));
    co_await replica_.close_images();
    round_->departure = hypervisor_.departure_mark(manifest.uuid);
    co_await hypervisor_.demote(manifest);
    round_->unchanged = hypervisor_.take_unchanged_disks(manifest.uuid);
  }
  round_->manifest = std::move(manifest);
}

Task<ByteVector> Receiver::digests(DigestRequest request) {
  if (replica_.is_frozen())
    throw Error(ErrorKind::not_ready, "a drill is using the replica; the comparison follows it");
  co_await replica_.settle();
  Manifest base = *round_->manifest;
  const DiskLayout disk = base.disks[disk_index(base, request.disk)];
  if (request.offset % chunk_size != 0) throw Error(Errc::protocol_error, "digests start at an unaligned offset");
  if (round_->base != 0) base = co_await replica_.files().manifest(replica_.index().current->manifest_hash);
  const DigestWindow whole{{}, round_up(disk.size.value, chunk_size)};
  const auto existing = find_same_disk(base.disks, disk);
  if (!existing) co_return serialize(whole);

  const auto images = co_await replica_.images(base);
  DiskView view{images.get(), *existing, disk};
  view.layout.size = std::min(disk.size, base.disks[*existing].size);
  if (round_->base == 0 && round_->departure != 0 && request.tracked_since.value_or(0) == round_->departure &&
      request.offset == 0 && std::ranges::contains(round_->unchanged, disk.name)) {
    co_await first_digests(view.index);  // the scrub that follows the commit computes them
    platform_.record("replication.comparison_skipped", {{"vm", base.vm.text}, {"disk", disk.name}});
    const DigestWindow unchanged{{}, whole.end, false, true};
    co_return serialize(unchanged);
  }
  if (round_->base == 0) {
    const DigestWindow window = co_await scan(view, request, whole.end);
    co_return serialize(window);
  }
  const CheckedImage image = co_await replica_.checks().checked(base, *existing);
  const bool use_stored = request.allow_stored.value_or(false) && !disk.encrypted && !replica_.index().scrub.suspect &&
                          image.state.indexed == ImageState::all && image.state.size <= disk.size &&
                          !image.state.has_widespread_damage();
  Task<DigestWindow> list = use_stored ? stored_window(*image.digests, request.offset, whole.end, window_digests_max)
                                       : scan(view, request, whole.end);
  DigestWindow window = co_await std::move(list);
  spoil_digests(window, request.offset, image.state.damage);
  co_return serialize(window);
}

// The first copy may start from earlier contents. Their block digests are computed on the way.
Task<DigestWindow> Receiver::scan(DiskView view, DigestRequest request, std::uint64_t end) {
  std::shared_ptr<DigestIndex> index;
  if (round_->base == 0) index = co_await first_digests(view.index);
  const DigestWindow whole{{}, end};
  ChunkScanner scanner(platform_.compute(), view, request.offset, whole);
  const TimePoint deadline = platform_.now() + std::clamp(request.time_limit, Duration(1), digest_time_max);
  DigestWindow window;
  while (!scanner.done() && window.digests.size() < window_digests_max && platform_.now() < deadline) {
    const ScannedChunks chunks = co_await scanner.next();
    std::ranges::remove_copy_if(chunks.digests, std::back_inserter(window.digests), &ChunkDigest::is_zero);
    if (!index || chunks.digests.empty()) continue;
    std::vector<Extent> extents;
    extents.reserve(chunks.digests.size());
    for (const ChunkDigest& chunk : chunks.digests) extents.push_back({chunk.offset, chunk_size});
    HashedBlocks blocks = co_await index->hash(std::move(extents), chunks.contents);
    co_await index->store(std::move(blocks));
  }
  window.end = scanner.position();
  if (index && request.offset <= round_->images[view.index].indexed)
    round_->images[view.index].indexed = window.end >= end ? ImageState::all : window.end;
  co_return window;
}

Task<std::shared_ptr<DigestIndex>> Receiver::first_digests(std::size_t disk) {
  if (round_->images.empty())
    for (const DiskLayout& layout : round_->manifest->disks)
      round_->images.push_back(replica_.checks().new_state(layout, 0));
  return replica_.checks().digests(round_->images[disk], *round_->manifest);
}

Task<void> Receiver::take_batch(Batch batch) {
  OpenRound& round = *round_;
  round.received += Bytes(batch.payload.size());
  const bool encrypted = round.manifest->disks[disk_index(*round.manifest, batch.disk)].encrypted;
  const std::vector<DiskWrite> writes = co_await stage(std::move(batch));
  // Later rounds are not cached: a busy guest would evict the images that others share.
  if (round.cached && round.base == 0 && !encrypted) co_await round.cached->add(blocks_of(writes));
}

Task<void> Receiver::take_zeros(Slice request) {
  OpenRound& round = *round_;
  round.received += Bytes(request.size());
  const ZeroRanges zeros = parse_zero_ranges(request.bytes(), *round.manifest);
  const DiskLayout disk = round.manifest->disks[disk_index(*round.manifest, zeros.disk)];
  BlockSet blocks;
  add_written(blocks, round.spooled[disk.name], zeros.extents);
  if (replica_.is_frozen() || !replica_.index().pending.empty()) {
    for (const Extent& extent : zeros.extents) blocks.add(extent);  // the images are not those of the newest point
  } else {
    Manifest base = *round.manifest;
    if (round.base != 0) base = co_await replica_.files().manifest(replica_.index().current->manifest_hash);
    if (const auto existing = find_same_disk(base.disks, disk)) {
      const auto images = co_await replica_.images(base);
      const DiskView image{images.get(), *existing, base.disks[*existing]};
      co_await add_allocated(blocks, image, zeros.extents);
      if (round.base != 0) add_damaged(blocks, replica_.index().images.at(*existing).damage, zeros.extents);
    }
  }
  while (!blocks.empty()) {
    Batch batch = co_await take_zero_batch(platform_.compute(), disk, blocks);
    co_await stage(std::move(batch));
  }
}

Task<void> Receiver::look_up(Slice request, ByteVector& reply) {
  round_->received += Bytes(request.size());
  const Lookup lookup = parse_lookup(request.bytes(), *round_->manifest);
  const cache::Found found = co_await round_->cached->find(lookup.query);
  if (found.reply.found.any()) {
    Batch batch = co_await batch_of_found(platform_.compute(), lookup, found);
    co_await stage(std::move(batch));
  }
  FieldWriter out;
  cache::put_reply(out, found.reply);
  reply = out.take();
}

Task<std::vector<DiskWrite>> Receiver::stage(Batch batch) {
  OpenRound& round = *round_;
  const Manifest& manifest = *round.manifest;
  const std::size_t disk = disk_index(manifest, batch.disk);
  round.staged += Bytes(batch.payload.size());
  Bytes limit = GiB(1);
  for (const DiskLayout& layout : manifest.disks) limit += layout.size * 2;
  if (round.staged > limit)
    throw Error(Errc::not_converging, "the guest writes faster than its disks can be replicated");
  // Spooled batches are decoded too: one that is invalid must not be committed.
  std::vector<DiskWrite> writes = co_await decode_batch(platform_.compute(), batch, manifest.disks[disk].size);
  if (round.base == 0) {
    const auto images = co_await replica_.images(manifest);
    co_await images->write(disk, writes);
    const auto index = co_await first_digests(disk);
    HashedBlocks blocks = co_await index->hash(writes);
    co_await index->store(std::move(blocks));
    co_return writes;
  }
  if (!round.spool) {
    round.point.log = random_id(platform_);
    round.spool = co_await replica_.files().log(round.point, manifest);
  }
  for (const DiskWrite& write : writes)
    if (!write.data.empty()) round.spooled[batch.disk].add(write.extent);
  co_await round.spool->append_or_count(std::move(batch));
  co_await replica_.check_overflow(*round.spool, false);
  co_return writes;
}

Task<void> Receiver::commit(Commit commit) {
  OpenRound round = *std::exchange(round_, std::nullopt);
  if (commit.mark == 0 || commit.mark == round.base)
    throw Error(Errc::protocol_error, "a recovery point needs a new mark");
  const Duration elapsed = platform_.now() - round.began;
  const Duration age = elapsed - std::clamp(commit.taken_after, Duration(0), elapsed);
  StoredPoint& point = round.point;
  point.point = {platform_.wall_time() - std::chrono::ceil<std::chrono::milliseconds>(age), commit.quiesced};
  point.point.sequence = std::max(replica_.index().sequence, commit.after_sequence.value_or(0)) + 1;
  point.clock = replica_.files().clock() - age;
  point.mark = commit.mark;
  point.manifest_hash = hash_of(*round.manifest);
  if (round.spool) {
    co_await replica_.check_overflow(*round.spool, true);
    co_await round.spool->sync();
    point.log_size = round.spool->size();
  }
  co_await replica_.files().store_manifest(*round.manifest);
  ReplicaIndex index = replica_.index();
  index.vm = round.manifest->vm;
  index.epoch = round.epoch;
  index.sequence = point.point.sequence;
  if (round.base == 0) {
    co_await replica_.images(*round.manifest);
    index.images = std::move(round.images);
    co_await replica_.checks().commit(index.images);
    if (std::ranges::count(index.images, ImageState::all, &ImageState::indexed) != std::ssize(index.images))
      index.scrub.restart();
    index.current = point;
    for (const DiskLayout& disk : round.manifest->disks) index.required.push_back(disk.name);
  } else {
    index.pending.push_back(point);
  }
  co_await replica_.files().save(std::move(index));
  if (round.cached) round.cached->report(round.manifest->vm);
  platform_.record("replication.point", {{"vm", round.manifest->vm.text},
                                         {"time_ms", point.point.time.time_since_epoch().count()},
                                         {"bytes", round.received},
                                         {"sequence", point.point.sequence}});
  co_await replica_.settle();
  co_await replica_.files().sweep();
}

}  // namespace dwcp::replication
