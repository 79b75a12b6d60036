// Compares a replica's images with their digests, and reads its undo logs, in short steps between rounds. It stores the
// damage in the index, from where the next round repairs it. It also computes the digests that a replica lacks.
#pragma once

#include "engine/replication/replica.hpp"

namespace dwcp::replication {

// Calls do not overlap, with each other or with those of the replica.
class Scrubber {
 public:
  // The references outlive this object.
  Scrubber(platform::Platform& platform, Replica& replica) : platform_(platform), replica_(replica) {}

  // Whether a full check is older than `interval`. 0: never.
  bool is_due(Duration interval) const;
  // Starts a pass. One that checks a suspect replica continues instead, and so does a long one unless this is `urgent`.
  Task<void> start(bool urgent);
  // False without a pass, and while a pass waits for a drill or a repair.
  bool can_step() const;
  // Whether the pass has reached the undo logs, or ended.
  bool has_covered_images() const;
  // Reads a few MiB, or one undo log, and returns how much.
  Task<Bytes> step();

 private:
  const ReplicaIndex& index() const { return replica_.index(); }
  Task<Bytes> check_image(Manifest manifest);
  Task<Bytes> check_retired(Manifest manifest);
  Task<Bytes> check_log(Manifest manifest);
  Task<std::vector<Extent>> next_blocks(const CheckedImage& image, std::uint64_t limit);
  Task<std::vector<Extent>> find_damage(const Manifest& manifest, std::vector<Extent> extents);
  Task<void> save(ReplicaIndex next);

  platform::Platform& platform_;
  Replica& replica_;
  ScrubState position_;  // ahead of the stored one
  ExtentPage allocated_;
  TimePoint saved_at_;
  Bytes read_in_pass_{0};
};

}  // namespace dwcp::replication
