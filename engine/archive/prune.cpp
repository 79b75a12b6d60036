#include "engine/archive/prune.hpp"

#include "engine/archive/parallel.hpp"
#include "engine/archive/retention.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::archive {

// A gateway or a policy may acknowledge a deletion and keep the object.
Task<bool> Pruner::remove_one(std::string name) {
  if (dry_run_) co_return true;
  const Client& client = repository_.client;
  Failure failure = co_await replication::attempt(client.remove(name));
  if (failure.code == Errc::unreachable) throw Error(failure);
  if (!failure.code) {
    const ByteRange first_byte{0, 1};
    const std::optional<Slice> left = co_await client.get(name, first_byte);
    if (!left) co_return true;
    failure.detail = "the server acknowledged the deletion of " + client.url_of(name) + ", but kept it";
  }
  if (result_.refusal.empty()) result_.refusal = failure.detail;
  co_return false;
}

Task<std::size_t> Pruner::remove(std::string directory, std::vector<std::string> names) {
  std::size_t removed = 0, refused_in_a_row = 0;
  const IndexedTask remove_next = [&](std::size_t index) -> Task<void> {
    if (refused_in_a_row >= small_requests_at_once) co_return;  // the younger ones would be refused too
    const bool gone = co_await remove_one(directory + names[index]);
    removed += gone ? 1 : 0;
    refused_in_a_row = gone ? 0 : refused_in_a_row + 1;
  };
  co_await for_each_index(repository_.client.platform(), names.size(), small_requests_at_once, remove_next);
  result_.undeleted += names.size() - removed;
  co_return removed;
}

// The newest stored point still lists these. Each is gone before its packs are, so a listed point is always complete.
Task<void> Pruner::expire(Point& head, std::size_t count) {
  if (count == 0) co_return;
  const std::set<Sequence> pinned = co_await pins_.read();
  for (; count > 0 && !pinned.contains(head.catalog.front().sequence); --count) {
    const bool gone = co_await remove_one(repository_.point_name(head.catalog.front().sequence));
    if (!gone) {
      result_.undeleted += count;
      break;
    }
    head.catalog.erase(head.catalog.begin());
    ++result_.points;
  }
  drop_unused_packs(head);
}

Task<void> Pruner::discard_unread(Point& head) {
  const std::vector<Sequence> unread = head.unread;
  for (const Sequence sequence : unread) {
    const bool gone = co_await remove_one(repository_.point_name(sequence));
    ++(gone ? result_.points : result_.undeleted);
    if (gone) std::erase(head.unread, sequence);
  }
}

Task<void> Pruner::sweep(const Point& head, std::vector<Sequence> points, std::vector<std::string> packs) {
  // A reader may have pinned a point just before it expired. Like an unread point, it may use any pack up to its
  // number.
  std::set<Sequence> held = co_await pins_.read();
  std::erase_if(held, [&](Sequence sequence) { return head.lists(sequence); });
  held.insert(head.unread.begin(), head.unread.end());

  std::vector<std::string> unlisted;
  for (const Sequence sequence : points)
    if (sequence < head.sequence() && !head.lists(sequence) && !held.contains(sequence))
      unlisted.push_back(name_of(sequence));
  result_.points += co_await remove(repository_.points_directory(), std::move(unlisted));

  std::set<std::string> needed;
  for (const PackUse& pack : head.packs) needed.insert(name_of(pack.id));
  const Sequence held_up_to = held.empty() ? 0 : *held.rbegin();
  std::erase_if(packs, [&](const std::string& name) {
    const Sequence first = sequence_in(name);
    return first <= held_up_to || first > head.sequence() || needed.contains(name);  // higher: an upload in progress
  });
  result_.packs += co_await remove(repository_.packs_directory(), std::move(packs));
  co_await remove(repository_.pins_directory(), pins_.expired());
}

}  // namespace dwcp::archive
