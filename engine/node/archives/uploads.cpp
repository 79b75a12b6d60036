#include "engine/node/archives/uploads.hpp"

#include <algorithm>

#include "engine/archive/keyring.hpp"
#include "engine/archive/takeover.hpp"
#include "engine/itp/rule_words.hpp"
#include "engine/node/archives/writer_id.hpp"
#include "engine/node/state/guest_rules.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

using replication::SourceState;

constexpr Duration slot_poll_interval = std::chrono::milliseconds(125), upload_backoff_max = std::chrono::seconds(30);
constexpr long passes_at_once = 3;  // each buffers up to four packs

// Google accepts one write per second to an object.
Duration heartbeat_interval(Duration rpo) {
  return std::clamp<Duration>(rpo / 2, std::chrono::seconds(2), archive::heartbeat_interval_max);
}

}  // namespace

class ArchiveUploads::Worker final : public ReplicationWorker {
 public:
  Worker(ArchiveUploads& uploads, const ReplicationPolicy& initial)
      : ReplicationWorker(uploads.context_, initial, archive::spool_name(initial.guest), upload_backoff_max),
        uploads_(uploads) {}

  bool is_wanted() const override;

  std::optional<archive::Repository> repository;
  std::optional<archive::Writer> writer;  // once the bucket has accepted the key
  std::string heartbeat_problem, damage;

 private:
  const ReplicationPolicy* stored_policy() const override { return uploads_.policies().active(policy.guest); }
  void start(platform::Scope& scope) override { scope.spawn(send_heartbeats(scope)); }
  bool needs_round() const override { return !damage.empty(); }
  Task<void> find_newest_point() override;
  Task<replication::Progress> advance() override;

  Task<void> open();
  Task<void> send_heartbeats(const platform::Scope& scope);
  Task<void> send_heartbeat();

  ArchiveUploads& uploads_;
  bool is_listed_ = false;  // by a first heartbeat
};

const PolicyTable& ArchiveUploads::policies() {
  policies_.read(context_.registry.known());
  return policies_;
}

void ArchiveUploads::check_residency(const archive::Bucket& bucket, const VmId& vm, const std::string& guest) const {
  for (const GuestRule& stored : rules_in(context_.registry.known())) {
    const itp::RuleWords words = itp::parse_rule(stored.text);
    if (words.rule.kind == itp::Rule::Kind::keep && words.means(vm.text, guest) &&
        !std::ranges::contains(bucket.place, words.rule.place))
      throw Error(ErrorKind::not_permitted, bucket.url.text + " would break the rule '" + stored.text +
                                                "'; choose another bucket, or add '" + words.rule.place +
                                                "' to this one's 'place'");
  }
}

Task<void> ArchiveUploads::configure(VmId vm, std::string url, ReplicationSettings settings) {
  check(settings).value();
  const archive::BucketPtr bucket = archive::find_bucket(context_.node.config().buckets, url, context_.self);
  const migration::GuestInfo info = co_await context_.claim_replicable(vm);
  check_residency(*bucket, vm, info.uuid);
  // A change of settings writes nothing: the bucket may be full, and a stale writer must stay stale.
  if (!has_policy(info.uuid, bucket->url.text)) co_await take_over(bucket, vm, info.uuid);
  const ReplicationPolicy policy{info.uuid, vm, context_.self, NodeId(bucket->url.text), info.memory, settings};
  ProtectionStore::Change store = [&] { return std::optional(policies().store(policy)); };
  co_await context_.registry.restarts().store().update(std::move(store));
}

Task<void> ArchiveUploads::take_over(archive::BucketPtr bucket, VmId vm, std::string guest) {
  const archive::Client client(context_.platform, std::move(bucket), archive::Client::interactive_attempts);
  co_await archive::prepare_for_writing(client);
  co_await client.check_conditional_writes();
  co_await ensure_cluster_id(context_);
  const archive::Repository repository(client, guest);
  const archive::Takeover takeover{writer_id(context_, guest)};
  const std::string warning = co_await archive::take_over(repository, takeover);
  if (!warning.empty())
    context_.platform.record("replication.archive_not_locked", {{"vm", vm.text}, {"reason", warning}});
}

bool ArchiveUploads::has_policy(const std::string& guest, const std::string& url) {
  const ReplicationPolicy* policy = policies().active(guest);
  return policy && policy->replica.text == url;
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
    scope.spawn(run_worker(workers_[guest] = std::make_shared<Worker>(*this, policy)));
  }
  for (const auto& [guest, worker] : workers_) worker->tick();
  keys_.tick(scope, policies());
}

Task<void> ArchiveUploads::run_worker(std::shared_ptr<Worker> worker) {
  co_await worker->run();
  workers_.erase(worker->policy.guest);
}

ReplicationWorker* ArchiveUploads::worker(const std::string& guest) const {
  const auto found = workers_.find(guest);
  return found != workers_.end() && found->second->is_wanted() ? found->second.get() : nullptr;
}

Task<void> ArchiveUploads::Worker::open() {
  const archive::BucketPtr bucket =
      archive::find_bucket(context_.node.config().buckets, policy.replica.text, context_.self);
  const archive::Client client(context_.platform, bucket);
  co_await ensure_cluster_id(context_);
  co_await archive::prepare_for_writing(client);
  repository.emplace(client, policy.guest);
  writer.emplace(*repository, context_.hypervisor(), uploads_.index_, source,
                 [this] { return writer_id(context_, policy.guest); });
}

// After a reload with another key file, or if the bucket has been set up again, a new worker takes over.
bool ArchiveUploads::Worker::is_wanted() const {
  const auto has_other_key = [this](const archive::BucketPtr& configured) {
    const archive::Bucket& used = repository->client.bucket();
    return configured->url.text == used.url.text && configured->key != used.key;
  };
  return ReplicationWorker::is_wanted() &&
         !(repository &&
           (repository->is_outdated() || std::ranges::any_of(context_.node.config().buckets, has_other_key)));
}

Task<void> ArchiveUploads::Worker::find_newest_point() {
  if (!writer) co_await open();
  co_await writer->refresh();
  if (!std::exchange(is_listed_, true)) co_await send_heartbeat();
  const archive::Point& newest = writer->newest();
  if (newest.catalog.empty()) co_return source.point_found(0, {});
  const Duration age = std::max<Duration>(Duration(0), context_.platform.wall_time() - newest.catalog.back().time);
  source.point_found(newest.mark, context_.platform.now() - age);
}

Task<replication::Progress> ArchiveUploads::Worker::advance() {
  if (!source.newest_point) co_await find_newest_point();
  while (uploads_.passes_.use_count() > passes_at_once)
    co_await platform::sleep_for(context_.platform, slot_poll_interval);
  const std::shared_ptr<void> slot = uploads_.passes_;
  uploads_.check_residency(repository->client.bucket(), policy.vm, policy.guest);
  if (!damage.empty()) writer->distrust_stored_data(std::exchange(damage, {}));
  const archive::Writer::Keep keep = [this] {
    const ReplicationPolicy* stored = stored_policy();
    return stored && context_.has_current_policies ? stored->settings.keep : Duration::max();
  };
  const bool committed = co_await writer->advance(keep);
  if (committed) co_return replication::Progress::committed;
  co_return writer->is_scanning() ? replication::Progress::syncing : replication::Progress::catching_up;
}

Task<void> ArchiveUploads::Worker::send_heartbeat() {
  const archive::Heartbeat beat{policy.vm, context_.self, context_.platform.wall_time(),
                                heartbeat_interval(policy.settings.rpo)};
  const Failure failure = co_await replication::attempt(writer->timeline().beat(beat));
  context_.report(policy.vm, heartbeat_problem, failure.detail);
}

// A hypervisor that does not answer may still run the guest, so only a guest that is known to be off has no heartbeat.
Task<void> ArchiveUploads::Worker::send_heartbeats(const platform::Scope& scope) {
  for (Duration promised = heartbeat_interval(policy.settings.rpo); !scope.cancelled();) {
    co_await platform::sleep_for(context_.platform, promised);
    promised = heartbeat_interval(policy.settings.rpo);
    if (!writer) continue;
    Task<migration::GuestInfo> lookup = platform::with_deadline(context_.platform, promised / 2, "the hypervisor",
                                                                context_.node.hypervisor().find(policy.vm));
    const auto info = co_await platform::outcome_of(std::move(lookup));
    if (info.value && info.value->state == migration::GuestState::absent) continue;
    co_await send_heartbeat();
  }
}

ArchiveStatus ArchiveUploads::status(const std::string& guest) {
  ArchiveStatus status;
  if (!worker(guest)) return status;
  const Worker& its = *workers_.at(guest);
  const replication::SourceStatus source = its.loop.status();
  status.state = source.state;
  status.problem = source.problem.empty() ? its.heartbeat_problem : source.problem;
  status.lag = source.lag;
  status.rpo_missed = source.rpo_missed;
  status.sent = source.sent;
  if (its.writer) {
    status.backlog = its.writer->backlog();
    status.stored = its.writer->newest().stored_size();
    status.points = its.writer->newest().catalog;
    const archive::Timeline& timeline = its.writer->timeline();
    status.stale = !timeline.stale_reason().empty();
    status.warning = status.stale ? "" : timeline.warning();
    if (status.stale) {
      status.state = SourceState::failing;
      status.problem = timeline.stale_reason();
    }
  }
  return status;
}

Findings ArchiveUploads::findings() {
  Findings found = keys_.findings();
  for (const auto& [guest, worker] : workers_) {
    const ArchiveStatus now = status(guest);
    const ReplicationPolicy& policy = worker->policy;
    const std::string command = "'dwcp replicate " + policy.vm.text;
    if (now.stale) {
      found.push_back(
          {Finding::Check::replication, Finding::Severity::error,
           "guest " + policy.vm.text + " no longer replicates to " + policy.replica.text + ": " + now.problem,
           "if the guest runs elsewhere now, shut this copy down and run " + command +
               " --bucket --off'; to continue from this copy instead, also run " + command + " --to " +
               policy.replica.text + "'",
           context_.self.text});
      continue;
    }
    const bool is_well = !now.rpo_missed && now.state == SourceState::replicating;
    for (const std::string& warning :
         {now.warning, is_well ? worker->source.warning : "", is_well ? worker->heartbeat_problem : ""})
      if (!warning.empty())
        found.push_back({Finding::Check::replication, Finding::Severity::warning,
                         "guest " + policy.vm.text + ": " + warning, "replication continues meanwhile",
                         context_.self.text});
    if (!now.rpo_missed && now.state != SourceState::failing) continue;
    found.push_back({Finding::Check::replication,
                     now.rpo_missed ? Finding::Severity::error : Finding::Severity::warning,
                     "guest " + policy.vm.text +
                         (now.rpo_missed ? " misses its RPO of " + to_string(policy.settings.rpo) + " in "
                                         : " fails to replicate to ") +
                         policy.replica.text + (now.problem.empty() ? "" : ": " + now.problem),
                     now.problem.empty() ? "add bandwidth, or run " + command + " --bucket' with a longer --rpo"
                                         : "remove the cause; the agent keeps retrying",
                     context_.self.text});
  }
  return found;
}

bool ArchiveUploads::has_snapshot(const std::string& guest) const {
  return workers_.contains(guest) && workers_.at(guest)->source.has_snapshot;
}

bool ArchiveUploads::repair(const std::string& url, const std::string& guest, const std::string& reason) {
  const auto found = workers_.find(guest);
  if (found == workers_.end() || found->second->policy.replica.text != url) return false;
  found->second->damage = reason;
  return true;
}

}  // namespace dwcp::node
