// Moves a replica's images between recovery points. Every change is logged in the index first and can be repeated, so
// after settle() the images and their digests hold a whole point, wherever a crash has interrupted them.
#pragma once

#include "engine/replication/replica_images.hpp"

namespace dwcp::replication {

struct Retention {
  Duration time{0};
  Bytes space{0};
  bool is_binding = true;  // false: the limits may be outdated, so they drop no point
};

// Calls do not overlap.
class Replica {
 public:
  Replica(platform::Platform& platform, Replicating& hypervisor, ReplicaIndex index)
      : platform_(platform),
        hypervisor_(hypervisor),
        files_(platform, hypervisor, std::move(index)),
        images_(platform, hypervisor, files_) {}

  ReplicaFiles& files() { return files_; }
  ReplicaImages& checks() { return images_; }
  const ReplicaIndex& index() const { return files_.index(); }
  void retain(Retention retention) { retention_ = retention; }
  Duration clock() const { return files_.clock(); }
  // At least the point's true age, even if the wall clock was set back.
  Duration age(const StoredPoint& point) const;
  // Why the images cannot be trusted now; empty if nothing is known.
  std::string damage_report() const;
  // While the result is held, as by a drill, the images stay closed and new points stay pending.
  Task<std::shared_ptr<void>> freeze();
  bool is_frozen() const { return freeze_.use_count() > 1; }

  // Inspects the images, and applies what is outstanding. Points that turn out to be damaged are dropped, and that is
  // thrown. The point `wanted` is not thinned out or expired meanwhile.
  Task<void> settle(Mark wanted = 0);
  // With the layout of `manifest`, which must be the current point's if there is one.
  Task<std::shared_ptr<Images>> images(Manifest manifest);
  Task<void> close_images() { return images_.close(); }

  // Throws Error(checksum_mismatch) if this point needs a block that is known or suspected to be damaged.
  Task<void> require_intact(Mark point);
  // With DiskLayout::retired_image. Throws Error(not_found).
  Task<Manifest> manifest_of(Mark point);
  // Takes an overlay on the settled images back to a point. It has the disks of manifest_of() that point. Without an
  // overlay it only checks the logs.
  Task<void> undo(Images* overlay, Mark to);
  // Makes the images hold this point, and closes them. Other points may be dropped.
  Task<void> restore(Mark to);
  // Makes a copy of the images that holds this point, for Replicating::promote_copy(). All points remain.
  Task<void> restore_copy(Mark to, Duration time_limit);

  // Throws the failure of a log that has overflowed, once it `is_complete` or lacks more than the history could free.
  Task<void> check_overflow(const BatchLog& log, bool is_complete);
  // After that failure: drops the oldest points if the log fits then, because new points matter more.
  Task<void> make_room();
  Task<void> drop_oldest_point();
  // Stops listing the history's points from `begin` up to `end`.
  void mark_lost(ReplicaIndex& index, std::size_t begin, std::size_t end, const std::string& reason) const;
  // The same for the points that need a retired image, which is then forgotten.
  Task<void> give_up_image(ReplicaIndex& index, std::size_t retired, std::string reason);
  // The images remain as the start of a resync.
  Task<void> forget_points();
  Task<void> remove();

 private:
  Task<void> advance(Mark wanted);
  Task<void> apply_current(Manifest manifest);
  Task<void> rewind();
  Task<void> free_retired_image();
  Task<void> start_next_point(Mark wanted);
  Task<void> write_undo(ReplicaIndex& next, std::vector<CheckedImage> images, StoredPoint point);
  void prune(ReplicaIndex& index, Mark wanted) const;

  platform::Platform& platform_;
  Replicating& hypervisor_;
  ReplicaFiles files_;
  ReplicaImages images_;
  Retention retention_;
  Bytes lacking_{0};  // for the last complete log; 0: nothing, or not known
  std::shared_ptr<void> freeze_ = std::make_shared<bool>();
};

}  // namespace dwcp::replication
