#include "engine/node/replication/worker.hpp"

#include "engine/lookup/source_port.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr Duration worker_poll_interval = std::chrono::milliseconds(500);

}  // namespace

ReplicationWorker::ReplicationWorker(ReplicationContext& context, ReplicationPolicy initial, std::string spool,
                                     Duration backoff_max)
    : policy(std::move(initial)),
      source{policy.vm, policy.guest, policy.settings.rpo, policy.settings.quiesce,
             [this] { return context_.is_migrating(policy.vm) || !is_wanted(); }},
      loop(context.platform, context.hypervisor(), source, *this, backoff_max),
      context_(context),
      spool_(std::move(spool)) {
  if (const auto* indexing = dynamic_cast<const lookup::Indexing*>(&context.node.hypervisor()))
    source.on_written = [indexing, vm = policy.vm](const std::string& disk, replication::Extent extent) {
      indexing->report_write(vm, disk, {extent.offset, extent.length});
    };
}

bool ReplicationWorker::is_wanted() const {
  const ReplicationPolicy* stored = stored_policy();
  return stored && stored->replica == policy.replica && stored->vm == policy.vm && context_.owns(policy.guest);
}

void ReplicationWorker::tick() {
  if (!is_wanted()) return;
  policy = *stored_policy();
  source.rpo = policy.settings.rpo;
  source.quiesce = policy.settings.quiesce;
  loop.tick();
}

Task<void> ReplicationWorker::run() {
  std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
    loop.start(scope);
    start(scope);
    while (is_wanted() || source.has_snapshot) co_await platform::sleep_for(context_.platform, worker_poll_interval);
    scope.cancel();
  };
  co_await platform::in_scope(context_.platform, std::move(body));
  if (!context_.policies().active(policy.guest)) co_await context_.jobs.forget(policy.guest);
  Failure failure = co_await replication::attempt(context_.hypervisor().spool_storage().remove(spool_));
  if (context_.owns(policy.guest) && !context_.policies().active(policy.guest) && !context_.is_archived(policy.guest))
    failure = co_await replication::attempt(context_.hypervisor().stop_tracking(policy.vm));
  context_.report(policy.vm, source.status.problem, failure.detail);
}

Task<bool> ReplicationWorker::is_guest_active() {
  const migration::GuestInfo info = co_await context_.node.hypervisor().find(policy.vm);
  if (source.must_yield() || info.owes_pages) throw Error(ErrorKind::busy, "a migration is in progress");
  if (info.uuid != policy.guest)
    throw Error(Errc::not_found,
                "guest '" + policy.vm.text +
                    "' is not defined on its host; if it was renamed, replicate it under its new name");
  if (context_.registry.restarts().is_quarantined(policy.guest))
    throw Error(ErrorKind::unsafe, "this host has a stale copy of the guest");
  const bool active = info.state != migration::GuestState::absent;
  if (!active && (context_.is_promoting(policy.guest) || context_.restoring.contains(policy.guest)))
    throw Error(ErrorKind::busy, "a failover or restore is in progress");
  co_return active;
}

}  // namespace dwcp::node
