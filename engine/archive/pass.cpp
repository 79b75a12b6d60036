#include "engine/archive/pass.hpp"

#include "engine/archive/parallel.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::archive {
namespace {

constexpr Duration snapshot_time = std::chrono::seconds(10);  // libvirt makes other jobs wait for 30 s at most
constexpr std::size_t segments_indexed_ahead = 96;            // a tenth of the BlobIndex

}  // namespace

Task<void> Pass::run(replication::Mark committed) {
  co_await index_previous_segments();
  std::function<Task<void>(platform::Scope&)> body = std::bind_front(&Pass::with_snapshot, this, committed);
  const Failure failure = co_await replication::attempt(platform::in_scope(platform_, std::move(body)));
  source_.has_snapshot = false;
  co_await packs_.finish();
  if (failure.code) throw Error(failure);
}

Task<void> Pass::index_previous_segments() {
  std::vector<BlobRef> wanted;
  for (DiskDraft& disk : draft_.disks)
    for (disk.indexed = disk.scanned; disk.indexed < disk.segments.size() && wanted.size() < segments_indexed_ahead;
         ++disk.indexed)
      if (!disk.previous[disk.indexed].is_hole()) wanted.push_back(disk.previous[disk.indexed]);
  const IndexedTask load = [&](std::size_t i) -> Task<void> {
    const Segment segment = co_await repository_.read_segment(wanted[i]);
    index_.add(wanted[i]);
    for (const BlobRef& chunk : segment) index_.add(chunk);
  };
  co_await for_each_index(platform_, wanted.size(), small_requests_at_once, load);
}

Task<void> Pass::with_snapshot(replication::Mark committed, platform::Scope& scope) {
  uploads_ = &scope;
  if (source_.must_yield()) throw Error(Errc::ownership_conflict, "a migration is in progress");
  const replication::Mark even_mark = replication::random_id(platform_) << 1;
  const replication::SnapshotOptions options{even_mark, draft_.mark, committed, source_.quiesce};
  draft_.entry.time = platform_.wall_time();
  draft_.entry.quiesced = options.quiesce;
  source_.has_snapshot = true;
  const std::shared_ptr<replication::Snapshot> snapshot = co_await hypervisor_.snapshot(source_.vm, options);
  const Failure failure = co_await replication::attempt(read(*snapshot));
  co_await snapshot->close();
  source_.has_snapshot = false;
  if (failure.code) throw Error(failure);
  draft_.mark = options.mark;
  const IndexedTask store = std::bind_front(&Pass::store_segment, this);
  co_await for_each_index(platform_, updates_.size(), small_requests_at_once, store);
  co_await packs_.flush(scope);
}

Task<void> Pass::read(replication::Snapshot& snapshot) {
  const Manifest& manifest = snapshot.manifest();
  if (manifest.uuid != repository_.uuid) throw Error(Errc::not_found, "'" + source_.vm.text + "' is another guest now");
  if (disks_size(manifest) > disks_size_max)
    throw Error(Errc::refused, "the guest's disks exceed " + to_string(disks_size_max) + "; replicate it to a host");
  const std::size_t count = manifest.disks.size();
  bool tracked = manifest.disks == draft_.manifest.disks;
  for (std::size_t disk = 0; disk < count; ++disk) tracked = tracked && snapshot.is_tracked(disk);
  if (!tracked) draft_.begin_scan(manifest);
  if (!tracked && draft_.mark != 0) platform_.record("replication.resync", {{"vm", source_.vm.text}});
  draft_.manifest = manifest;
  for (std::size_t disk = 0; disk < count; ++disk) co_await add_changes(snapshot, disk);
  read_deadline_ = platform_.now() + snapshot_time;
  for (std::size_t disk = 0; disk < count; ++disk) co_await read_disk(snapshot, disk, true);
  // Changed chunks come last, because they may change again during a long scan.
  for (std::size_t disk = 0; disk < count && !draft_.is_scanning(); ++disk) co_await read_disk(snapshot, disk, false);
}

// Changes beyond the scan's position do not matter: the scan will read them.
Task<void> Pass::add_changes(replication::Snapshot& snapshot, std::size_t disk) {
  DiskDraft& state = draft_.disks[disk];
  const std::uint64_t end = std::min(draft_.manifest.disks[disk].size.value, state.scanned * segment_size);
  for (std::uint64_t offset = 0; offset < end;) {
    const replication::ExtentPage page = co_await snapshot.changed(disk, offset);
    for (const replication::Extent& extent : page.extents)
      state.dirty.add(extent.offset / chunk_size, (std::min(extent.end(), end) + chunk_size - 1) / chunk_size);
    offset = page.end;
  }
}

bool Pass::may_read() const {
  return platform_.now() < read_deadline_ && !packs_.is_full() && !source_.must_yield() &&
         !platform_.maybe("replication.short_pass");
}

Task<void> Pass::read_disk(replication::Snapshot& snapshot, std::size_t disk, bool scanning) {
  DiskDraft& state = draft_.disks[disk];
  ChunkReader reader(platform_, repository_.cipher, {&snapshot, disk, draft_.manifest.disks[disk]});
  while ((scanning ? state.can_scan() : state.dirty.size() > 0) && may_read()) {
    std::vector<ChunkNumbers> batches;
    if (scanning)
      batches = co_await reader.allocated(state.scanned++);
    else
      batches.push_back(state.dirty.take_batch());
    for (ChunkNumbers& batch : batches) co_await store_chunks(disk, reader, std::move(batch));
  }
}

std::optional<BlobRef> Pass::find_stored(BlobId id) const {
  if (id == BlobId()) return BlobRef();
  if (const BlobRef* ref = index_.find(id); ref && draft_.may_refer_to(ref->pack)) return *ref;
  return {};
}

BlobRef Pass::store_blob(BlobId id, ByteSpan sealed) {
  if (const std::optional<BlobRef> stored = find_stored(id)) return *stored;
  const BlobRef ref = packs_.append(id, sealed);
  index_.add(ref);
  return ref;
}

Task<void> Pass::store_chunks(std::size_t disk, ChunkReader& reader, ChunkNumbers numbers) {
  const ChunkBatch batch = co_await reader.read(std::move(numbers));
  std::vector<BlobRef> refs;
  std::vector<std::pair<std::size_t, Salt>> missing;
  for (const BlobId id : batch.ids) {
    const std::optional<BlobRef> stored = find_stored(id);
    if (!stored) missing.emplace_back(refs.size(), repository_.new_salt());
    refs.push_back(stored.value_or(BlobRef()));
  }
  std::vector<ByteVector> sealed(refs.size());
  const std::function<void(std::size_t)> seal = [&](std::size_t number) {
    const auto& [i, salt] = missing[number];
    sealed[i] = repository_.cipher.seal(batch.chunk(i), serialize(batch.ids[i]), salt);
  };
  const Work each{WorkKind::zstd_encode, 3, Bytes(chunk_size)};
  co_await compute_each(platform_, missing.size(), each, seal);
  for (std::size_t i = 0; i < refs.size(); ++i) {
    if (!sealed[i].empty()) refs[i] = store_blob(batch.ids[i], sealed[i]);
    const std::size_t segment = batch.numbers[i] / segment_chunks;
    if (updates_.empty() || updates_.back().disk != disk || updates_.back().segment != segment)
      updates_.push_back({disk, segment});
    updates_.back().chunks.emplace_back(batch.numbers[i] % segment_chunks, refs[i]);
  }
  co_await packs_.flush_if_large(*uploads_);
}

Task<void> Pass::store_segment(std::size_t update) {
  BlobRef& slot = draft_.disks[updates_[update].disk].segments[updates_[update].segment];
  Segment segment = co_await repository_.read_segment(slot);
  for (const auto& [chunk, ref] : updates_[update].chunks) draft_.assign(segment[chunk], ref);
  for (const BlobRef& chunk : segment) index_.add(chunk);
  if (std::ranges::all_of(segment, &BlobRef::is_hole)) co_return draft_.assign(slot, BlobRef());
  BlobId id;
  ByteVector sealed;
  std::function<WorkList()> job = [&, salt = repository_.new_salt()] {
    const ByteVector plain = serialize(segment);
    id = repository_.cipher.id_of(plain);
    sealed = repository_.cipher.seal(plain, serialize(id), salt);
    return WorkList{{WorkKind::zstd_encode, 3, Bytes(plain.size())}};
  };
  co_await platform_.compute().run("archive", std::move(job));
  draft_.assign(slot, store_blob(id, sealed));
  co_await packs_.flush_if_large(*uploads_);
}

}  // namespace dwcp::archive
