// One short snapshot of a round: reads what it can of a draft's backlog, and uploads it.
#pragma once

#include "engine/archive/pack_writer.hpp"

namespace dwcp::archive {

// A guest on its host.
struct Source {
  VmId vm;
  bool quiesce = false;
  std::function<bool()> must_yield = {};  // ends the pass early
  bool has_snapshot = false;
  Bytes sent{0};
};

class Pass {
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
        packs_(repository, hypervisor.spool_storage(), draft_, source.sent) {}

  // `committed` is the mark of the newest point.
  Task<void> run(replication::Mark committed);
  // After run() has succeeded. All that the draft refers to is in the bucket.
  Draft take_draft() { return std::move(draft_); }

 private:
  struct SegmentUpdate {
    std::size_t disk, segment;
    std::vector<std::pair<std::size_t, BlobRef>> chunks = {};
  };

  Task<void> index_previous_segments();
  Task<void> with_snapshot(replication::Mark committed, platform::Scope& scope);
  Task<void> read(replication::Snapshot& snapshot);
  Task<void> add_changes(replication::Snapshot& snapshot, std::size_t disk);
  Task<void> read_disk(replication::Snapshot& snapshot, std::size_t disk, bool scanning);
  Task<void> store_chunks(std::size_t disk, ChunkReader& reader, ChunkNumbers numbers);
  Task<void> store_segment(std::size_t update);
  std::optional<BlobRef> find_stored(BlobId id) const;
  BlobRef store_blob(BlobId id, ByteSpan sealed);
  bool may_read() const;

  const Repository& repository_;
  platform::Platform& platform_;
  replication::Replicating& hypervisor_;
  BlobIndex& index_;
  Source& source_;
  Draft draft_;
  PackWriter packs_;
  platform::Scope* uploads_ = nullptr;
  std::vector<SegmentUpdate> updates_;  // at most one per segment
  TimePoint read_deadline_;
};

}  // namespace dwcp::archive
