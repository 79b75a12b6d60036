#include "engine/archive/retention.hpp"

namespace dwcp::archive {
namespace {

// Drops the point that leaves the smallest gap for its age, so that recent points stay dense.
bool drop_one(std::vector<PointEntry>& catalog, const std::set<Sequence>& pinned) {
  const auto gap = [&](auto entry) {
    return to_seconds(entry[1].clock - entry[-1].clock) /
           std::max(1.0, to_seconds(catalog.back().clock - entry->clock));
  };
  auto best = catalog.end();
  for (auto entry = catalog.begin() + 1; entry + points_min != catalog.end(); ++entry)
    if (!pinned.contains(entry->sequence) && (best == catalog.end() || gap(entry) < gap(best))) best = entry;
  if (best == catalog.end()) return false;
  catalog.erase(best);
  return true;
}

}  // namespace

std::size_t count_expired(const std::vector<PointEntry>& catalog, Duration keep, Duration now) {
  const std::size_t always_kept = keep == Duration(0) ? 1 : points_min;
  std::size_t count = 0;
  while (count + always_kept < catalog.size() && now - catalog[count].clock >= keep) ++count;
  return count;
}

void apply_retention(Point& point, Duration keep, const std::set<Sequence>& pinned) {
  std::vector<PointEntry>& catalog = point.catalog;
  const Sequence oldest_kept = catalog[count_expired(catalog, keep, catalog.back().clock)].sequence;
  std::erase_if(catalog, [&](const PointEntry& entry) {
    return entry.sequence < oldest_kept && !pinned.contains(entry.sequence);
  });
  while (catalog.size() > points_max && drop_one(catalog, pinned)) {
  }
  drop_unused_packs(point);
}

void drop_unused_packs(Point& point) {
  std::erase_if(point.packs, [&](const PackUse& pack) {
    const auto user = std::ranges::lower_bound(point.catalog, pack.id.first, {}, &PointEntry::sequence);
    return user == point.catalog.end() || user->sequence > pack.last;
  });
}

}  // namespace dwcp::archive
