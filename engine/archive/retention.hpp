// Which points an archive keeps. Ages come from PointEntry::clock, never from a wall clock. Pure.
#pragma once

#include <set>

#include "engine/archive/format.hpp"

namespace dwcp::archive {

// The newest points stay whatever their age. Only a `keep` of 0, which asks for no history, leaves a single one.
constexpr std::size_t points_min = 3, points_max = 240;

// How many of the oldest entries have expired when the archive's clock shows `now`.
std::size_t count_expired(const std::vector<PointEntry>& catalog, Duration keep, Duration now);
// Drops expired points that are not pinned, thins out the rest to `points_max`, and drops the packs of both.
void apply_retention(Point& point, Duration keep, const std::set<Sequence>& pinned);
// Drops the packs that no point of the catalog refers to.
void drop_unused_packs(Point& point);

}  // namespace dwcp::archive
