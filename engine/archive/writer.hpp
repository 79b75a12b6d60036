// Adds recovery points to one guest's archive. The bucket is the only durable state: a new Writer continues from it.
#pragma once

#include "engine/archive/pass.hpp"
#include "engine/archive/timeline.hpp"

namespace dwcp::archive {

// Calls do not overlap. After a failure, the next advance() keeps what earlier passes have uploaded.
class Writer {
 public:
  // The references outlive this object.
  Writer(const Repository& repository, replication::Replicating& hypervisor, BlobIndex& index, Source& source,
         Fence::Identity identity)
      : repository_(repository),
        hypervisor_(hypervisor),
        index_(index),
        source_(source),
        timeline_(repository, source.vm, std::move(identity)) {}

  // Reads the newest point, unless it is known.
  Task<void> refresh() { return timeline_.refresh(); }
  // Runs one pass. If that leaves no backlog, it commits a point, prunes, and returns true.
  // After a failure, it prunes what has expired, because the bucket may be full.
  // `keep` is asked just before points expire, because the operator may raise it during a pass.
  using Keep = std::function<Duration()>;
  Task<bool> advance(Keep keep);
  // Makes the next point a full upload that shares nothing with earlier ones.
  void distrust_stored_data(const std::string& reason);

  const Point& newest() const { return timeline_.newest(); }
  Timeline& timeline() { return timeline_; }
  const Timeline& timeline() const { return timeline_; }
  bool is_scanning() const { return draft_ && draft_->is_scanning(); }
  Bytes backlog() const { return draft_ ? draft_->backlog() : Bytes(0); }

 private:
  Task<bool> step(Keep keep);
  Task<void> plan_compaction(Draft& draft);
  Task<void> commit(Duration keep);

  const Repository& repository_;
  replication::Replicating& hypervisor_;
  BlobIndex& index_;
  Source& source_;
  Timeline timeline_;
  std::optional<Draft> draft_;
  std::uint64_t drafted_at_ = 0;  // the timeline's generation
  Bytes reported_{0};             // of the bytes sent
  TimePoint round_began_;
  bool distrusted_ = false;
};

}  // namespace dwcp::archive
