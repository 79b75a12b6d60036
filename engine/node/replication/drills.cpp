#include "engine/node/replication/drills.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr std::size_t drills_kept = 20, drill_detail_max = 1000;

struct ReplicaDrill {
  ReplicationContext& context;
  HostedReplicaPtr hosted;
  DrillRequest request;
  replication::DrillResult result;
  std::shared_ptr<void> freeze = {};
  std::shared_ptr<replication::DrillGuest> guest = {};
  replication::Manifest manifest = {};

  Task<void> prepare() {
    const HostedReplicaPtr alive = hosted;  // a kill destroys frames in any order
    const auto lock = co_await alive->mutex.lock();
    if (hosted->index().promotion) throw Error(Errc::ownership_conflict, "the guest is failing over");
    replication::Replica& replica = hosted->replica;
    co_await replica.settle();
    const replication::StoredPoint target = hosted->point_at(request.point);
    result.data_age = context.platform.wall_time() + std::chrono::seconds(1) - target.point.time;
    manifest = co_await replica.files().manifest(target.manifest_hash);
    replication::Manifest current = co_await replica.files().manifest(replica.index().current->manifest_hash);
    freeze = co_await replica.freeze();
    guest = co_await context.hypervisor().open_drill(std::move(current));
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
  const TimePoint began = context.platform.now();
  Failure failure = co_await replication::attempt(drill.prepare());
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
