#include "engine/archive/pass.hpp"

#include "engine/archive/parallel.hpp"

namespace dwcp::archive {
namespace {

constexpr std::size_t segments_indexed_ahead = 96;  // a tenth of the BlobIndex

}  // namespace

Task<void> Pass::run(replication::Mark committed) {
  co_await index_previous_segments();
  draft_.entry.time = platform_.wall_time();
  replication::SnapshotPass pass(platform_, hypervisor_, source_, *this);
  co_await pass.run(replication::SnapshotPass::Series::bucket, draft_.mark, committed);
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

Task<void> Pass::store(replication::SnapshotPass& pass) {
  draft_.mark = source_.last_snapshot.mark;
  draft_.entry.quiesced = source_.last_snapshot.quiesced;
  std::vector<SegmentPlace> places;
  for (const auto& [place, update] : updates_) places.push_back(place);
  const IndexedTask store_one = [&](std::size_t i) { return store_segment(places[i]); };
  co_await for_each_index(platform_, places.size(), small_requests_at_once, store_one);
  co_await packs_.flush(pass.uploads());
}

Task<void> Pass::read(replication::SnapshotPass& pass) {
  uploads_ = &pass.uploads();
  const replication::Snapshot& snapshot = pass.snapshot();
  const Manifest& manifest = snapshot.manifest();
  if (disks_size(manifest) > disks_size_max)
    throw Error(ErrorKind::not_supported,
                "the guest's disks exceed " + to_string(disks_size_max) + "; replicate it to a host");
  const std::size_t count = manifest.disks.size();
  bool tracked = manifest.disks == draft_.manifest.disks;
  for (std::size_t disk = 0; disk < count; ++disk) tracked = tracked && snapshot.is_tracked(disk);
  if (!tracked) draft_.begin_scan(manifest);
  if (!tracked && draft_.mark != 0) platform_.record("replication.resync", {{"vm", source_.vm.text}});
  draft_.manifest = manifest;
  for (std::size_t disk = 0; disk < count; ++disk) {
    DiskDraft& state = draft_.disks[disk];
    const std::function<void(replication::Extent)> add = [&state](replication::Extent extent) {
      state.dirty.add(extent.offset / chunk_size, (extent.end() + chunk_size - 1) / chunk_size);
    };
    // Changes beyond the scan's position do not matter: the scan will read them.
    co_await pass.list_changes(disk, std::min(manifest.disks[disk].size.value, state.scanned * segment_size), add);
  }
  for (std::size_t disk = 0; disk < count; ++disk) co_await read_disk(pass, disk, true);
  // Changed chunks come last, because they may change again during a long scan.
  for (std::size_t disk = 0; disk < count && !draft_.is_scanning(); ++disk) {
    co_await clear_holes(pass, disk);
    co_await read_disk(pass, disk, false);
  }
}

Task<void> Pass::clear_holes(replication::SnapshotPass& pass, std::size_t disk) {
  DiskDraft& state = draft_.disks[disk];
  const std::vector<replication::Extent> holes = co_await pass.take_holes(disk, state.dirty.blocks(), chunk_size);
  for (const replication::Extent& hole : holes)
    for (std::uint64_t chunk = hole.offset / chunk_size, end = hole.end() / chunk_size; chunk < end;) {
      const std::size_t segment = chunk / segment_chunks;
      const std::uint64_t stop = std::min(end, (segment + 1) * segment_chunks);
      if (!state.segments[segment].is_hole())
        for (auto& cleared = updates_[{disk, segment}].cleared; chunk < stop; ++chunk)
          cleared.set(chunk % segment_chunks);
      chunk = stop;
    }
}

Task<void> Pass::read_disk(replication::SnapshotPass& pass, std::size_t disk, bool scanning) {
  DiskDraft& state = draft_.disks[disk];
  ChunkReader reader(platform_, repository_.cipher, {&pass.snapshot(), disk, draft_.manifest.disks[disk]});
  while ((scanning ? state.can_scan() : state.dirty.size() > 0) && pass.may_read()) {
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
    updates_[{disk, batch.numbers[i] / segment_chunks}].chunks.emplace_back(batch.numbers[i] % segment_chunks, refs[i]);
  }
  co_await packs_.flush_if_large(*uploads_);
}

Task<void> Pass::store_segment(SegmentPlace place) {
  BlobRef& slot = draft_.disks[place.first].segments[place.second];
  const SegmentUpdate& update = updates_.at(place);
  Segment segment = co_await repository_.read_segment(slot);
  for (std::size_t chunk = 0; chunk < segment_chunks; ++chunk)
    if (update.cleared[chunk]) draft_.assign(segment[chunk], BlobRef());
  for (const auto& [chunk, ref] : update.chunks) draft_.assign(segment[chunk], ref);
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
