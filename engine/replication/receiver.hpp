// The replica's side of a guest's rounds. The first copy goes straight to the images. Once there is a recovery point, a
// round is spooled until it commits.
#pragma once

#include "engine/cache/port.hpp"
#include "engine/replication/replica.hpp"

namespace dwcp::replication {

// Errors: protocol_error, or bad_value above the limits of Manifest.
Result<Manifest> parse_manifest(ByteSpan bytes);

// Calls do not overlap, with each other or with those of the replica.
class Receiver {
 public:
  // The references outlive this object.
  Receiver(platform::Platform& platform, Replicating& hypervisor, Replica& replica)
      : platform_(platform), hypervisor_(hypervisor), replica_(replica) {}

  // The caller has checked that the sender owns the guest under `epoch`. A failure ends the round. `extended`: the
  // sender's session has named a protocol revision.
  Task<ByteVector> handle(RequestHeader header, Slice body, Epoch epoch, bool extended = false);
  void end_round() { round_.reset(); }
  // For the next round. Null: none.
  void use_cache(std::shared_ptr<cache::Partition> partition) { next_cache_ = std::move(partition); }

 private:
  struct OpenRound {
    std::uint64_t id;
    Epoch epoch;
    TimePoint began;
    Mark base;  // 0: the first copy
    StoredPoint point = {};
    std::optional<Manifest> manifest = {};
    std::shared_ptr<BatchLog> spool = {};
    std::map<std::string, BlockSet> spooled = {};  // by disk: the blocks with data
    Bytes received{0};
    Bytes staged{0};  // encoded, with the blocks from the cache
    std::shared_ptr<cache::Partition> cached = {};
    std::vector<ImageState> images = {};  // of the first copy
    Mark departure = 0;                   // these two are Replicating's, from the demotion
    std::vector<std::string> unchanged = {};
  };

  Mark newest_mark() const { return replica_.index().newest() ? replica_.index().newest()->mark : 0; }
  Task<void> begin(std::uint64_t id, Epoch epoch, bool extended, ByteVector& reply);
  Task<void> settle_or_start_over();
  Task<void> dispatch(RequestKind kind, Slice body, ByteVector& reply);
  Task<void> take_manifest(Manifest manifest);
  Task<ByteVector> digests(DigestRequest request);
  Task<DigestWindow> scan(DiskView view, DigestRequest request, std::uint64_t end);
  Task<std::shared_ptr<DigestIndex>> first_digests(std::size_t disk);
  Task<void> take_batch(Batch batch);
  Task<void> take_zeros(Slice request);
  Task<void> look_up(Slice request, ByteVector& reply);
  Task<std::vector<DiskWrite>> stage(Batch batch);
  Task<void> commit(Commit commit);

  platform::Platform& platform_;
  Replicating& hypervisor_;
  Replica& replica_;
  std::optional<OpenRound> round_;
  std::shared_ptr<cache::Partition> next_cache_;
  unsigned failures_while_damaged_ = 0;
  std::pair<std::uint64_t, Failure> failed_round_;  // for its other requests in flight
};

}  // namespace dwcp::replication
