#include "engine/node/archives/uploads.hpp"

#include "engine/itp/rule_words.hpp"
#include "engine/node/plans/guest_rules.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

using replication::SourceState;

constexpr Duration upload_poll_interval = std::chrono::milliseconds(250);
constexpr Duration upload_backoff_min = std::chrono::seconds(1), upload_backoff_max = std::chrono::seconds(30);
constexpr long passes_at_once = 3;  // each buffers up to four packs

// Google accepts one write per second to an object.
Duration heartbeat_interval(Duration rpo) {
  return std::clamp<Duration>(rpo / 2, std::chrono::seconds(2), std::chrono::seconds(30));
}

}  // namespace

struct ArchiveUploads::Worker {
  ReplicationPolicy policy;
  TimePoint since, round_began;
  archive::Source source;
  std::optional<archive::Repository> repository;
  std::optional<archive::Writer> writer;  // once the bucket has accepted the key
  SourceState state = SourceState::syncing;
  std::string problem, heartbeat_problem, damage;
  bool in_round = false, rpo_missed = false;
};

const PolicyTable& ArchiveUploads::policies() {
  policies_.read(context_.registry.known());
  return policies_;
}

void ArchiveUploads::check_residency(const archive::Bucket& bucket, const VmId& vm, const std::string& guest) const {
  for (const GuestRule& stored : rules_in(context_.registry.known())) {
    const itp::RuleWords words = itp::parse_rule(stored.text);
    if (words.rule.kind == itp::Rule::Kind::keep && words.means(vm.text, guest) &&
        std::ranges::count(bucket.place, words.rule.place) == 0)
      throw Error(Errc::refused, bucket.url.text + " would break the rule '" + stored.text +
                                     "'; choose another bucket, or add '" + words.rule.place +
                                     "' to this one's 'place'");
  }
}

Task<void> ArchiveUploads::configure(VmId vm, std::string url, ReplicationSettings settings) {
  check(settings).value();
  const archive::BucketPtr bucket = archive::find_bucket(context_.node.config().buckets, url, context_.self);
  const migration::GuestInfo info = co_await context_.claim_replicable(vm);
  check_residency(*bucket, vm, info.uuid);
  const archive::Client client(context_.platform, bucket, archive::Client::interactive_attempts);
  co_await client.prepare_for_writing();
  const ReplicationPolicy policy{info.uuid, vm, context_.self, NodeId(bucket->url.text), info.memory, settings};
  ProtectionStore::Change store = [&] { return std::optional(policies().store(policy)); };
  co_await context_.registry.restarts().store().update(std::move(store));
}

Task<void> ArchiveUploads::stop(std::string guest) {
  return context_.registry.restarts().store().update([this, uuid = std::move(guest)]() -> std::optional<acp::Set> {
    if (!policies().active(uuid)) return {};
    return policies().remove(uuid);
  });
}

void ArchiveUploads::tick(platform::Scope& scope) {
  for (const auto& [guest, policy] : policies().all()) {
    if (workers_.contains(guest) || !context_.owns(guest)) continue;
    const auto worker = workers_[guest] = std::make_shared<Worker>();
    worker->policy = policy;
    worker->since = context_.platform.now();
    worker->source.vm = policy.vm;
    worker->source.must_yield = [this, its = worker.get()] {
      return context_.is_migrating(its->source.vm) || !is_wanted(*its);
    };
    scope.spawn(run_worker(worker));
  }
  for (const auto& [guest, worker] : workers_) {
    if (is_wanted(*worker)) worker->policy = *policies().active(guest);
    const bool missed = status(guest).rpo_missed;
    if (!std::exchange(worker->rpo_missed, missed) && missed)
      context_.platform.record("replication.rpo_missed", {{"vm", worker->policy.vm.text}});
  }
}

bool ArchiveUploads::is_wanted(const Worker& worker) {
  const ReplicationPolicy* policy = policies().active(worker.policy.guest);
  return policy && policy->replica == worker.policy.replica && policy->vm == worker.policy.vm &&
         context_.owns(policy->guest);
}

Task<void> ArchiveUploads::run_worker(std::shared_ptr<Worker> worker) {
  const std::string guest = worker->policy.guest;
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    scope.spawn(run_rounds(*worker, scope));
    scope.spawn(send_heartbeats(*worker, scope));
    while (is_wanted(*worker) || worker->source.has_snapshot)
      co_await platform::sleep_for(context_.platform, upload_poll_interval);
    scope.cancel();
  };
  co_await platform::in_scope(context_.platform, std::move(body));
  Failure failure =
      co_await replication::attempt(context_.hypervisor().spool_storage().remove(archive::spool_name(guest)));
  if (context_.owns(guest) && !policies().active(guest) && !context_.policies().active(guest))
    failure = co_await replication::attempt(context_.hypervisor().stop_tracking(worker->source.vm));
  context_.report(worker->source.vm, worker->problem, failure.detail);
  workers_.erase(guest);
}

Task<void> ArchiveUploads::run_rounds(Worker& worker, const platform::Scope& scope) {
  platform::Platform& platform = context_.platform;
  for (Duration backoff = upload_backoff_min; !scope.cancelled();) {
    const Failure failure = co_await replication::attempt(run_pass(worker));
    if (failure.code == Errc::ownership_conflict) {
      worker.state = SourceState::paused;
      worker.problem = failure.detail;
    } else {
      if (failure.code) worker.state = SourceState::failing;
      context_.report(worker.source.vm, worker.problem, failure.detail);
    }
    backoff = worker.state == SourceState::failing ? std::min(backoff * 2, upload_backoff_max) : upload_backoff_min;
    const TimePoint ended = platform.now();
    const auto is_due = [&] {
      if (failure.code || worker.state == SourceState::guest_off) return platform.now() >= ended + backoff;
      return worker.in_round || !worker.damage.empty() ||
             platform.now() >= worker.round_began + worker.policy.settings.rpo / 2;
    };
    do {
      co_await platform::sleep_for(platform, upload_poll_interval);
    } while (!is_due() && !scope.cancelled());
  }
}

Task<bool> ArchiveUploads::is_active(const Worker& worker) {
  const migration::GuestInfo info = co_await context_.node.hypervisor().find(worker.source.vm);
  if (info.uuid != worker.policy.guest)
    throw Error(Errc::not_found, "guest '" + worker.source.vm.text + "' is not defined on its host");
  if (info.owes_pages) throw Error(Errc::ownership_conflict, "a migration is in progress");
  co_return info.state != migration::GuestState::absent;
}

Task<void> ArchiveUploads::open(Worker& worker) {
  const archive::BucketPtr bucket =
      archive::find_bucket(context_.node.config().buckets, worker.policy.replica.text, context_.self);
  const archive::Repository& repository =
      worker.repository.emplace(archive::Client(context_.platform, bucket), worker.policy.guest);
  co_await repository.client.prepare_for_writing();
  co_await send_heartbeat(worker);  // it lists the guest, so it precedes the first point
  co_await worker.writer.emplace(repository, context_.hypervisor(), index_, worker.source).refresh();
}

Task<void> ArchiveUploads::run_pass(Worker& worker) {
  if (worker.source.must_yield()) throw Error(Errc::ownership_conflict, "a migration is in progress");
  if (!worker.writer) co_await open(worker);
  while (passes_.use_count() > passes_at_once)
    co_await platform::sleep_for(context_.platform, upload_poll_interval / 2);
  const std::shared_ptr<void> slot = passes_;
  const bool active = co_await is_active(worker);
  if (!active) {
    worker.state = SourceState::guest_off;
    co_return;
  }
  if (context_.registry.restarts().is_quarantined(worker.policy.guest))
    throw Error(Errc::refused, "this host has a stale copy of the guest");
  check_residency(worker.repository->client.bucket(), worker.source.vm, worker.policy.guest);
  if (!worker.damage.empty()) worker.writer->distrust_stored_data(std::exchange(worker.damage, {}));
  if (!worker.in_round) worker.round_began = context_.platform.now();
  worker.source.quiesce = worker.policy.settings.quiesce;
  const bool committed = co_await worker.writer->advance(worker.policy.settings.keep);
  worker.in_round = !committed;
  const bool syncing = !committed && (worker.writer->is_scanning() || worker.state == SourceState::syncing);
  worker.state = syncing ? SourceState::syncing : SourceState::replicating;
}

Task<void> ArchiveUploads::send_heartbeat(Worker& worker) {
  return worker.repository->write_heartbeat(
      {worker.source.vm, context_.self, context_.platform.wall_time(), heartbeat_interval(worker.policy.settings.rpo)});
}

// A hypervisor that does not answer may still run the guest, so only a guest that is known to be off has no heartbeat.
Task<void> ArchiveUploads::send_heartbeats(Worker& worker, const platform::Scope& scope) {
  for (Duration promised = heartbeat_interval(worker.policy.settings.rpo); !scope.cancelled();) {
    co_await platform::sleep_for(context_.platform, promised);
    promised = heartbeat_interval(worker.policy.settings.rpo);
    if (!worker.writer) continue;
    Task<migration::GuestInfo> lookup = platform::with_deadline(context_.platform, promised / 2, "the hypervisor",
                                                                context_.node.hypervisor().find(worker.source.vm));
    const auto info = co_await platform::outcome_of(std::move(lookup));
    if (info.value && info.value->state == migration::GuestState::absent) continue;
    const Failure failure = co_await replication::attempt(send_heartbeat(worker));
    context_.report(worker.source.vm, worker.heartbeat_problem, failure.detail);
  }
}

ArchiveStatus ArchiveUploads::status(const std::string& guest) {
  ArchiveStatus status;
  if (!workers_.contains(guest) || !is_wanted(*workers_.at(guest))) return status;
  const Worker& worker = *workers_.at(guest);
  status.state = worker.state;
  status.problem = worker.problem.empty() ? worker.heartbeat_problem : worker.problem;
  status.sent = worker.source.sent;
  if (worker.writer) {
    status.backlog = worker.writer->backlog();
    status.stored = worker.writer->newest().stored_size();
    status.points = worker.writer->newest().catalog;
  }
  if (!status.points.empty())
    status.lag = std::max<Duration>(Duration(0), context_.platform.wall_time() - status.points.back().time);
  // A first upload has no deadline, unless it fails.
  status.rpo_missed = worker.state != SourceState::guest_off && (status.lag || worker.state == SourceState::failing) &&
                      status.lag.value_or(context_.platform.now() - worker.since) > worker.policy.settings.rpo;
  return status;
}

Findings ArchiveUploads::findings() {
  Findings found;
  for (const auto& [guest, worker] : workers_) {
    const ArchiveStatus now = status(guest);
    if (!now.rpo_missed && now.state != SourceState::failing) continue;
    const ReplicationPolicy& policy = worker->policy;
    found.push_back({Finding::Check::replication,
                     now.rpo_missed ? Finding::Severity::error : Finding::Severity::warning,
                     "guest " + policy.vm.text +
                         (now.rpo_missed ? " misses its RPO of " + to_string(policy.settings.rpo) + " in "
                                         : " fails to replicate to ") +
                         policy.replica.text + (now.problem.empty() ? "" : ": " + now.problem),
                     now.problem.empty()
                         ? "add bandwidth, or run 'dwcp replicate " + policy.vm.text + " --bucket' with a longer --rpo"
                         : "remove the cause; the agent keeps retrying",
                     context_.self.text});
  }
  return found;
}

bool ArchiveUploads::has_snapshot(const std::string& guest) const {
  return workers_.contains(guest) && workers_.at(guest)->source.has_snapshot;
}

bool ArchiveUploads::repair(const archive::Repository& damaged, const std::string& reason) {
  const auto found = workers_.find(damaged.uuid);
  if (found == workers_.end() || found->second->policy.replica.text != damaged.client.bucket().url.text) return false;
  found->second->damage = reason;
  return true;
}

}  // namespace dwcp::node
