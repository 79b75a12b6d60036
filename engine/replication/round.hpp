// The replica as a sink: the source's side of one round, from the replica's newest recovery point to the next.
//
// A round starts from what the replica reports, so a failed round leaves nothing that the source must remember.
#pragma once

#include "engine/replication/loop.hpp"
#include "engine/replication/snapshot_pass.hpp"
#include "engine/replication/upload.hpp"

namespace dwcp::replication {

class Round final : private PassSink {
 public:
  // The references outlive this object.
  Round(platform::Platform& platform, Replicating& hypervisor, Link& link, Source& source)
      : platform_(platform),
        hypervisor_(hypervisor),
        link_(link),
        source_(source),
        id_(random_id(platform)),
        verification_(source.verification) {}

  // Learns the replica's newest point. The round may be abandoned after this, or after any pass.
  Task<void> begin(Epoch epoch);
  // After begin(): the replica needs a round even if the guest has written nothing.
  bool is_requested() const { return head_.extension && head_.extension->needs_round; }
  // As Sink::advance(). The round is over after a commit or a failure. The parameter is that of Commit.
  Task<Progress> advance(std::uint64_t after_sequence = 0);

 private:
  struct DiskWork {
    DiskLayout layout;
    std::uint64_t compared = 0, compare_end = 0;
    bool verifying = false, is_tracked_since_departure = false;
    DigestWindow window = {};
    BlockSet dirty = {};
    bool is_comparing() const { return compared < compare_end; }
  };

  Task<void> read(SnapshotPass& pass) override;
  Task<void> finish() override { return upload_->finish(); }
  bool is_full() const override { return upload_->is_full(); }

  Task<Slice> call(RequestKind kind, ByteVector body);
  Task<void> send(RequestKind kind, ByteVector body);
  Task<void> send_uncached(Batch batch);
  Task<void> ask_departure();
  Task<void> fetch_digests(DiskWork& disk);
  Task<void> run_pass();
  void plan(const Snapshot& snapshot);
  Task<void> compare(SnapshotPass& pass, DiskView view);
  void add_repairs(DiskWork& disk);
  Task<void> send_changes(SnapshotPass& pass, DiskView view);
  Task<void> send_zeros(SnapshotPass& pass, DiskWork& disk, std::vector<Extent> extents);
  bool may_read(const SnapshotPass& pass);
  bool is_comparing() const { return std::ranges::any_of(disks_, &DiskWork::is_comparing); }
  void report_progress();
  void advance_verification();

  platform::Platform& platform_;
  Replicating& hypervisor_;
  Link& link_;
  Source& source_;
  const std::uint64_t id_;
  std::optional<Verification> verification_;
  ReplicaHead head_;
  std::vector<DiskWork> disks_;
  std::optional<Upload> upload_;  // of the current pass
  Mark mark_ = 0;                 // of the last pass
  Mark departure_ = 0;            // of a first copy: Replicating::departure_mark() on the replica's host
  TimePoint began_;
  bool syncing_ = false;
};

}  // namespace dwcp::replication
