#include "engine/archive/retention.hpp"

#include <charconv>

#include "engine/archive/parallel.hpp"

namespace dwcp::archive {
namespace {

constexpr std::chrono::hours pin_lifetime{24};

// Drops the point that leaves the smallest gap for its age, so that recent points stay dense.
bool drop_one(std::vector<PointEntry>& catalog, const std::set<Sequence>& pinned) {
  const auto gap = [&](auto entry) {
    return to_seconds(entry[1].time - entry[-1].time) / std::max(1.0, to_seconds(catalog.back().time - entry->time));
  };
  auto best = catalog.end();
  for (auto entry = catalog.begin() + 1; entry + 1 != catalog.end(); ++entry)
    if (!pinned.contains(entry->sequence) && (best == catalog.end() || gap(entry) < gap(best))) best = entry;
  if (best == catalog.end()) return false;
  catalog.erase(best);
  return true;
}

Task<void> remove_all(const Client& client, std::string directory, std::vector<std::string> names) {
  const IndexedTask remove = [&](std::size_t index) { return client.remove(directory + names[index]); };
  co_await for_each_index(client.platform(), names.size(), small_requests_at_once, remove);
}

}  // namespace

void apply_retention(Point& point, Duration keep, const std::set<Sequence>& pinned) {
  std::erase_if(point.catalog, [&, newest = point.catalog.back()](const PointEntry& entry) {
    return entry.sequence != newest.sequence && newest.time - entry.time >= keep && !pinned.contains(entry.sequence);
  });
  while (point.catalog.size() > points_max && drop_one(point.catalog, pinned)) {
  }
  std::erase_if(point.packs, [&](const PackUse& pack) {
    const auto user = std::ranges::lower_bound(point.catalog, pack.id.first, {}, &PointEntry::sequence);
    return user == point.catalog.end() || user->sequence > pack.last;
  });
}

Task<std::string> write_pin(const Repository& repository, Sequence sequence) {
  const WallTime expires = repository.client.platform().wall_time() + pin_lifetime;
  const std::string name = repository.pins_directory() + name_of(sequence) + "-" + to_hex(repository.new_salt()) + "-" +
                           std::to_string(expires.time_since_epoch().count());
  const Slice text = Slice::copy_of(as_bytes("pin\n"));
  co_await repository.client.put(name, text);
  co_return name;
}

Task<std::set<Sequence>> read_pins(const Repository& repository) {
  const std::vector<std::string> names = co_await repository.client.list(repository.pins_directory());
  std::set<Sequence> pinned;
  std::vector<std::string> expired;
  for (const std::string& name : names) {
    if (sequence_in(name) == 0) continue;
    std::int64_t expires = 0;
    std::from_chars(&name[name.rfind('-') + 1], name.data() + name.size(), expires);
    if (expires > repository.client.platform().wall_time().time_since_epoch().count())
      pinned.insert(sequence_in(name));
    else
      expired.push_back(name);
  }
  co_await remove_all(repository.client, repository.pins_directory(), std::move(expired));
  co_return pinned;
}

Task<void> prune(const Repository& repository, const Point& head, std::vector<Sequence> stored) {
  std::set<std::string> needed;
  for (const PackUse& pack : head.packs) needed.insert(name_of(pack.id));
  // A reader may have pinned a point just before the commit that dropped it.
  const std::set<Sequence> pinned = co_await read_pins(repository);
  std::vector<std::string> points;
  for (const Sequence sequence : stored) {
    if (std::ranges::binary_search(head.catalog, sequence, {}, &PointEntry::sequence)) continue;
    if (!pinned.contains(sequence)) {
      points.push_back(name_of(sequence));
      continue;
    }
    std::optional<Point> point;
    try {
      point = co_await repository.read_point(sequence);
    } catch (const Error& error) {
      if (error.code() != Errc::checksum_mismatch) throw;  // a damaged point is of no use to its reader
    }
    if (!point) continue;
    for (const PackUse& pack : point->packs) needed.insert(name_of(pack.id));
  }
  co_await remove_all(repository.client, repository.points_directory(), std::move(points));

  std::vector<std::string> packs = co_await repository.client.list(repository.packs_directory());
  for (const PackUse& pack : head.packs)
    if (pack.last == head.sequence() && !std::ranges::binary_search(packs, name_of(pack.id)))
      throw repository.damaged(repository.packs_directory() + name_of(pack.id), "missing");
  std::erase_if(packs, [&](const std::string& name) {
    const Sequence first = sequence_in(name);
    return first == 0 || first > head.sequence() || needed.contains(name);  // higher: an upload in progress
  });
  co_await remove_all(repository.client, repository.packs_directory(), std::move(packs));
}

}  // namespace dwcp::archive
