#include "engine/archive/maintenance.hpp"

#include <algorithm>

#include "engine/archive/check.hpp"
#include "engine/archive/claims.hpp"
#include "engine/archive/guests.hpp"
#include "engine/archive/head.hpp"
#include "engine/archive/heartbeat.hpp"
#include "engine/archive/keyring.hpp"
#include "engine/archive/retention.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::archive {
namespace {

// Read-only credentials cannot repair anything, and that is no damage: the points suffice.
Task<void> rebuild(std::string what, Task<void> repair, std::vector<std::string>& notes) {
  const Failure failure = co_await replication::attempt(std::move(repair));
  notes.push_back(what +
                  (failure.code ? " is lost, and was not rebuilt: " + failure.detail : " was lost, and is rebuilt"));
}

class GuestMaintenance {
 public:
  GuestMaintenance(const Client& client, const MaintenanceRequest& request, MaintenanceReport& total,
                   GuestReport& report)
      : repository_(client, report.uuid), request_(request), total_(total), report_(report) {}

  Task<void> run() {
    head_ = co_await read_head(repository_);
    if (request_.action == MaintenanceRequest::Action::prune) co_return co_await prune();
    co_await check();
    if (head_.point.sequence() != 0) co_await rebuild_index();
  }

 private:
  Task<void> check() {
    for (const Sequence sequence : head_.lost)
      report_.damaged.push_back(
          {sequence, {}, repository_.damaged(repository_.point_name(sequence), "missing").detail()});
    for (const Sequence sequence : head_.point.unread)
      report_.damaged.push_back(
          {sequence, {}, repository_.damaged(repository_.point_name(sequence), "damaged or incomplete").detail()});
    if (!head_.pruned.empty())
      report_.notes.push_back("the points up to number " + std::to_string(head_.pruned.back()) +
                              " were deleted after the newest was written, as pruning does");
    report_.newest_damaged = !head_.damage.empty();
    PointChecker checker(repository_, total_.downloaded);
    for (const PointEntry& entry : head_.point.catalog) {
      const Failure failure = co_await replication::attempt(check_point(checker, entry.sequence));
      ++total_.points_done;
      if (!failure.code) {
        ++report_.points;
        continue;
      }
      if (failure.code != Errc::checksum_mismatch) throw Error(failure);
      const Head now = co_await read_head(repository_);
      const bool has_expired =
          now.damage.empty() && !now.point.lists(entry.sequence) && !std::ranges::contains(now.lost, entry.sequence);
      if (has_expired) continue;
      report_.damaged.push_back({entry.sequence, entry.time, failure.detail});
      if (entry.sequence == head_.newest) report_.newest_damaged = true;
    }
    std::ranges::sort(report_.damaged, {}, &DamagedPoint::sequence);
    if (report_.points == 0 && report_.damaged.empty())
      report_.problem =
          head_.newest == 0 ? "it has no recovery point" : "its points expired during the check; raise --keep";
  }

  Task<void> check_point(PointChecker& checker, Sequence sequence) const {
    const std::optional<Point> point = co_await repository_.read_point(sequence);
    if (!point) throw repository_.damaged(repository_.point_name(sequence), "missing");
    Task<void> check = request_.quick ? checker.check_packs(*point) : checker.check_data(*point);
    co_await std::move(check);
  }

  Task<void> rebuild_index() {
    const Point& point = head_.point;
    const Activity activity = co_await read_activity(repository_);
    if (activity.index.empty()) {
      const std::string name = guests_directory + repository_.uuid;
      const Heartbeat beat{point.manifest.vm, point.claim.writer.host, point.catalog.back().time,
                           heartbeat_interval_max};
      co_await rebuild("its index object", repository_.client.put(name, repository_.seal_record(name, beat)),
                       report_.notes);
    }
    if (activity.epoch < point.claim.epoch)
      co_await rebuild("its writer's claim", restore_claim(repository_, point.claim), report_.notes);
  }

  Task<void> prune() {
    Point& point = head_.point;
    PinReader pins(repository_, Duration(0));
    Pruner pruner(repository_, pins, request_.dry_run);
    std::vector<Sequence> points = co_await repository_.list_points();
    const std::vector<std::string> packs = co_await repository_.client.list(repository_.packs_directory());
    report_.points = point.catalog.size();
    const std::size_t expired = request_.keep && !point.catalog.empty()
                                    ? count_expired(point.catalog, *request_.keep, point.catalog.back().clock)
                                    : 0;
    const Failure doubt = co_await replication::attempt(require_newest_point(expired > 0));
    if (doubt.code)
      throw Error(Failure(doubt.code, doubt.detail + ", so nothing is deleted; run 'dwcp archive check'"));
    // The points that the next two steps delete are not counted again.
    std::erase_if(points, [&](Sequence one) { return point.lists(one) || std::ranges::contains(point.unread, one); });
    if (request_.delete_unreadable) co_await pruner.discard_unread(point);
    co_await pruner.expire(point, expired);
    co_await pruner.sweep(point, points, packs);
    report_.pruned = pruner.result();
    report_.points = point.catalog.size();
    total_.points_done += report_.points + report_.pruned.points;
    if (!point.unread.empty())
      report_.notes.push_back("point " + std::to_string(point.unread.back()) +
                              " cannot be read, so it and all older data are kept; --delete-unreadable gives it up");
    if (report_.pruned.undeleted > 0)
      report_.problem =
          std::to_string(report_.pruned.undeleted) + " objects were not deleted: " + report_.pruned.refusal;
    const std::vector<std::string> beats = co_await list_old_beats(repository_);
    co_await pruner.remove(beats_directory(repository_), beats);
  }

  // If the newest point is damaged, the older ones may be all that is left. What it shares with the oldest is not read,
  // because those are no better there.
  Task<void> require_newest_point(bool others_expire) const {
    if (!head_.damage.empty() && (!request_.delete_unreadable || head_.point.sequence() == 0))
      throw Error(Errc::checksum_mismatch, head_.damage);
    PointChecker checker(repository_, total_.downloaded);
    co_await checker.check_packs(head_.point);
    if (!others_expire) co_return;
    try {
      const std::optional<Point> oldest = co_await repository_.read_point(head_.point.catalog.front().sequence);
      if (oldest) checker.skip_data_of(*oldest);
    } catch (const Error& error) {
      if (error.code() != Errc::checksum_mismatch) throw;  // otherwise all data is read
    }
    co_await checker.check_data(head_.point);
  }

  const Repository repository_;
  const MaintenanceRequest& request_;
  MaintenanceReport& total_;
  GuestReport& report_;
  Head head_;
};

}  // namespace

Task<void> run_maintenance(Client client, MaintenanceRequest request, MaintenanceReport& report) {
  const bool has_index = co_await unlock(client);
  if (request.action == MaintenanceRequest::Action::check) {
    if (!has_index) co_await rebuild("the bucket's header or key object", prepare_for_writing(client), report.notes);
    const bool is_single = co_await lacks_key_mirror(client);
    if (is_single) co_await rebuild("the key object's second copy", store_key_mirror(client), report.notes);
  }
  const std::vector<Summary> guests = co_await list_guests(client, request.guest);
  if (guests.empty()) throw Error(Errc::not_found, client.bucket().url.text + " has no guests");
  for (const Summary& guest : guests) report.points_total += guest.points.size();
  for (const Summary& guest : guests) {
    GuestReport one{guest.uuid, guest.vm};
    GuestMaintenance work(client, request, report, one);
    const Failure failure = co_await replication::attempt(work.run());
    if (failure.code) one.problem = failure.detail;
    report.guests.push_back(std::move(one));
  }
}

}  // namespace dwcp::archive
