#include "engine/replication/round.hpp"

#include "engine/replication/attempt.hpp"
#include "engine/replication/cache_lookup.hpp"
#include "engine/replication/zero_ranges.hpp"

namespace dwcp::replication {
namespace {

constexpr Duration verification_step = std::chrono::seconds(1);
constexpr Bytes lookup_worthwhile = KiB(128);  // encoded; less is not worth a round trip of lag

}  // namespace

Task<Slice> Round::call(RequestKind kind, ByteVector body) {
  source_.status.sent += Bytes(body.size());
  const bool bulk = syncing_ && (kind == RequestKind::data || kind == RequestKind::lookup);
  return link_.call({0, kind, source_.uuid, id_}, std::move(body), bulk);
}

Task<void> Round::send(RequestKind kind, ByteVector body) {
  source_.check_turn();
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

Task<void> Round::begin(Epoch epoch) {
  const TimePoint asked = platform_.now();
  const Slice reply = co_await call(RequestKind::begin, serialize(epoch));
  began_ = platform_.now();
  head_ = deserialize<ReplicaHead>(reply.bytes()).value();
  source_.point_found(head_.mark, asked - std::clamp<Duration>(head_.age, Duration(0), std::chrono::years(100)));
}

// Outside the round, so that an older agent's error does not end it.
Task<void> Round::ask_departure() {
  // The former host knows the answer only once it has exported the marks, which is after the guest has resumed here.
  co_await hypervisor_.await_marks(source_.vm);
  const RequestHeader header{0, RequestKind::departure, source_.uuid};
  const Slice reply = co_await link_.call(header, ByteVector(), false);
  departure_ = deserialize<Mark>(reply.bytes()).value();
}

Task<Progress> Round::advance(std::uint64_t after_sequence) {
  if (mark_ == 0 && head_.mark == 0 && head_.extension) co_await attempt(ask_departure());
  co_await run_pass();
  if (is_comparing() || source_.status.backlog > Bytes(0))
    co_return syncing_ ? Progress::syncing : Progress::catching_up;
  const Instant& last = source_.last_snapshot;
  Commit commit{last.mark, last.time - began_, last.quiesced};
  if (head_.extension) commit.after_sequence = after_sequence;
  co_await send(RequestKind::commit, serialize(commit));
  source_.point_added();
  advance_verification();
  co_return Progress::committed;
}

Task<void> Round::fetch_digests(DiskWork& disk) {
  DigestRequest request{disk.layout.name, disk.compared, disk.verifying ? verification_step : snapshot_time / 2};
  if (head_.extension) request.allow_stored = !disk.verifying;
  if (disk.is_tracked_since_departure) request.tracked_since = departure_;
  const Slice reply = co_await call(RequestKind::digests, serialize(request));
  disk.window = deserialize<DigestWindow>(reply.bytes()).value();
  if (disk.window.end <= disk.compared || disk.window.end > disk.compare_end || disk.window.end % chunk_size != 0 ||
      !std::ranges::is_sorted(disk.window.digests, {}, &ChunkDigest::offset))
    throw Error(Errc::protocol_error, "the replica's digests of disk '" + disk.layout.name + "' are invalid");
  if (disk.verifying) disk.compare_end = disk.window.end;
  if (disk.is_tracked_since_departure && disk.window.unchanged.value_or(false)) disk.compared = disk.window.end;
}

Task<void> Round::run_pass() {
  std::shared_ptr<void> slot;
  if (syncing_) slot = co_await link_.bulk_slot();
  for (DiskWork& disk : disks_)
    if (disk.is_comparing() && disk.compared >= disk.window.end) co_await fetch_digests(disk);
  upload_.emplace(platform_, hypervisor_, std::bind_front(&Round::send, this));
  SnapshotPass pass(platform_, hypervisor_, source_, *this);
  const Mark base = head_.mark != 0 ? head_.mark : departure_;
  co_await pass.run(SnapshotPass::Series::replica, mark_ != 0 ? mark_ : base, head_.mark);
  mark_ = source_.last_snapshot.mark;
  report_progress();
}

void Round::plan(const Snapshot& snapshot) {
  for (const DiskLayout& layout : snapshot.manifest().disks) {
    if (layout.encrypted && link_.session() && !link_.session()->peer().tls)
      throw Error(
          ErrorKind::unsafe,
          "disk '" + layout.name + "' is encrypted, and would be sent in plain text; turn security.plain_text off");
    DiskWork disk{layout, 0, round_up(layout.size.value, chunk_size)};
    if (const auto before = find_same_disk(head_.disks, layout); before && snapshot.is_tracked(disks_.size())) {
      const Bytes size = head_.disks[*before].size;  // added space need not be empty
      disk.compared =
          size == layout.size ? disk.compare_end : std::min(size, layout.size).value / chunk_size * chunk_size;
    }
    disk.is_tracked_since_departure = departure_ != 0 && snapshot.is_tracked(disks_.size());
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

Task<void> Round::read(SnapshotPass& pass) {
  Snapshot& snapshot = pass.snapshot();
  const Manifest& manifest = snapshot.manifest();
  if (mark_ == 0) plan(snapshot);
  if (!std::ranges::equal(manifest.disks, disks_, {}, {}, &DiskWork::layout))
    throw Error(ErrorKind::changed, "the guest's disks have changed; the round restarts");
  const std::uint64_t hash = hash_of(manifest);
  upload_->start(pass.uploads(), manifest, std::exchange(head_.manifest_hash, hash) != hash);

  std::vector<DiskView> views;
  for (DiskWork& disk : disks_) {
    const std::size_t index = views.size();
    views.push_back({&snapshot, index, disk.layout});
    const std::function<void(Extent)> add = std::bind_front(&BlockSet::add, &disk.dirty);
    if (snapshot.is_tracked(index))
      co_await pass.list_changes(index, disk.layout.size.value, add);
    else if (mark_ != 0)
      throw Error(ErrorKind::changed, "change tracking was interrupted; the round restarts");
  }
  for (const DiskView& view : views) co_await compare(pass, view);
  // Digests describe the replica without this round, so nothing may be sent ahead of the comparison.
  if (is_comparing()) co_return;
  for (const DiskView& view : views) co_await send_changes(pass, view);
}

// After the comparison and the search for holes, which both skip what the replica seems to have.
void Round::add_repairs(DiskWork& disk) {
  if (!head_.extension) return;
  const std::uint64_t size = disk.layout.size.value;
  for (Repair& repair : head_.extension->repairs)
    if (repair.disk == disk.layout.name)
      for (const Extent& extent : std::exchange(repair.extents, {})) {
        const std::uint64_t length = std::min(extent.length, size - std::min(size, extent.offset));
        disk.dirty.add({extent.offset, length});
        if (verification_) verification_->repaired += Bytes(length);
      }
}

Task<void> Round::send_changes(SnapshotPass& pass, DiskView view) {
  BlockSet& dirty = disks_[view.index].dirty;
  std::vector<Extent> holes = co_await pass.take_holes(view.index, dirty, block_size);
  co_await send_zeros(pass, disks_[view.index], std::move(holes));
  add_repairs(disks_[view.index]);
  while (!dirty.empty() && may_read(pass)) {
    Batch batch = co_await read_batch(platform_.compute(), view, dirty.take(batch_blocks));
    co_await upload_->push(std::move(batch));
  }
}

Task<void> Round::send_zeros(SnapshotPass& pass, DiskWork& disk, std::vector<Extent> extents) {
  if (head_.extension) {
    for (std::span<const Extent> rest = extents; !rest.empty();) {
      const auto part = rest.first(std::min(rest.size(), zero_extents_max));
      upload_->push_zeros({disk.layout.name, {part.begin(), part.end()}});
      rest = rest.subspan(part.size());
    }
    co_return;
  }
  BlockSet blocks;
  for (const Extent& extent : extents) blocks.add(extent);
  while (!blocks.empty() && may_read(pass)) {
    Batch batch = co_await take_zero_batch(platform_.compute(), disk.layout, blocks);
    co_await upload_->push(std::move(batch));
  }
  for (const Extent& rest : blocks.runs(0, disk.layout.size.value, block_size)) disk.dirty.add(rest);
}

Task<void> Round::compare(SnapshotPass& pass, DiskView view) {
  DiskWork& disk = disks_[view.index];
  ChunkScanner scanner(platform_.compute(), view, disk.compared, disk.window);
  while (!scanner.done() && may_read(pass)) {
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
    co_await upload_->push(std::move(batch));
  }
}

bool Round::may_read(const SnapshotPass& pass) {
  report_progress();
  return pass.may_read();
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
