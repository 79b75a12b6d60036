#include "engine/node/replication/replicas.hpp"

#include "engine/node/cache/host_cache.hpp"
#include "engine/node/replication/preflight.hpp"

namespace dwcp::node {
namespace {

constexpr Duration replica_retry = std::chrono::seconds(3), inspection_interval = std::chrono::seconds(30);
constexpr Duration clock_save_interval = std::chrono::minutes(10);

// The replica's host removes a stopped policy last, unless it has left the cluster.
bool removes_policy(ReplicationContext& context, const ReplicationPolicy& policy) {
  return policy.replica == context.self ||
         (policy.primary == context.self && context.registry.members().is_removed(policy.replica.text));
}

}  // namespace

Task<void> ReplicaKeeper::load() {
  replication::Replicating& hypervisor = context_.hypervisor();
  const auto indexes = co_await replication::load_indexes(context_.platform, hypervisor.spool_storage());
  for (const replication::ReplicaIndex& index : indexes) {
    const auto hosted = context_.replicas[index.uuid] =
        std::make_shared<HostedReplica>(context_.platform, hypervisor, index);
    const Failure failure = co_await replication::attempt(hosted->replica.files().sweep());
    context_.report(index.vm, hosted->problem, failure.detail);
  }
  co_await context_.jobs.load(hypervisor.spool_storage());
  co_await recover_jobs();
  preserved_ = co_await hypervisor.preserved();
}

// A job with a stored promotion continues in step().
Task<void> ReplicaKeeper::recover_jobs() {
  const auto all = context_.jobs.all();
  for (const auto& [guest, jobs] : all) {
    if (context_.jobs.running(guest).empty() || context_.is_promoting(guest)) continue;
    if (jobs.back().action == FailoverJobs::Action::commit) {
      co_await replication::attempt(run_commit(guest));  // the job has the outcome
      continue;
    }
    const std::string error = "the agent has restarted, and nothing is pending; check the guest before you retry";
    co_await context_.jobs.end(guest, error);
  }
}

// A missing policy deletes nothing, because the registry may have been restored or recreated.
bool ReplicaKeeper::is_obsolete(const std::string& guest) {
  const auto found = context_.policies().all().find(guest);
  if (found == context_.policies().all().end()) return false;
  if (found->second.stopped) return true;
  const HostedReplica& hosted = *context_.replicas.at(guest);
  if (!hosted.index().kept) return found->second.replica != context_.self && found->second.seeded;
  return found->second.primary != context_.self || time_left(hosted) == Duration(0);
}

Duration ReplicaKeeper::time_left(const HostedReplica& kept) const {
  const ReplicationPolicy* policy = context_.policies().active(kept.index().uuid);
  const Duration age = kept.replica.clock() - kept.index().kept->since;
  return policy ? std::max(Duration(0), policy->settings.keep - age) : Duration(0);
}

void ReplicaKeeper::tick(platform::Scope& scope) {
  std::erase_if(context_.replicas, [this](const auto& entry) {
    const ReplicationPolicy* policy = context_.policies().active(entry.first);
    const bool expected = policy && policy->replica == context_.self;  // its first round may have begun
    return !expected && entry.second.use_count() == 1 && entry.second->index().vm.text.empty();
  });
  const bool has_quorum = context_.registry.arbiter().can_decide();
  for (const auto& [guest, policy] : context_.policies().all())
    if (policy.stopped && has_quorum && !context_.replicas.contains(guest) && !context_.restoring.contains(guest) &&
        removes_policy(context_, policy))
      context_.replicas[guest] = std::make_shared<HostedReplica>(context_.platform, context_.hypervisor(),
                                                                 replication::ReplicaIndex{guest, policy.vm});

  const TimePoint now = context_.platform.now();
  for (const auto& [guest, hosted] : context_.replicas) {
    const ReplicationPolicy* policy = context_.policies().active(guest);
    // Without a quorum this host could miss that the owner has returned, and died again later.
    if (!has_quorum || !policy || policy->replica != context_.self || !failovers_.is_orphaned(*policy)) {
      hosted->owner_dead_since.reset();
    } else if (const Epoch epoch = context_.registry.known().guest(guest)->epoch;
               !hosted->owner_dead_since || hosted->owner_dead_since->first != epoch) {
      hosted->owner_dead_since.emplace(epoch, now);
    }
    const bool has_work = hosted->index().promotion || hosted->owner_dead_since || is_obsolete(guest) ||
                          !hosted->problem.empty() || now >= hosted->next_inspection;
    if (!has_work || !has_quorum || hosted->tending || now < hosted->next_attempt) continue;
    hosted->tending = true;
    scope.spawn(tend(hosted));
  }
}

Task<void> ReplicaKeeper::tend(HostedReplicaPtr hosted) {
  const auto lock = co_await hosted->mutex.lock();
  const Failure failure = co_await replication::attempt(step(hosted));
  context_.report(hosted->index().vm, hosted->problem, failure.detail);
  if (failure.code) hosted->next_attempt = context_.platform.now() + replica_retry;
  hosted->tending = false;
}

Task<void> ReplicaKeeper::step(HostedReplicaPtr hosted) {
  const std::string guest = hosted->index().uuid;
  context_.apply_retention(*hosted);
  if (!hosted->index().promotion && !hosted->index().kept && hosted->owner_dead_since)
    co_await failovers_.begin_automatic(hosted);
  if (hosted->index().promotion) {
    const bool replaces = hosted->index().promotion->replaces;
    co_await failovers_.complete(hosted);
    if (replaces) preserved_ = co_await context_.hypervisor().preserved();
    co_return;
  }
  if (is_obsolete(guest)) co_await context_.registry.refresh();
  if (!is_obsolete(guest)) {
    hosted->next_inspection = context_.platform.now() + (hosted->index().current ? inspection_interval : replica_retry);
    co_await hosted->replica.checks().inspect();
    hosted->obstacle = co_await find_obstacle(hosted);
    if (hosted->index().current && hosted->replica.clock() - hosted->index().clock > clock_save_interval)
      co_await hosted->replica.files().save(hosted->index());
    co_return;
  }
  co_await context_.remove_replica(hosted);
  if (!context_.policies().active(guest)) co_await context_.jobs.forget(guest);
  ReplicationContext::PolicyEdit remove = [this](std::optional<ReplicationPolicy>& policy) {
    if (policy && policy->stopped && removes_policy(context_, *policy)) policy.reset();
  };
  co_await context_.update_policy(guest, std::move(remove));
}

Task<std::string> ReplicaKeeper::find_obstacle(HostedReplicaPtr hosted) {
  const replication::ReplicaIndex& index = hosted->index();
  const ReplicationPolicy* policy = context_.policies().active(index.uuid);
  if (!policy)
    co_return "no policy refers to this replica; 'dwcp replicate " + index.vm.text + " --discard' deletes it";
  if (!index.newest() || index.kept || context_.is_migrating(index.vm)) co_return "";
  if (!policy->settings.hook.empty()) context_.hook(policy->settings.hook);  // throws
  if (policy->settings.max_data_loss > Duration(0) && !context_.registry.restarts().is_protected(index.uuid))
    throw Error(
        ErrorKind::not_enabled,
        "failover is not automatic, because the guest is not protected; run 'dwcp protect " + index.vm.text + "'");
  replication::Manifest manifest = co_await manifest_to_start(context_, hosted, *index.newest());
  co_return co_await context_.hypervisor().failover_obstacle(std::move(manifest));
}

bool ReplicaKeeper::may_send(const NodeId& peer, const std::string& guest) {
  const acp::Guest* entry = context_.registry.known().guest(guest);
  const ReplicationPolicy* policy = context_.policies().active(guest);
  return entry && entry->owner == peer && policy && policy->replica == context_.self;
}

// Rounds continue without a quorum. Only this host starts the guest from this replica, so it knows of every failover.
Task<ByteVector> ReplicaKeeper::handle(NodeId peer, bool extended, replication::RequestHeader header, Slice body) {
  if (!may_send(peer, header.guest)) co_await context_.registry.refresh();
  const HostedReplicaPtr hosted = context_.replica_of(header.guest);
  const auto lock = co_await hosted->mutex.lock();
  if (hosted->index().kept && !hosted->index().promotion) {  // the guest has moved on since its failover
    co_await context_.registry.refresh();
    if (may_send(peer, header.guest)) co_await context_.remove_replica(hosted);
  }
  const bool demotes = header.kind == replication::RequestKind::manifest && !hosted->index().current;
  if (demotes) co_await context_.registry.refresh();
  if (!may_send(peer, header.guest))
    throw Error(Errc::ownership_conflict, "host '" + peer.text + "' does not own the guest");
  if (demotes && context_.is_migrating(context_.policy(header.guest).vm))
    throw Error(ErrorKind::busy, "the guest's migration is not resolved yet");
  const Epoch epoch = context_.registry.known().guest(header.guest)->epoch;
  if (const auto service = cache_of(context_.node); service && header.kind == replication::RequestKind::begin)
    hosted->receiver.use_cache(service->partition(peer));
  ByteVector reply = co_await hosted->receiver.handle(header, std::move(body), epoch, extended);
  if (demotes) preserved_ = co_await context_.hypervisor().preserved();
  co_return reply;
}

Task<void> ReplicaKeeper::discard(std::string guest) {
  co_await context_.hypervisor().discard_preserved(guest);
  preserved_ = co_await context_.hypervisor().preserved();
  if (!context_.replicas.contains(guest)) co_return;
  const HostedReplicaPtr hosted = context_.replicas.at(guest);
  const auto lock = co_await hosted->mutex.lock();
  co_await context_.registry.refresh();
  if (!context_.policies().active(guest) && !hosted->index().promotion) co_await context_.remove_replica(hosted);
}

Task<void> ReplicaKeeper::commit_failover(std::string guest) {
  if (!context_.replicas.contains(guest)) co_return;
  const HostedReplicaPtr hosted = context_.replicas.at(guest);
  const auto lock = co_await hosted->mutex.lock();
  if (hosted->index().promotion) throw Error(ErrorKind::busy, "the guest is failing over; retry afterwards");
  if (!hosted->index().kept) co_return;
  co_await context_.jobs.begin(guest, FailoverJobs::Action::commit, std::nullopt);
  co_await run_commit(std::move(guest));
}

// The first step forgets the points. If a later one fails, the commit stands, and step() removes the images.
Task<void> ReplicaKeeper::run_commit(std::string guest) {
  Failure failure;
  if (context_.replicas.contains(guest)) {
    const HostedReplicaPtr hosted = context_.replicas.at(guest);
    if (hosted->index().kept || !hosted->index().current)
      failure = co_await replication::attempt(context_.remove_replica(hosted));
    context_.report(hosted->index().vm, hosted->problem, failure.detail);
    if (!hosted->index().kept) failure = {};
  }
  co_await context_.jobs.end(guest, failure.detail);
  if (failure.code) throw Error(failure);
}

std::map<std::string, ReplicaStatus> ReplicaKeeper::status() const {
  std::map<std::string, ReplicaStatus> all;
  for (const auto& [guest, hosted] : context_.replicas) {
    const replication::ReplicaIndex& index = hosted->index();
    if (index.vm.text.empty()) continue;
    ReplicaStatus& status = all[guest] = {index.vm,
                                          {},
                                          index.history_size(),
                                          index.promotion.has_value(),
                                          hosted->problem.empty() ? hosted->obstacle : hosted->problem,
                                          index.drills};
    if (const std::string damage = hosted->replica.damage_report();
        !damage.empty() && !index.promotion && hosted->problem.empty())
      status.problem = damage;
    if (status.problem.empty() && index.scrub.active && !index.promotion) status.problem = hosted->scrub_problem;
    status.checked_at = index.scrub.checked_at;
    status.checking = index.scrub.active && (hosted->scrubber.can_step() || hosted->replica.is_frozen()) &&
                      hosted->scrub_problem.empty();
    status.damaged = index.damaged();
    status.found = index.scrub.found;
    if (index.kept) status.kept_for = time_left(*hosted);
    for (const replication::StoredPoint& stored : index.points()) status.points.push_back(stored.point);
    if (hosted->drill && (index.drills.empty() || index.drills.back().id != hosted->drill->id))
      status.drills.push_back(*hosted->drill);
  }
  return all;
}

}  // namespace dwcp::node
