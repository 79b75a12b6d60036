// The writer's side of an archive's sequence of points: it continues from the newest, commits the next, and prunes.
// The bucket is the only durable state.
#pragma once

#include "engine/archive/claims.hpp"
#include "engine/archive/head.hpp"
#include "engine/archive/heartbeat.hpp"
#include "engine/archive/housekeeper.hpp"

namespace dwcp::archive {

// Only beat() may overlap other calls. If this writer is stale, the tasks change nothing, and throw Error(refused).
class Timeline {
 public:
  // The repository outlives this object.
  Timeline(const Repository& repository, VmId vm, Fence::Identity identity);

  // Reads the newest point, unless it is known.
  Task<void> refresh();
  // The same before an upload, for which it also claims the archive.
  Task<void> begin();
  // Commits `point`, which was drafted from newest() with next_sequence(), and returns its object's size.
  // Throws Error(checksum_mismatch) instead if one of its packs is missing.
  Task<Bytes> commit(Point point, Duration keep);
  // After a commit. A failure of this call or the next becomes a warning().
  Task<void> prune(Duration keep);
  // After a failed upload, because the bucket may be full. `in_use` names the packs of the draft.
  Task<void> make_room(Duration keep, std::set<std::string> in_use);
  Task<void> beat(Heartbeat heartbeat);

  const Point& newest() const { return head_.point; }
  Sequence next_sequence() const;
  // Changes when earlier drafts can no longer be committed.
  std::uint64_t generation() const { return generation_; }
  const std::string& stale_reason() const { return fence_.stale_reason(); }
  // A problem that does not stop new points; empty if there is none.
  std::string warning() const;

 private:
  Duration clock() const;
  Task<void> load_head();
  void set_head(Head head);
  Task<void> check_packs(const Point& point, const std::vector<std::string>& stored);
  void note_lost_points(Head& head);
  void note_damage(const std::string& reason);

  const Repository& repository_;
  platform::Platform& platform_;
  const VmId vm_;
  Fence fence_;
  PinReader pins_;
  HeartbeatWriter heartbeats_;
  Housekeeper housekeeper_;

  Head head_;
  TimePoint head_since_;
  std::uint64_t generation_ = 0;  // 0: the head has not been read
  Sequence drafted_epoch_ = 0;    // the claim under which begin() has read the head
  Sequence highest_ = 0;          // that this object has seen in use
  Listings listings_;             // from the last commit
  std::string damage_;
  TimePoint damage_until_;
};

}  // namespace dwcp::archive
