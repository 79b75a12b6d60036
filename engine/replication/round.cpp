#include "engine/replication/round.hpp"

#include "engine/replication/attempt.hpp"
#include "engine/replication/cache_lookup.hpp"

namespace dwcp::replication {
namespace {

constexpr Duration snapshot_time = std::chrono::seconds(10);  // libvirt makes other jobs wait for 30 s at most
constexpr Duration verification_step = std::chrono::seconds(1);
constexpr Bytes lookup_worthwhile = KiB(128);  // encoded; less is not worth a round trip of lag

Error yielded() { return {Errc::ownership_conflict, "a migration is in progress"}; }

Task<void> add_changes(Snapshot& snapshot, std::size_t disk, BlockSet& dirty) {
  const std::uint64_t size = snapshot.manifest().disks[disk].size.value;
  for (std::uint64_t offset = 0; offset < size;) {
    const ExtentPage page = co_await snapshot.changed(disk, offset);
    for (const Extent& extent : page.extents)
      if (extent.offset < size) dirty.add({extent.offset, std::min(extent.length, size - extent.offset)});
    offset = page.end;
  }
}

}  // namespace

Task<Slice> Round::call(RequestKind kind, ByteVector body) {
  source_.status.sent += Bytes(body.size());
  const bool bulk = syncing_ && (kind == RequestKind::data || kind == RequestKind::lookup);
  return link_.call({0, kind, source_.uuid, id_}, std::move(body), bulk);
}

Task<void> Round::send(RequestKind kind, ByteVector body) {
  if (source_.must_yield()) throw yielded();
  if (kind == RequestKind::data && head_.has_cache && (syncing_ || Bytes(body.size()) >= lookup_worthwhile)) {
    Batch batch = deserialize<Batch>(std::exchange(body, {})).value();
    co_return co_await send_uncached(std::move(batch));
  }
  co_await call(kind, std::move(body));
}

// This follows the spool, so that no snapshot waits for a lookup.
Task<void> Round::send_uncached(Batch batch) {
  const DiskLayout disk =
      std::ranges::find(disks_, batch.disk, [](const DiskWork& work) { return work.layout.name; })->layout;
  const SendLookup look_up = std::bind_front(&Round::call, this, RequestKind::lookup);
  std::optional<Batch> rest = std::move(batch);
  if (!disk.encrypted) rest = co_await skip_cached(platform_.compute(), disk, std::move(*rest), look_up);
  if (rest) co_await call(RequestKind::data, serialize(*rest));
}

Task<void> Round::run(Epoch epoch) {
  const TimePoint asked = platform_.now();
  const Slice reply = co_await call(RequestKind::begin, serialize(epoch));
  const TimePoint began = platform_.now();
  head_ = deserialize<ReplicaHead>(reply.bytes()).value();
  if (head_.mark == 0)
    source_.newest_point.reset();
  else if (!source_.newest_point)
    source_.newest_point = asked - std::clamp<Duration>(head_.age, Duration(0), std::chrono::years(100));

  do {
    co_await pass();
  } while (is_comparing() || source_.status.backlog > Bytes(0));
  const Commit commit{mark_, taken_at_ - began, quiesced_};
  co_await send(RequestKind::commit, serialize(commit));
  source_.newest_point = taken_at_;
  ++source_.status.points;
  advance_verification();
}

Task<void> Round::fetch_digests(DiskWork& disk) {
  const DigestRequest request{disk.layout.name, disk.compared, disk.verifying ? verification_step : snapshot_time / 2};
  const Slice reply = co_await call(RequestKind::digests, serialize(request));
  disk.window = deserialize<DigestWindow>(reply.bytes()).value();
  if (disk.window.end <= disk.compared || disk.window.end > disk.compare_end || disk.window.end % chunk_size != 0 ||
      !std::ranges::is_sorted(disk.window.digests, {}, &ChunkDigest::offset))
    throw Error(Errc::protocol_error, "the replica's digests of disk '" + disk.layout.name + "' are invalid");
  if (disk.verifying) disk.compare_end = disk.window.end;
}

Task<void> Round::pass() {
  std::shared_ptr<void> slot;
  if (syncing_) slot = co_await link_.bulk_slot();
  for (DiskWork& disk : disks_)
    if (disk.is_comparing() && disk.compared >= disk.window.end) co_await fetch_digests(disk);
  if (source_.must_yield()) throw yielded();

  Upload upload(platform_, hypervisor_, std::bind_front(&Round::send, this));
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) {
    return with_snapshot(upload, scope);
  };
  source_.has_snapshot = true;
  const Failure failure = co_await attempt(platform::in_scope(platform_, std::move(body)));
  source_.has_snapshot = false;
  co_await upload.finish();
  if (failure.code) throw Error(failure);
  source_.status.problem.clear();
  report_progress();
}

Task<void> Round::with_snapshot(Upload& upload, platform::Scope& scope) {
  const SnapshotOptions options{random_id(platform_), mark_ != 0 ? mark_ : head_.mark, head_.mark, source_.quiesce};
  taken_at_ = platform_.now();
  const std::shared_ptr<Snapshot> snapshot = co_await hypervisor_.snapshot(source_.vm, options);
  const Failure failure = co_await attempt(read(*snapshot, upload, scope));
  co_await snapshot->close();
  source_.has_snapshot = false;
  if (failure.code) throw Error(failure);
  mark_ = options.mark;
  quiesced_ = options.quiesce;
}

void Round::plan(const Snapshot& snapshot) {
  for (const DiskLayout& layout : snapshot.manifest().disks) {
    if (layout.encrypted && link_.session() && !link_.session()->peer().tls)
      throw Error(Errc::refused, "disk '" + layout.name +
                                     "' is encrypted, and would be sent in plain text; turn security.plain_text off");
    DiskWork disk{layout, 0, round_up(layout.size.value, chunk_size)};
    if (const auto before = find_same_disk(head_.disks, layout); before && snapshot.is_tracked(disks_.size())) {
      const Bytes size = head_.disks[*before].size;  // added space need not be empty
      disk.compared =
          size == layout.size ? disk.compare_end : std::min(size, layout.size).value / chunk_size * chunk_size;
    }
    disks_.push_back(std::move(disk));
  }
  syncing_ = is_comparing();
  if (syncing_) {
    verification_.reset();
    source_.status.state = SourceState::syncing;
    source_.status.resyncs += head_.mark != 0 ? 1 : 0;
    if (head_.mark != 0) platform_.record("replication.resync", {{"vm", source_.vm.text}});
  } else if (verification_ && verification_->disk < disks_.size()) {
    disks_[verification_->disk].verifying = true;
    disks_[verification_->disk].compared = verification_->offset;
  }
}

Task<void> Round::read(Snapshot& snapshot, Upload& upload, platform::Scope& scope) {
  const Manifest& manifest = snapshot.manifest();
  if (manifest.uuid != source_.uuid) throw Error(Errc::not_found, "'" + source_.vm.text + "' is another guest now");
  if (mark_ == 0) plan(snapshot);
  if (!std::ranges::equal(manifest.disks, disks_, {}, {}, &DiskWork::layout))
    throw Error(Errc::ownership_conflict, "the guest's disks have changed; the round restarts");
  const std::uint64_t hash = hash_of(manifest);
  upload.start(scope, manifest, std::exchange(head_.manifest_hash, hash) != hash);

  std::vector<DiskView> views;
  for (DiskWork& disk : disks_) {
    const std::size_t index = views.size();
    views.push_back({&snapshot, index, disk.layout});
    if (snapshot.is_tracked(index))
      co_await add_changes(snapshot, index, disk.dirty);
    else if (mark_ != 0)
      throw Error(Errc::ownership_conflict, "change tracking was interrupted; the round restarts");
  }
  read_deadline_ = platform_.now() + snapshot_time;
  for (const DiskView& view : views) co_await compare(view, upload);
  // Digests describe the replica without this round, so nothing may be sent ahead of the comparison.
  if (is_comparing()) co_return;
  for (const DiskView& view : views) {
    for (BlockSet& dirty = disks_[view.index].dirty; !dirty.empty() && may_read(upload);) {
      Batch batch = co_await read_batch(platform_.compute(), view, dirty.take(batch_blocks));
      co_await upload.push(std::move(batch));
    }
  }
}

Task<void> Round::compare(DiskView view, Upload& upload) {
  DiskWork& disk = disks_[view.index];
  ChunkScanner scanner(platform_.compute(), view, disk.compared, disk.window);
  while (!scanner.done() && may_read(upload)) {
    ScannedChunks chunks = co_await scanner.next();
    disk.compared = scanner.position();
    std::vector<Extent> different;
    FieldWriter contents;
    for (std::size_t index = 0; index < chunks.digests.size(); ++index) {
      const Extent extent{chunks.digests[index].offset, chunk_size};
      const bool was_written = disk.dirty.remove(extent);
      if (disk.window.matches(chunks.digests[index])) continue;
      if (verification_ && !was_written) verification_->repaired += Bytes(chunk_size);
      different.push_back(extent);
      contents.put_bytes(chunks.contents.bytes().subspan(index * chunk_size, chunk_size));
    }
    if (different.empty()) continue;
    Batch batch =
        co_await encode_batch(platform_.compute(), disk.layout, std::move(different), Slice::adopt(contents.take()));
    co_await upload.push(std::move(batch));
  }
}

bool Round::may_read(const Upload& upload) {
  report_progress();
  return platform_.now() < read_deadline_ && !upload.is_full() && !source_.must_yield() &&
         !platform_.maybe("replication.short_pass");
}

void Round::report_progress() {
  SourceStatus& status = source_.status;
  status.backlog = status.compared = status.to_compare = Bytes(0);
  for (const DiskWork& disk : disks_) {
    status.backlog += disk.dirty.size();
    if (!syncing_) continue;
    status.compared += Bytes(disk.compared);
    status.to_compare += Bytes(disk.compare_end);
  }
}

void Round::advance_verification() {
  if (!verification_) return;
  Verification& next = source_.verification.emplace(*verification_);
  if (next.disk < disks_.size()) {
    next.offset = disks_[next.disk].compared;
    if (next.offset >= disks_[next.disk].layout.size.value) next = {next.disk + 1, 0, next.repaired};
  }
  if (next.disk < disks_.size()) return;
  source_.status.repaired = next.repaired;
  platform_.record("replication.verified", {{"vm", source_.vm.text}, {"repaired", next.repaired}});
  source_.verification.reset();
}

}  // namespace dwcp::replication
