#include "engine/archive/head.hpp"

#include <set>

#include "engine/archive/parallel.hpp"
#include "engine/archive/retention.hpp"

namespace dwcp::archive {
namespace {

constexpr unsigned head_attempts = 5;

// A listing that omits the newest points would make an older one the head, and the omitted ones garbage.
Task<std::vector<Sequence>> find_points(const Repository& repository, Sequence known) {
  const std::vector<Sequence> first = co_await repository.list_points();
  const std::vector<Sequence> second = co_await repository.list_points();
  std::set<Sequence> found(first.begin(), first.end());
  found.insert(second.begin(), second.end());
  for (Sequence next = std::max(known, found.empty() ? 1 : *found.rbegin() + 1); next != 0; ++next) {
    const std::optional<Slice> stored = co_await repository.client.get(repository.point_name(next));
    if (!stored) break;
    found.insert(next);
  }
  co_return std::vector<Sequence>(found.begin(), found.end());
}

// None if a point is missing and `may_be_pruned`, because a writer has probably added a newer one.
Task<std::optional<Head>> newest_readable(const Repository& repository, const std::vector<Sequence>& stored,
                                          bool may_be_pruned) {
  Head head;
  if (!stored.empty()) head.newest = stored.back();
  auto sequence = stored.rbegin();
  std::set<Sequence> unread;
  for (; sequence != stored.rend() && head.point.sequence() == 0; ++sequence) {
    try {
      std::optional<Point> point = co_await repository.read_point(*sequence);
      if (!point && may_be_pruned) co_return std::nullopt;
      if (!point) throw repository.damaged(repository.point_name(*sequence), "listed, but missing");
      head.point = std::move(*point);
    } catch (const Error& error) {
      if (error.code() != Errc::checksum_mismatch) throw;
      if (head.damage.empty()) head.damage = error.detail();
      unread.insert(*sequence);
    }
  }
  co_await adopt_unread_points(repository, head.point);
  unread.insert(head.point.unread.begin(), head.point.unread.end());
  head.point.unread.assign(unread.begin(), unread.end());
  co_return head;
}

// Its age is unknown, so it counts as no older than its successor.
void insert_point(Point& head, const Point& found) {
  PointEntry entry = found.catalog.back();
  const auto successor = std::ranges::lower_bound(head.catalog, entry.sequence, {}, &PointEntry::sequence);
  entry.clock = successor->clock;
  head.catalog.insert(successor, entry);
  std::map<PackId, PackUse> packs;
  for (const PackUse& pack : found.packs)
    if (pack.last == entry.sequence) packs[pack.id] = pack;
  for (const PackUse& pack : head.packs)
    if (PackUse& merged = packs[pack.id]; pack.last >= merged.last) merged = pack;
  head.packs.clear();
  for (const auto& [id, pack] : packs) head.packs.push_back(pack);
}

}  // namespace

Task<Head> read_head(const Repository& repository, Sequence known) {
  std::vector<Sequence> previous;
  for (unsigned attempt = 1; attempt <= head_attempts; ++attempt) {
    const std::vector<Sequence> stored = co_await find_points(repository, known);
    std::optional<Head> head = co_await newest_readable(repository, stored, stored != previous);
    previous = stored;
    if (!head) continue;
    co_await drop_deleted_points(repository, *head, stored);
    co_return std::move(*head);
  }
  throw Error(Errc::unreachable,
              "the points of guest " + repository.uuid + " expire faster than they can be read; raise --keep");
}

Task<void> drop_deleted_points(const Repository& repository, Head& head, std::vector<Sequence> stored) {
  std::vector<PointEntry>& catalog = head.point.catalog;
  if (catalog.empty()) co_return;
  std::set<Sequence> gone;
  const IndexedTask confirm = [&](std::size_t i) -> Task<void> {
    if (std::ranges::binary_search(stored, catalog[i].sequence)) co_return;
    const bool exists = co_await repository.client.exists(repository.point_name(catalog[i].sequence));
    if (!exists) gone.insert(catalog[i].sequence);
  };
  co_await for_each_index(repository.client.platform(), catalog.size() - 1, small_requests_at_once, confirm);
  std::erase_if(catalog, [&](const PointEntry& entry) { return gone.contains(entry.sequence); });
  for (const Sequence sequence : gone)
    (sequence < catalog.front().sequence ? head.pruned : head.lost).push_back(sequence);
  drop_unused_packs(head.point);
}

Task<void> adopt_unread_points(const Repository& repository, Point& point) {
  if (point.unread.empty()) co_return;
  const std::vector<Sequence> candidates = point.unread;
  const std::vector<std::string> packs = co_await repository.client.list(repository.packs_directory());
  const IndexedTask retry = [&](std::size_t i) -> Task<void> {
    const Sequence sequence = candidates[i];
    if (sequence >= point.sequence()) co_return;
    try {
      const std::optional<Point> found = co_await repository.read_point(sequence);
      const auto is_missing = [&](const PackUse& pack) {
        return pack.last == sequence && !std::ranges::binary_search(packs, name_of(pack.id));
      };
      if (found && std::ranges::any_of(found->packs, is_missing)) co_return;
      if (found && !point.lists(sequence)) insert_point(point, *found);
      if (!found) {
        const std::vector<Sequence> stored = co_await repository.list_points();
        if (std::ranges::binary_search(stored, sequence)) co_return;
      }
      std::erase(point.unread, sequence);
    } catch (const Error& error) {
      if (error.code() != Errc::checksum_mismatch) throw;
    }
  };
  constexpr std::size_t points_at_once = 4;
  co_await for_each_index(repository.client.platform(), candidates.size(), points_at_once, retry);
}

}  // namespace dwcp::archive
