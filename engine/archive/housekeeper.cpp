#include "engine/archive/housekeeper.hpp"

#include "engine/archive/heartbeat.hpp"
#include "engine/archive/keyring.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::archive {
namespace {

constexpr Duration refusal_backoff_min = std::chrono::seconds(1), refusal_backoff_max = std::chrono::hours(1);
constexpr Duration maintenance_interval = std::chrono::hours(1), search_interval = std::chrono::minutes(5);
// No commit that refers to an unused pack is in flight after this time.
constexpr Duration request_lifetime = std::chrono::minutes(10);

}  // namespace

Task<void> Housekeeper::prune(Duration keep, std::function<Task<void>(Pruner&)> steps) {
  if (std::exchange(keep_, keep) == keep && platform_.now() < next_prune_) co_return;
  Pruner pruner(repository_, pins_);
  const std::function<Task<void>()> run = [&]() -> Task<void> {
    co_await fence_.check(fence_.claim());
    co_await steps(pruner);
  };
  const Failure failure = co_await replication::attempt(run());
  const PruneResult& result = pruner.result();
  backoff_ = result.undeleted == 0 && !failure.code
                 ? Duration(0)
                 : std::clamp(backoff_ * 2, refusal_backoff_min, refusal_backoff_max);
  next_prune_ = platform_.now() + backoff_;
  const bool was_well = prune_problem_.empty();
  if (result.undeleted > 0)
    prune_problem_ = std::to_string(result.undeleted) + " expired objects are not deleted yet: " + result.refusal +
                     "; that is expected during a bucket's retention period, otherwise allow deletions";
  else
    prune_problem_ = failure.code ? "pruning failed: " + failure.detail : "";
  if (was_well && !prune_problem_.empty())
    platform_.record("replication.archive_undeleted", {{"vm", vm_.text}, {"reason", prune_problem_}});
}

Task<void> Housekeeper::after_commit(const Point& head, Duration keep, Listings listings) {
  const std::function<Task<void>(Pruner&)> steps = [&](Pruner& pruner) {
    return pruner.sweep(head, std::move(listings.points), std::move(listings.packs));
  };
  co_await prune(keep, steps);
  if (platform_.now() < next_maintenance_ || !fence_.stale_reason().empty()) co_return;
  const Failure failure = co_await replication::attempt(maintain_index());
  index_problem_ = failure.detail;
  if (!failure.code) next_maintenance_ = platform_.now() + maintenance_interval;
}

Task<void> Housekeeper::maintain_index() {
  co_await prepare_for_writing(repository_.client);
  co_await restore_claim(repository_, fence_.claim());
  std::vector<std::string> beats = co_await list_old_beats(repository_);
  Pruner pruner(repository_, pins_);  // these exist because the bucket is immutable, so refusals are no problem
  co_await pruner.remove(beats_directory(repository_), std::move(beats));
}

Task<void> Housekeeper::after_failure(Point& head, Duration keep, std::size_t expired, std::set<std::string> in_use) {
  if (expired == 0 && prune_problem_.empty() && platform_.now() < next_search_) co_return;
  next_search_ = platform_.now() + search_interval;
  const std::function<Task<void>(Pruner&)> steps = [&](Pruner& pruner) -> Task<void> {
    co_await pruner.expire(head, expired);
    const std::vector<Sequence> points = co_await repository_.list_points();
    const std::vector<std::string> packs = co_await repository_.client.list(repository_.packs_directory());
    co_await pruner.sweep(head, points, packs);
    // A later point, even an unread one, may use the packs above the head.
    if ((points.empty() ? 0 : points.back()) != head.sequence() || !head.unread.empty()) co_return;
    const std::vector<std::string> abandoned = abandoned_packs(packs, head.sequence(), in_use);
    if (abandoned.empty()) co_return;
    const bool is_committed = co_await repository_.client.exists(repository_.point_name(sequence_in(abandoned.back())));
    if (is_committed) co_return;
    co_await fence_.confirm();
    co_await pruner.remove(repository_.packs_directory(), abandoned);
  };
  co_await prune(keep, steps);
}

std::vector<std::string> Housekeeper::abandoned_packs(const std::vector<std::string>& stored, Sequence head,
                                                      const std::set<std::string>& in_use) {
  const std::map<std::string, TimePoint> before = std::exchange(unused_since_, {});
  std::vector<std::string> abandoned;
  for (const std::string& name : stored) {
    if (sequence_in(name) <= head || in_use.contains(name)) continue;
    const TimePoint since = unused_since_[name] = before.contains(name) ? before.at(name) : platform_.now();
    if (platform_.now() - since >= request_lifetime) abandoned.push_back(name);
  }
  return abandoned;
}

}  // namespace dwcp::archive
