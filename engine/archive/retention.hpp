// Which points an archive keeps, and the deletion of the rest. It needs no lock; docs/archive-format.md says why.
#pragma once

#include <set>

#include "engine/archive/repository.hpp"

namespace dwcp::archive {

constexpr std::size_t points_max = 240;

// Drops points from the catalog, and the packs that only they refer to. The newest point always stays.
void apply_retention(Point& point, Duration keep, const std::set<Sequence>& pinned);

// A pin protects a point for a day. This returns the pin's object name.
Task<std::string> write_pin(const Repository& repository, Sequence sequence);
// Also deletes expired pins.
Task<std::set<Sequence>> read_pins(const Repository& repository);

// Deletes what `head` does not need. `stored` was listed after `head` was committed, and ends with it.
// Throws Error(checksum_mismatch) if a pack of that point is missing.
Task<void> prune(const Repository& repository, const Point& head, std::vector<Sequence> stored);

}  // namespace dwcp::archive
