// The source's side of one round: from the replica's newest recovery point to the next.
//
// Like pre-copy, a round takes short snapshots until one of them covers all that is left. It starts from what the
// replica reports, so a failed round leaves nothing that the source must remember.
#pragma once

#include "engine/replication/status.hpp"
#include "engine/replication/upload.hpp"

namespace dwcp::replication {

// A verification advances by one digest window per round, so recovery points continue meanwhile.
struct Verification {
  std::size_t disk = 0;
  std::uint64_t offset = 0;
  Bytes repaired{0};
};

// One replicated guest on its host.
struct Source {
  VmId vm;
  std::string uuid;
  bool quiesce = false;
  std::function<bool()> must_yield = {};  // ends the round with Error(ownership_conflict)

  SourceStatus status = {};
  std::optional<TimePoint> newest_point = {};
  std::optional<Verification> verification = {};
  bool has_snapshot = false;
};

class Round {
 public:
  // The references outlive this object.
  Round(platform::Platform& platform, Replicating& hypervisor, Link& link, Source& source)
      : platform_(platform),
        hypervisor_(hypervisor),
        link_(link),
        source_(source),
        id_(random_id(platform)),
        verification_(source.verification) {}

  // Returns when the replica has a new recovery point.
  Task<void> run(Epoch epoch);

 private:
  struct DiskWork {
    DiskLayout layout;
    std::uint64_t compared = 0, compare_end = 0;
    bool verifying = false;
    DigestWindow window = {};
    BlockSet dirty = {};
    bool is_comparing() const { return compared < compare_end; }
  };

  Task<Slice> call(RequestKind kind, ByteVector body);
  Task<void> send(RequestKind kind, ByteVector body);
  Task<void> send_uncached(Batch batch);
  Task<void> fetch_digests(DiskWork& disk);
  Task<void> pass();
  Task<void> with_snapshot(Upload& upload, platform::Scope& scope);
  Task<void> read(Snapshot& snapshot, Upload& upload, platform::Scope& scope);
  void plan(const Snapshot& snapshot);
  Task<void> compare(DiskView view, Upload& upload);
  bool may_read(const Upload& upload);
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
  Mark mark_ = 0;  // of the last snapshot
  TimePoint taken_at_, read_deadline_;
  bool quiesced_ = false, syncing_ = false;
};

}  // namespace dwcp::replication
