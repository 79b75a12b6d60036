// Moves a replica's images between recovery points. Every change is logged in the index first and can be repeated, so
// after settle() the images hold a whole point, wherever a crash has interrupted them.
#pragma once

#include "engine/replication/replica_files.hpp"

namespace dwcp::replication {

struct Retention {
  Duration time{0};
  Bytes space{0};
};

// Calls do not overlap.
class Replica {
 public:
  Replica(platform::Platform& platform, Replicating& hypervisor, ReplicaIndex index)
      : platform_(platform), hypervisor_(hypervisor), files_(platform, hypervisor, std::move(index)) {}

  ReplicaFiles& files() { return files_; }
  const ReplicaIndex& index() const { return files_.index(); }
  void retain(Retention retention) { retention_ = retention; }
  // While the result is held, as by a drill, the images stay closed and new points stay pending.
  Task<std::shared_ptr<void>> freeze();
  bool is_frozen() const { return freeze_.use_count() > 1; }

  // Applies what is outstanding. Points that turn out to be damaged are dropped, and that is thrown.
  Task<void> settle();
  // With the layout of `manifest`, which must be the current point's if there is one.
  Task<std::shared_ptr<Images>> images(Manifest manifest);
  Task<void> close_images();

  // Takes an overlay on the settled images back to a point. Without an overlay it only checks the logs.
  Task<void> undo(Images* overlay, Mark to);
  // Makes the images hold this point, and closes them. Other points may be dropped.
  Task<void> restore(Mark to);

  // For a full disk: new points matter more than old ones.
  Task<void> drop_oldest_point();
  // The images remain as the start of a resync.
  Task<void> forget_points();
  Task<void> remove();

 private:
  Task<void> advance();
  Task<void> start_next_point();
  Task<void> write_undo(StoredPoint& undo, StoredPoint next);
  Task<void> replay(StoredPoint point, Manifest manifest, Images* target, bool backwards);
  void prune(ReplicaIndex& index) const;

  platform::Platform& platform_;
  Replicating& hypervisor_;
  ReplicaFiles files_;
  Retention retention_;
  std::shared_ptr<Images> images_;
  std::vector<DiskLayout> layout_;  // of images_
  std::shared_ptr<void> freeze_ = std::make_shared<bool>();
};

}  // namespace dwcp::replication
