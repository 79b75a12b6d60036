// What an archive holds now, from its newest readable point. No single answer of the store removes a point from it.
#pragma once

#include "engine/archive/repository.hpp"

namespace dwcp::archive {

struct Head {
  Point point;          // the newest that is readable; its catalog is empty if there is none
  Sequence newest = 0;  // the highest number in use
  std::string damage;   // why these two differ
  // Points that were deleted after `point` was written. Pruning explains the oldest ones, but not those in `lost`.
  std::vector<Sequence> pruned, lost;
};

// `known` is the number of a point that has existed, or 0.
Task<Head> read_head(const Repository& repository, Sequence known = 0);

// Removes the entries whose objects are gone from `head.point`. `stored` is a listing of the points.
Task<void> drop_deleted_points(const Repository& repository, Head& head, std::vector<Sequence> stored);
// Moves the points of `point.unread` that can be read now into its catalog, and forgets those that are gone.
Task<void> adopt_unread_points(const Repository& repository, Point& point);

}  // namespace dwcp::archive
