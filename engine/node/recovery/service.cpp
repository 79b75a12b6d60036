#include "engine/node/recovery/service.hpp"

#include <algorithm>

#include "engine/node/archives/recoveries.hpp"
#include "engine/node/ha/fence_timing.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "engine/node/replication/drills.hpp"
#include "engine/node/replication/replicas.hpp"
#include "engine/node/replication/scrubs.hpp"
#include "engine/node/replication/sources.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr Duration replication_tick = std::chrono::milliseconds(500),
                   snapshot_release_timeout = std::chrono::minutes(1);

void check_replication_request(ReplicationContext& context, const NodeId& to, const ReplicationSettings& settings) {
  check(settings).value();
  if (edge_site_of(context.node, to.text))
    throw Error(ErrorKind::not_supported,
                "'" + to.text + "' is an edge host, which holds no replicas; choose a core host");
  if (!std::ranges::contains(context.node.neighbours().names(), to.text))
    throw Error(Errc::bad_value,
                "'" + to.text + "' is not another host of this cluster; 'dwcp cluster status' lists them");
  const Duration least = settings.rpo + time_to_confirm_death(*context.node.config().registry);
  if (settings.max_data_loss > Duration(0) && settings.max_data_loss < least)
    throw Error(Errc::bad_value, "max_data_loss is " + to_string(settings.max_data_loss) + "; expected at least " +
                                     to_string(least) + ", the RPO plus the time to confirm that a host is dead");
}

}  // namespace

struct ReplicationService::Parts {
  explicit Parts(LocalHost& node) : context(node), wake(context.platform, context.platform.control()) {
    context.is_archived = [this](const std::string& guest) { return archives.policies().active(guest) != nullptr; };
  }

  void require_ready() const {
    context.hypervisor();  // throws
    if (!scope)
      throw Error(ErrorKind::not_ready, "replication is not ready on host '" + context.self.text + "'" +
                                            (problem.empty() ? "; retry" : ": " + problem));
  }

  Task<void> recover() {
    replication::Replicating& hypervisor = context.hypervisor();
    co_await hypervisor.recover_replication();
    const std::string directory = replication::outgoing_directory;
    const std::vector<std::string> spools = co_await hypervisor.spool_storage().list(directory);
    for (std::string name : spools) co_await hypervisor.spool_storage().remove(name.insert(0, directory + "/"));
    co_await keeper.load();
    co_await bucket_jobs.load(hypervisor.spool_storage());
  }

  Task<void> read_policies() {
    while (!context.has_current_policies) {
      const Failure failure = co_await replication::attempt(context.registry.refresh());
      context.has_current_policies = !failure.code;
      if (failure.code) co_await platform::sleep_for(context.platform, replication_tick);
    }
  }

  Task<void> serve(platform::Scope& tasks) {
    scope = &tasks;
    recoveries.emplace(context, archives, bucket_jobs, tasks);
    recoveries->maintenance().resume();
    for (bool reads_policies = false;;) {
      const bool idle =
          context.policies().all().empty() && context.replicas.empty() && archives.policies().all().empty();
      if (!idle && !std::exchange(reads_policies, true)) tasks.spawn(read_policies());
      if (context.node.ready()) sources.tick(tasks);
      if (context.node.ready()) archives.tick(tasks);
      if (context.node.ready() && !idle) keeper.tick(tasks);
      if (context.node.ready() && !idle) scrubs.tick(tasks);
      co_await wake.wait_until(context.platform.now() + (idle ? Restarts::idle_for : replication_tick));
    }
  }

  ReplicationContext context;
  platform::Event wake;
  ReplicationSources sources{context};
  ReplicaFailovers failovers{context};
  ReplicaKeeper keeper{context, failovers};
  ReplicaScrubs scrubs{context};
  ArchiveUploads archives{context};
  DurableJobs bucket_jobs{context.platform, "replication/bucket-jobs-index"};
  std::optional<BucketRecoveries> recoveries;
  platform::Scope* scope = nullptr;  // once the replicas are loaded
  std::string problem;
};

ReplicationService::ReplicationService(LocalHost& node) : parts_(std::make_shared<Parts>(node)) {}

const PolicyTable& ReplicationService::policies() { return parts_->context.policies(); }
std::map<std::string, replication::SourceStatus> ReplicationService::sources() const {
  return parts_->sources.status();
}
std::map<std::string, ReplicaStatus> ReplicationService::replicas() const { return parts_->keeper.status(); }
const std::vector<replication::PreservedDisks>& ReplicationService::preserved() const {
  return parts_->keeper.preserved();
}
const std::map<std::string, std::string>& ReplicationService::hook_failures() const {
  return parts_->context.hook_failures;
}
std::uint64_t ReplicationService::guests_started() const { return parts_->context.guests_started; }
void ReplicationService::verify(const std::string& guest) { parts_->sources.verify(guest); }

ReplicationWorker* ReplicationService::worker(const std::string& guest, bool bucket) const {
  return bucket ? parts_->archives.worker(guest) : parts_->sources.worker(guest);
}

bool ReplicationService::is_failing_over(const std::string& guest) {
  if (parts_->scope) return parts_->context.is_promoting(guest);
  const ReplicationPolicy* policy = policies().active(guest);
  return policy && policy->replica == parts_->context.self;
}

Task<void> ReplicationService::run() {
  const auto parts = parts_;
  ReplicationContext& context = parts->context;
  if (!dynamic_cast<replication::Replicating*>(&context.node.hypervisor())) co_return;
  for (;;) {
    const Failure failure = co_await replication::attempt(parts->recover());
    context.report({}, parts->problem, failure.detail);
    if (!failure.code) break;
    co_await platform::sleep_for(context.platform, Restarts::idle_for);
  }
  const std::shared_ptr<void> serving(nullptr, [parts](void*) { parts->scope = nullptr; });
  std::function<Task<void>(platform::Scope&)> body = std::bind_front(&Parts::serve, parts);
  co_await platform::in_scope(context.platform, std::move(body));
}

bool ReplicationService::accepts(ByteSpan first_message) {
  return !first_message.empty() && first_message.front() == replication::session_opening;
}

void ReplicationService::accept(std::shared_ptr<amst::Session> session, ByteSpan first_message) {
  const NodeId peer = session->peer().node;
  try {
    parts_->require_ready();
    if (first_message.size() < 2 || first_message[1] != replication::protocol_version)
      throw Error(Errc::version_mismatch, "this agent speaks version 2 of the replication protocol; upgrade it");
    if (const auto& allowed = parts_->context.node.config().agent.offers_from; allowed && !allowed->contains(peer))
      throw Error(ErrorKind::not_permitted,
                  "host '" + parts_->context.self.text + "' accepts no guests from host '" + peer.text + "'");
  } catch (const Error& error) {
    return session->abort(Failure(error.code(), error.detail()));
  }
  parts_->scope->spawn(replication::serve_link(
      parts_->context.platform, std::move(session),
      std::bind_front(&ReplicaKeeper::handle, &parts_->keeper, peer, first_message.size() > 2)));
}

Task<void> ReplicationService::yield_to_migration(std::string guest) {
  platform::Platform& platform = parts_->context.platform;
  for (const TimePoint deadline = platform.now() + snapshot_release_timeout;
       parts_->sources.has_snapshot(guest) || parts_->archives.has_snapshot(guest);) {
    if (platform.now() >= deadline)
      throw Error(Errc::timed_out, "the guest's replication snapshot is still open; check its storage");
    co_await platform::sleep_for(platform, std::chrono::milliseconds(50));
  }
}

Task<ReplicationPolicy> ReplicationService::replicate(VmId vm, NodeId to, ReplicationSettings settings) {
  ReplicationContext& context = parts_->context;
  Restarts& restarts = context.registry.restarts();
  parts_->require_ready();
  check_replication_request(context, to, settings);
  const migration::GuestInfo info = co_await context.claim_replicable(vm);
  const ReplicationPolicy* before = policies().active(info.uuid);
  if (!before && restarts.is_protected(info.uuid))
    throw Error(ErrorKind::precondition,
                "guest '" + vm.text +
                    "' is protected on shared storage, and a replicated guest fails over only to its "
                    "replica; run 'dwcp protect " +
                    vm.text + " --off' first");
  if (before && before->primary != context.self)
    throw Error(ErrorKind::changed, "guest '" + vm.text + "' has just moved; retry");
  if (before && settings.max_data_loss == Duration(0)) co_await restarts.unprotect(info.uuid);

  ReplicationContext::PolicyEdit store = [&](std::optional<ReplicationPolicy>& policy) {
    const bool seeded = policy && policy->seeded && !policy->stopped && policy->replica == to;
    policy = ReplicationPolicy{info.uuid, vm, context.self, to, info.memory, settings, seeded};
  };
  co_await context.update_policy(info.uuid, std::move(store));
  context.hook_failures.erase(info.uuid);
  parts_->wake.notify_all();
  if (settings.max_data_loss > Duration(0)) co_await restarts.protect(vm);
  co_return context.policy(info.uuid);
}

ArchiveUploads& ReplicationService::archives() { return parts_->archives; }

Task<void> ReplicationService::replicate_to_bucket(VmId vm, std::string url, ReplicationSettings settings) {
  parts_->require_ready();
  co_await parts_->archives.configure(std::move(vm), std::move(url), std::move(settings));
  parts_->wake.notify_all();
}

BucketRecoveries& ReplicationService::recoveries() {
  parts_->require_ready();
  return *parts_->recoveries;
}

Task<void> ReplicationService::stop(std::string guest) {
  ReplicationContext& context = parts_->context;
  co_await context.registry.refresh();
  if (!policies().active(guest)) co_return;

  co_await context.registry.restarts().unprotect(guest);
  ReplicationContext::PolicyEdit mark = [](std::optional<ReplicationPolicy>& stored) {
    if (stored) stored->stopped = true;
  };
  co_await context.update_policy(guest, std::move(mark));
}

Task<replication::RecoveryPoint> ReplicationService::failover(std::string guest, FailoverRequest request) {
  parts_->require_ready();
  co_await parts_->context.registry.refresh();
  const HostedReplicaPtr hosted = parts_->context.replica_to_start(guest);
  if (const auto& running = hosted->index().promotion;
      running && !request.selects_point() && hosted->problem.empty() && parts_->context.owns(guest))
    co_return running->target.point;
  const auto lock = co_await hosted->mutex.lock();
  if (parts_->context.policy(guest).primary == parts_->context.self &&
      !(hosted->index().kept && request.selects_point()))
    throw Error(Errc::already_exists, "the guest has already failed over");
  const replication::RecoveryPoint point = co_await parts_->failovers.begin_manual(hosted, request);
  const auto action = hosted->index().kept ? FailoverJobs::Action::undo : FailoverJobs::Action::failover;
  co_await parts_->context.jobs.begin(guest, action, point.time);
  hosted->problem.clear();
  hosted->obstacle.clear();
  hosted->next_attempt = {};
  parts_->wake.notify_all();
  co_return point;
}

const FailoverJobs& ReplicationService::jobs() const { return parts_->context.jobs; }

Task<replication::RecoveryPoint> ReplicationService::failover_after(std::function<Task<void>()> precondition,
                                                                    std::string guest, FailoverRequest request) {
  parts_->require_ready();
  const auto newest = replication::choose_point(parts_->context.replica_to_start(guest)->index(), {});
  if (jobs().running(guest).empty()) {
    co_await parts_->context.jobs.begin(guest, FailoverJobs::Action::failover, std::nullopt);
    parts_->require_ready();
    parts_->scope->spawn(await_and_fail_over(std::move(precondition), std::move(guest), request));
  }
  co_return newest.point;
}

// Another failover of the guest takes the job over.
Task<void> ReplicationService::await_and_fail_over(std::function<Task<void>()> precondition, std::string guest,
                                                   FailoverRequest request) {
  const std::string job = jobs().running(guest);
  const auto is_waiting = [&] { return !job.empty() && jobs().running(guest) == job && !is_failing_over(guest); };
  const auto steps = [&]() -> Task<void> {
    co_await precondition();
    if (is_waiting()) co_await failover(guest, request);
  };
  const Failure failure = co_await replication::attempt(steps());
  if (failure.code && is_waiting()) co_await parts_->context.jobs.end(guest, failure.detail);
}

Task<void> ReplicationService::scrub(std::string guest) {
  parts_->require_ready();
  co_await parts_->scrubs.request(parts_->context.replica_of(guest));
  parts_->wake.notify_all();
}

Task<void> ReplicationService::commit_failover(std::string guest) {
  parts_->require_ready();
  co_await parts_->keeper.commit_failover(std::move(guest));
}

replication::DrillResult ReplicationService::drill(const std::string& guest, DrillRequest request) {
  ReplicationContext& context = parts_->context;
  parts_->require_ready();
  const HostedReplicaPtr hosted = context.replica_of(guest);
  if (hosted->index().kept) throw Error(Errc::not_found, "the replica has no recovery point yet");
  replication::choose_point(hosted->index(), {request.point, request.sequence});  // these two throw
  if (!request.check.empty()) context.hook(request.check);
  if (request.timeout <= Duration(0) || request.timeout > std::chrono::hours(1))
    throw Error(Errc::bad_value, "the drill's timeout is " + to_string(request.timeout) + "; expected up to 1h");
  if (hosted->drill)
    throw Error(Errc::already_exists, "a drill of guest '" + hosted->index().vm.text + "' is in progress");
  const auto& earlier = hosted->index().drills;
  const replication::DrillResult drill{.id = earlier.empty() ? 1 : earlier.back().id + 1,
                                       .started = context.platform.wall_time()};
  hosted->drill = drill;
  hosted->drill_unwanted = false;
  parts_->scope->spawn(run_drill(context, hosted, std::move(request)));
  return drill;
}

Task<void> ReplicationService::discard(std::string guest) {
  parts_->require_ready();
  co_await parts_->keeper.discard(std::move(guest));
}

}  // namespace dwcp::node
