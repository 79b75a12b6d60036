#include "engine/archive/timeline.hpp"

#include "engine/archive/keyring.hpp"
#include "engine/archive/retention.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::archive {
namespace {

constexpr Duration damage_shown_for = std::chrono::hours(24);

Error overtaken() { return {ErrorKind::changed, "another writer has added later recovery points; the round restarts"}; }

}  // namespace

Timeline::Timeline(const Repository& repository, VmId vm, Fence::Identity identity)
    : repository_(repository),
      platform_(repository.client.platform()),
      vm_(vm),
      fence_(repository, vm, std::move(identity)),
      pins_(repository),
      heartbeats_(repository),
      housekeeper_(repository, std::move(vm), fence_, pins_) {}

// Time in which no writer ran does not count, because only a wall clock could measure it.
Duration Timeline::clock() const {
  return (head_.point.catalog.empty() ? Duration(0) : head_.point.catalog.back().clock) +
         (platform_.now() - head_since_);
}

// Each earlier writer may have one commit in flight. Skipping their numbers keeps two writers from ever creating the
// same point, so their safety does not depend on the store's conditional writes.
Sequence Timeline::next_sequence() const {
  const Sequence before = head_.point.claim.epoch, now = fence_.claim().epoch;
  return highest_ + 1 + (before != 0 && now > before ? now - before : 0);
}

void Timeline::set_head(Head head) {
  head_ = std::move(head);
  head_since_ = platform_.now();
  highest_ = std::max(highest_, head_.newest);
  ++generation_;
}

Task<void> Timeline::load_head() {
  if (generation_ != 0) {
    const std::vector<Sequence> stored = co_await repository_.list_points();
    if ((stored.empty() ? 0 : stored.back()) == head_.newest) co_return;
    co_await prepare_for_writing(repository_.client);
    if (repository_.is_outdated()) throw Error(ErrorKind::changed, "the bucket has been set up again");
  }
  Head head = co_await read_head(repository_, head_.newest);
  if (generation_ != 0 && head.newest == head_.newest) co_return;  // the listing was wrong
  if (head.newest < head_.newest) head.lost.push_back(head_.newest);
  note_lost_points(head);
  for (const Sequence sequence : head.point.unread)
    platform_.record("replication.archive_unreadable", {{"vm", vm_.text}, {"point", sequence}});
  set_head(std::move(head));
}

Task<void> Timeline::refresh() {
  co_await load_head();
  co_await fence_.check(head_.point.claim);
}

Task<void> Timeline::begin() {
  co_await refresh();
  co_await fence_.acquire();
  const Sequence epoch = fence_.claim().epoch;
  if (epoch == drafted_epoch_) co_return;
  co_await load_head();  // the previous writer prunes only after commits that precede the claim
  drafted_epoch_ = epoch;
  ++generation_;
}

Task<Bytes> Timeline::commit(Point point, Duration keep) {
  Listings listings;
  listings.packs = co_await repository_.client.list(repository_.packs_directory());
  listings.points = co_await repository_.list_points();
  if (!listings.points.empty() && listings.points.back() > head_.newest) throw overtaken();
  point.catalog.back().clock = clock();
  const TimePoint clock_read = platform_.now();
  point.unread = head_.point.unread;
  Head next;
  next.newest = point.sequence();
  next.point = std::move(point);
  co_await drop_deleted_points(repository_, next, listings.points);
  co_await adopt_unread_points(repository_, next.point);
  const std::set<Sequence> pinned = co_await pins_.read();
  apply_retention(next.point, keep, pinned);
  co_await check_packs(next.point, listings.packs);

  next.point.claim = co_await fence_.confirm();
  if (next.point.claim.epoch != drafted_epoch_) throw overtaken();
  const Bytes size = co_await repository_.create_point(next.point);
  // The number may have been free only because another writer has used and pruned it. Such a point is never listed.
  listings.points = co_await repository_.list_points();
  if (!listings.points.empty() && listings.points.back() > next.newest) throw overtaken();
  for (const Sequence sequence : listings.points)
    if (sequence > head_.newest && sequence < next.newest) next.point.unread.push_back(sequence);  // a late commit
  note_lost_points(next);
  set_head(std::move(next));
  head_since_ = clock_read;
  listings_ = std::move(listings);
  co_return size;
}

Task<void> Timeline::check_packs(const Point& point, const std::vector<std::string>& stored) {
  // Packs are a second witness of points that the listings may have hidden.
  if (const Sequence highest = stored.empty() ? 0 : sequence_in(stored.back()); highest > point.sequence()) {
    const bool is_committed = co_await repository_.client.exists(repository_.point_name(highest));
    if (is_committed) throw overtaken();
  }
  bool history_damaged = false;
  for (const PackUse& pack : point.packs) {
    const bool is_current = pack.last == point.sequence();
    if (std::ranges::binary_search(stored, name_of(pack.id)) || (history_damaged && !is_current)) continue;
    const bool exists = co_await repository_.client.exists(repository_.pack_name(pack.id));
    if (exists) continue;
    note_damage(repository_.damaged(repository_.pack_name(pack.id), "missing").detail());
    if (is_current) throw Error(Errc::checksum_mismatch, damage_);
    history_damaged = true;
  }
}

void Timeline::note_lost_points(Head& head) {
  if (!head.lost.empty())
    note_damage("recovery point " + std::to_string(head.lost.back()) + " was deleted, but not by dwcp");
  head.lost.clear();
}

void Timeline::note_damage(const std::string& reason) {
  if (std::exchange(damage_, reason) != reason)
    platform_.record("replication.archive_history_damaged", {{"vm", vm_.text}, {"reason", reason}});
  damage_until_ = platform_.now() + damage_shown_for;
}

Task<void> Timeline::prune(Duration keep) {
  return housekeeper_.after_commit(head_.point, keep, std::exchange(listings_, {}));
}

Task<void> Timeline::make_room(Duration keep, std::set<std::string> in_use) {
  if (generation_ == 0 || !stale_reason().empty()) co_return;
  const std::size_t expired = count_expired(head_.point.catalog, keep, clock());
  co_await housekeeper_.after_failure(head_.point, keep, expired, std::move(in_use));
}

// A writer that cannot tell whether it is stale goes on, because silence would let a second copy start.
Task<void> Timeline::beat(Heartbeat heartbeat) {
  const Failure failure = co_await replication::attempt(fence_.poll());
  if (!stale_reason().empty()) throw Error(Errc::refused, stale_reason());
  if (failure.code == Errc::unreachable) throw Error(failure);
  co_await heartbeats_.write(std::move(heartbeat));
}

std::string Timeline::warning() const {
  const std::string& url = repository_.client.bucket().url.text;
  const std::string check = "; run 'dwcp archive check " + url + " " + vm_.text + "'";
  if (platform_.now() < damage_until_) return damage_ + check;
  if (const std::vector<Sequence>& unread = head_.point.unread; !unread.empty())
    return "recovery point " + std::to_string(unread.back()) + " cannot be read, so it and all older data are kept" +
           check;
  return housekeeper_.problem();
}

}  // namespace dwcp::archive
