// Deletes what an archive does not need. It writes nothing, so it works in a full bucket, and it needs no lock;
// docs/archive-format.md says why.
#pragma once

#include "engine/archive/pins.hpp"

namespace dwcp::archive {

struct PruneResult {
  std::size_t points = 0, packs = 0;  // deleted
  std::size_t undeleted = 0;          // objects that should be gone
  std::string refusal = {};           // why they are not
};

// One run. A denied or ignored deletion is counted, not thrown.
class Pruner {
 public:
  // The references outlive this object. A dry run only counts.
  Pruner(const Repository& repository, PinReader& pins, bool dry_run = false)
      : repository_(repository), pins_(pins), dry_run_(dry_run) {}

  // Deletes the `count` oldest points of `head`, up to the first that is pinned or stays, and drops them from `head`.
  Task<void> expire(Point& head, std::size_t count);
  // Deletes the points of `head.unread`, and drops them from `head`.
  Task<void> discard_unread(Point& head);
  // Deletes those of the listed objects that `head` and later points cannot need. `head` is a committed point.
  Task<void> sweep(const Point& head, std::vector<Sequence> points, std::vector<std::string> packs);
  // `names` are ordered oldest first, because an immutable bucket releases them in that order. Returns how many are
  // gone.
  Task<std::size_t> remove(std::string directory, std::vector<std::string> names);

  const PruneResult& result() const { return result_; }

 private:
  Task<bool> remove_one(std::string name);

  const Repository& repository_;
  PinReader& pins_;
  const bool dry_run_;
  PruneResult result_;
};

}  // namespace dwcp::archive
