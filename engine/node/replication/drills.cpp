#include "engine/node/replication/drills.hpp"

#include "engine/node/replication/preflight.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr std::size_t drills_kept = 20, drill_detail_max = 1000;
constexpr Duration drill_scrub_time = std::chrono::minutes(2), drill_scrub_gap = std::chrono::milliseconds(2);

struct ReplicaDrill {
  ReplicationContext& context;
  HostedReplicaPtr hosted;
  DrillRequest request;
  replication::DrillResult result;
  std::shared_ptr<void> freeze = {};
  std::shared_ptr<replication::DrillGuest> guest = {};
  replication::Manifest manifest = {};
  bool is_checked = false;

  Task<void> next_step() const { co_await hosted->scrubber.step(); }

  // In steps, so that rounds continue. Returns with the scrub still running if the replica is large.
  Task<void> scrub() {
    const HostedReplicaPtr alive = hosted;
    const TimePoint deadline = context.platform.now() + drill_scrub_time;
    for (bool is_first = true; context.platform.now() < deadline && !hosted->drill_unwanted; is_first = false) {
      if (!is_first) co_await platform::sleep_for(context.platform, drill_scrub_gap);
      const auto lock = co_await alive->mutex.lock();
      if (hosted->index().promotion) co_return;
      Task<void> part = is_first ? check_images(context, hosted, Duration(0)) : next_step();
      co_await std::move(part);
      is_checked = hosted->scrubber.has_covered_images();
      if (is_checked || !hosted->scrubber.can_step()) co_return;
    }
  }

  Task<void> prepare() {
    const HostedReplicaPtr alive = hosted;  // a kill destroys frames in any order
    const auto lock = co_await alive->mutex.lock();
    if (hosted->index().promotion) throw Error(ErrorKind::busy, "the guest is failing over");
    replication::Replica& replica = hosted->replica;
    const Failure failure = co_await replication::attempt(replica.settle());
    if (failure.code && replica.checks().missing().empty()) throw Error(failure);
    const replication::StoredPoint target =
        replication::choose_point(replica.index(), {request.point, request.sequence});
    result.data_age = replica.age(target);
    co_await require_undamaged(hosted, target.mark);
    co_await require_startable(context, hosted, target);
    manifest = co_await manifest_to_start(context, hosted, target);
    replication::Manifest images = co_await replica.manifest_of(target.mark);
    freeze = co_await replica.freeze();
    guest = co_await context.hypervisor().open_drill(std::move(images));
    co_await replica.undo(guest.get(), target.mark);
    co_await guest->flush();
  }

  Task<void> throw_if_unwanted() const {
    while (!hosted->drill_unwanted) co_await platform::sleep_for(context.platform, Restarts::hurry_every);
    throw Error(Errc::cancelled, "cancelled, because the replica is failing over or being deleted");
  }

  Task<void> store_result() const {
    const HostedReplicaPtr alive = hosted;
    const auto lock = co_await alive->mutex.lock();
    replication::ReplicaIndex index = hosted->index();
    if (!index.current) co_return;
    if (index.drills.size() >= drills_kept) index.drills.erase(index.drills.begin());
    index.drills.push_back(result);
    co_await hosted->replica.files().save(std::move(index));
  }
};

}  // namespace

Task<std::string> boot_and_check(ReplicationContext& context, replication::DrillGuest& guest,
                                 replication::Manifest point, DrillRequest request) {
  const VmId name = co_await guest.boot(point);
  if (request.check.empty()) co_return co_await guest.check(request.timeout);
  auto variables = context.hook_variables("drill", {point.uuid, point.vm});
  variables["DWCP_DRILL_VM"] = name.text;
  co_await context.hook(request.check)(std::move(variables), request.timeout);
  co_return "hook '" + request.check + "' succeeded";
}

Task<void> run_drill(ReplicationContext& context, HostedReplicaPtr hosted, DrillRequest request) {
  ReplicaDrill drill{context, hosted, std::move(request), *hosted->drill};
  replication::DrillResult& result = drill.result;
  Failure failure = co_await replication::attempt(drill.scrub());
  const TimePoint began = context.platform.now();
  if (!failure.code) failure = co_await replication::attempt(drill.prepare());
  std::function<Task<void>(platform::Scope&)> check = [&](platform::Scope& scope) -> Task<void> {
    scope.spawn(drill.throw_if_unwanted());
    result.detail = co_await boot_and_check(context, *drill.guest, drill.manifest, drill.request);
    scope.cancel();
  };
  if (!failure.code) failure = co_await replication::attempt(platform::in_scope(context.platform, std::move(check)));
  result.recovery_time = context.platform.now() - began;
  if (drill.guest) {
    const Failure cleanup = co_await replication::attempt(drill.guest->close());
    if (!failure.code) failure = cleanup;
  }
  drill.guest.reset();
  drill.freeze.reset();
  result.state = failure.code ? replication::DrillResult::State::failed : replication::DrillResult::State::passed;
  if (!drill.is_checked) result.detail += "; the images were checked only in part";
  if (failure.code) result.detail = failure.detail;
  result.detail.resize(std::min(result.detail.size(), drill_detail_max));
  context.platform.record("replication.drill", {{"vm", hosted->index().vm.text},
                                                {"passed", !failure.code},
                                                {"recovery_ns", result.recovery_time},
                                                {"age_ns", result.data_age}});
  failure = co_await replication::attempt(drill.store_result());
  if (failure.code)
    context.report(hosted->index().vm, hosted->problem, "the drill's result was not stored: " + failure.detail);
  hosted->drill.reset();
}

}  // namespace dwcp::node
