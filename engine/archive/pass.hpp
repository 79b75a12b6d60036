// The bucket's side of one snapshot: reads what it can of a draft's backlog, and uploads it.
#pragma once

#include "engine/archive/pack_writer.hpp"
#include "engine/replication/snapshot_pass.hpp"

namespace dwcp::archive {

using Source = replication::Source;

class Pass final : private replication::PassSink {
 public:
  // The references outlive this object.
  Pass(const Repository& repository, replication::Replicating& hypervisor, BlobIndex& index, Source& source,
       Draft draft)
      : repository_(repository),
        platform_(repository.client.platform()),
        hypervisor_(hypervisor),
        index_(index),
        source_(source),
        draft_(std::move(draft)),
        packs_(repository, hypervisor.spool_storage(), draft_, source.status.sent) {}

  // `committed` is the mark of the newest point.
  Task<void> run(replication::Mark committed);
  // After run() has succeeded. All that the draft refers to is in the bucket.
  Draft take_draft() { return std::move(draft_); }

 private:
  using SegmentPlace = std::pair<std::size_t, std::size_t>;  // disk and segment
  struct SegmentUpdate {
    std::bitset<segment_chunks> cleared;
    std::vector<std::pair<std::size_t, BlobRef>> chunks;
  };

  Task<void> read(replication::SnapshotPass& pass) override;
  Task<void> store(replication::SnapshotPass& pass) override;
  Task<void> finish() override { return packs_.finish(); }
  bool is_full() const override { return packs_.is_full(); }

  Task<void> index_previous_segments();
  Task<void> clear_holes(replication::SnapshotPass& pass, std::size_t disk);
  Task<void> read_disk(replication::SnapshotPass& pass, std::size_t disk, bool scanning);
  Task<void> store_chunks(std::size_t disk, ChunkReader& reader, ChunkNumbers numbers);
  Task<void> store_segment(SegmentPlace place);
  std::optional<BlobRef> find_stored(BlobId id) const;
  BlobRef store_blob(BlobId id, ByteSpan sealed);

  const Repository& repository_;
  platform::Platform& platform_;
  replication::Replicating& hypervisor_;
  BlobIndex& index_;
  Source& source_;
  Draft draft_;
  PackWriter packs_;
  platform::Scope* uploads_ = nullptr;
  std::map<SegmentPlace, SegmentUpdate> updates_;
};

}  // namespace dwcp::archive
