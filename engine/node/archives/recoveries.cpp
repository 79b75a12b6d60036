#include "engine/node/archives/recoveries.hpp"

#include <algorithm>

#include "engine/node/replication/drills.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

using RecoveryAction = BucketRecoveryRequest::Action;

constexpr std::size_t recoveries_at_once = 4, recoveries_kept = 256;

class RecoverySteps {
 public:
  RecoverySteps(ReplicationContext& context, const archive::Repository& repository, BucketRecovery& job,
                bool has_policy)
      : context_(context),
        repository_(repository),
        job_(job),
        has_policy_(has_policy),
        guard_(context, repository, job.vm, job.request.intent) {}

  Task<void> run() {
    if (does(RecoveryAction::discard)) co_return co_await context_.hypervisor().remove_replica(job_.uuid);
    std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
      scope.spawn(throw_if_cancelled());
      co_await download_and_check();
      scope.cancel();
    };
    const Failure failure = co_await replication::attempt(platform::in_scope(context_.platform, std::move(body)));
    const Failure cleanup = co_await replication::attempt(release());
    if (failure.code || cleanup.code) throw Error(failure.code ? failure : cleanup);
    if (does(RecoveryAction::restore)) co_await define();
  }

 private:
  bool does(RecoveryAction action) const { return job_.request.action == action; }

  Task<void> throw_if_cancelled() const {
    while (!job_.cancelled) co_await platform::sleep_for(context_.platform, Restarts::hurry_every);
    throw Error(Errc::cancelled, "cancelled by 'dwcp restore --discard'");
  }

  Task<void> download_and_check() {
    if (does(RecoveryAction::restore)) co_await guard_.begin();
    const archive::PointUser use = std::bind_front(&RecoverySteps::download, this);
    co_await archive::with_point(repository_, job_.point.sequence, job_.progress, use);
    job_.state = BucketRecovery::State::checking;
    if (does(RecoveryAction::restore)) co_await guard_.acquire();
    if (job_.request.intent.start) {
      const std::string warning = co_await guard_.take_over_archive(has_policy_);
      job_.progress.warning += (warning.empty() || job_.progress.warning.empty() ? "" : "; ") + warning;
    }
    if (!does(RecoveryAction::drill)) co_return;
    const std::shared_ptr<replication::DrillGuest> guest = co_await context_.hypervisor().open_drill(manifest_);
    open_ = guest;
    job_.detail = co_await boot_and_check(context_, *guest, manifest_, job_.request.drill);
  }

  Task<void> download(const archive::Point& point) {
    manifest_ = point.manifest;
    const std::vector<std::string> none_required;
    if (!does(RecoveryAction::verify)) open_ = co_await context_.hypervisor().open_replica(manifest_, none_required);
    co_await archive::restore(repository_, point, open_.get(), job_.progress);
    co_await close();
  }

  Task<void> close() {
    const std::shared_ptr<replication::Images> images = std::exchange(open_, nullptr);
    if (images) co_await images->close();
  }

  // A drill tests the bucket, so the next one must not find its downloads.
  Task<void> release() {
    co_await close();
    if (does(RecoveryAction::drill)) co_await context_.hypervisor().remove_replica(job_.uuid);
  }

  Task<void> define() {
    const std::chrono::milliseconds time = job_.point.time.time_since_epoch();
    context_.platform.record("replication.promoted", {{"vm", job_.vm.text}, {"point_ms", time.count()}});
    co_await context_.hypervisor().promote(manifest_);
    if (!job_.request.intent.start) co_return;
    const Failure failure = co_await replication::attempt(start());
    if (failure.code)
      throw Error(ErrorKind::cannot_start, "the guest is restored and defined, but did not start: " + failure.detail);
  }

  Task<void> start() {
    co_await context_.registry.refresh();
    if (!context_.owns(job_.uuid)) throw Error(Errc::ownership_conflict, "this host does not own it any more");
    co_await context_.start_guest(manifest_.vm, job_.uuid);
    context_.platform.record("registry.restarted", {{"vm", job_.vm.text}});
  }

  ReplicationContext& context_;
  const archive::Repository& repository_;
  BucketRecovery& job_;
  const bool has_policy_;  // this cluster replicates the guest to the bucket
  StartGuard guard_;
  replication::Manifest manifest_;
  std::shared_ptr<replication::Images> open_;
};

auto comparable(const BucketRecoveryRequest& one) {
  return std::tie(one.action, one.url, one.point, one.sequence, one.intent.start, one.intent.confirm_lost,
                  one.drill.check);
}

}  // namespace

Task<BucketRecoveryPtr> BucketRecoveries::start(BucketRecoveryRequest request) {
  platform::Platform& platform = context_.platform;
  const archive::BucketPtr bucket = archive::find_bucket(context_.node.config().buckets, request.url, context_.self);
  if (!request.drill.check.empty()) context_.hook(request.drill.check);  // throws
  const archive::Client client(platform, bucket, archive::Client::interactive_attempts);
  const archive::Summary summary = co_await archive::find_guest(client, request.guest);
  const auto job = std::make_shared<BucketRecovery>();
  job->id = context_.self.text + "-" + replication::hex_id(replication::random_id(platform));
  job->request = request;
  job->uuid = summary.uuid;
  job->vm = summary.vm;
  if (request.action == RecoveryAction::discard) {
    for (const BucketRecoveryPtr& other : running_) other->cancelled = other->cancelled || other->uuid == job->uuid;
    while (std::ranges::contains(running_, job->uuid, &BucketRecovery::uuid))
      co_await platform::sleep_for(platform, Restarts::hurry_every);
  } else {
    job->point = archive::choose_point(summary, request.point, request.sequence);
    job->data_age = std::max<Duration>(Duration(0), platform.wall_time() + std::chrono::seconds(1) - job->point.time);
  }
  const BucketRecoveryPtr admitted = admit(job);
  if (admitted == job) scope_.spawn(run(job, bucket));
  co_return admitted;
}

BucketRecoveryPtr BucketRecoveries::admit(const BucketRecoveryPtr& job) {
  const std::string host = "host '" + context_.self.text + "'", guest = "guest '" + job->vm.text + "'";
  if (const auto other = std::ranges::find(running_, job->uuid, &BucketRecovery::uuid); other != running_.end()) {
    if (comparable((*other)->request) == comparable(job->request)) return *other;
    throw Error(Errc::already_exists,
                host + " is already reading " + guest + "; wait, or cancel that with 'dwcp restore --discard'");
  }
  if (running_.size() >= recoveries_at_once)
    throw Error(Errc::out_of_budget, host + " is reading " + std::to_string(recoveries_at_once) +
                                         " guests from buckets, which is the limit; retry later");
  if (job->request.action != RecoveryAction::verify) {
    if (context_.replicas.contains(job->uuid))
      throw Error(ErrorKind::precondition, host + " has the replica of " + guest + "; choose another with --host");
    context_.restoring.insert(job->uuid);
  }
  return running_.emplace_back(job);
}

Task<void> BucketRecoveries::run(BucketRecoveryPtr job, archive::BucketPtr bucket) {
  platform::Platform& platform = context_.platform;
  const TimePoint began = platform.now();
  const archive::Repository repository(archive::Client(platform, std::move(bucket)), job->uuid);
  const std::string& url = repository.client.bucket().url.text;
  RecoverySteps steps(context_, repository, *job, uploads_.has_policy(job->uuid, url));
  const Failure failure = co_await replication::attempt(steps.run());
  job->took = platform.now() - began;
  job->state = failure.code ? BucketRecovery::State::failed : BucketRecovery::State::succeeded;
  if (failure.code) context_.report(job->vm, job->detail, failure.detail);
  if (failure.code == Errc::checksum_mismatch)
    job->detail += !job->request.point && !job->request.sequence && uploads_.repair(url, job->uuid, failure.detail)
                       ? "; the next recovery point will be a full upload"
                       : "; try another --point, and if the guest runs, repair with 'dwcp replicate " + job->vm.text +
                             " --bucket --verify'";
  if (job->request.action == RecoveryAction::drill)
    platform.record(
        "replication.drill",
        {{"vm", job->vm.text}, {"passed", !failure.code}, {"recovery_ns", job->took}, {"age_ns", job->data_age}});
  context_.restoring.erase(job->uuid);
  std::erase(running_, job);
  ended_.push_back(job);
  if (ended_.size() > recoveries_kept) ended_.pop_front();
}

BucketRecoveryPtr BucketRecoveries::find(const std::string& id) const {
  if (const auto job = std::ranges::find(running_, id, &BucketRecovery::id); job != running_.end()) return *job;
  if (const auto job = std::ranges::find(ended_, id, &BucketRecovery::id); job != ended_.end()) return *job;
  throw Error(Errc::not_found,
              "there is no recovery '" + id + "'; if the agent has restarted, repeat the request to resume");
}

}  // namespace dwcp::node
