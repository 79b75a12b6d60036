#include "engine/node/archives/maintenance_jobs.hpp"

#include "engine/archive/keyring.hpp"

namespace dwcp::archive {

static auto fields_of(MaintenanceRequest& it) {
  return std::tie(it.action, it.guest, it.quick, it.keep, it.dry_run, it.delete_unreadable);
}
static auto fields_of(DamagedPoint& it) { return std::tie(it.sequence, it.time, it.problem); }
static auto fields_of(PruneResult& it) { return std::tie(it.points, it.packs, it.undeleted, it.refusal); }
static auto fields_of(GuestReport& it) {
  return std::tie(it.uuid, it.vm, it.points, it.damaged, it.newest_damaged, it.pruned, it.notes, it.problem);
}
static auto fields_of(MaintenanceReport& it) {
  return std::tie(it.guests, it.points_done, it.points_total, it.downloaded, it.notes);
}

}  // namespace dwcp::archive

namespace dwcp::node {

static auto fields_of(MaintenanceJob& it) {
  return std::tie(it.url, it.request, it.report, it.took, it.detail, it.restarts, it.created);
}

namespace {

constexpr std::ptrdiff_t maintenance_jobs_at_once = 2;
constexpr std::size_t maintenance_jobs_kept = 32;
constexpr unsigned maintenance_restarts_max = 3;  // the job itself may be what ends the agent

bool is_running(const MaintenanceJobPtr& job) { return job->state == MaintenanceJob::State::running; }

}  // namespace

Task<void> MaintenanceJob::run(archive::Client client) {
  const TimePoint began = client.platform().now();
  const Failure failure = co_await replication::attempt(archive::run_maintenance(client, request, report));
  took = client.platform().now() - began;
  detail = failure.detail;
  const bool is_well = !failure.code && std::ranges::all_of(report.guests, &archive::GuestReport::is_well);
  state = is_well ? State::succeeded : State::failed;
}

Task<MaintenanceJobPtr> MaintenanceJobs::start(std::string url, archive::MaintenanceRequest request) {
  const archive::BucketPtr bucket = archive::find_bucket(context_.node.config().buckets, url, context_.self);
  const archive::Client client(context_.platform, bucket, archive::Client::interactive_attempts);
  co_await archive::unlock(client);
  for (const MaintenanceJobPtr& other : jobs_)
    if (is_running(other) && other->url == bucket->url.text && other->request == request) co_return other;
  if (std::ranges::count_if(jobs_, is_running) >= maintenance_jobs_at_once)
    throw Error(Errc::out_of_budget, "host '" + context_.self.text + "' runs " +
                                         std::to_string(maintenance_jobs_at_once) +
                                         " checks or prunings, which is the limit; retry later");
  if (jobs_.size() >= maintenance_jobs_kept) {
    const auto oldest = std::ranges::find_if_not(jobs_, is_running);
    scope_.spawn(stored_.forget((*oldest)->id));
    jobs_.erase(oldest);
  }
  const MaintenanceJobPtr job = jobs_.emplace_back(std::make_shared<MaintenanceJob>());
  job->id = context_.self.text + "-" + replication::hex_id(replication::random_id(context_.platform));
  job->url = bucket->url.text;
  job->request = std::move(request);
  job->created = context_.platform.wall_time();
  Task<void> store = stored_.begin(job->id, {.id = job->id, .details = replication::serialize(*job)});
  scope_.spawn(run(job, bucket));
  co_await std::move(store);
  co_return job;
}

void MaintenanceJobs::resume() {
  for (const auto& [id, stored] : stored_.all()) {
    const auto details = replication::deserialize<MaintenanceJob>(stored.back().details);
    if (!details) continue;
    const MaintenanceJobPtr job = jobs_.emplace_back(std::make_shared<MaintenanceJob>(*details));
    job->id = id;
    job->state = stored.back().state;
  }
  std::ranges::stable_sort(jobs_, {}, &MaintenanceJob::created);
  for (const MaintenanceJobPtr& job : jobs_)
    if (is_running(job)) scope_.spawn(run_again(job));
}

Task<void> MaintenanceJobs::run_again(MaintenanceJobPtr job) {
  archive::BucketPtr bucket;
  try {
    if (++job->restarts > maintenance_restarts_max)
      throw Error(Errc::cancelled, "the agent has restarted " + std::to_string(job->restarts) +
                                       " times during this job; nothing is pending");
    bucket = archive::find_bucket(context_.node.config().buckets, job->url, context_.self);
  } catch (const Error& error) {
    job->detail = error.detail();
    job->state = MaintenanceJob::State::failed;
  }
  if (!bucket) co_return co_await store_outcome(job);
  job->report = {};
  job->report.notes.emplace_back("the agent has restarted during this job; the counts are those of the last attempt");
  co_await stored_.update(job->id, replication::serialize(*job));
  co_await run(job, bucket);
}

Task<void> MaintenanceJobs::store_outcome(MaintenanceJobPtr job) {
  const bool has_failed = job->state == MaintenanceJob::State::failed;
  return stored_.end(job->id, has_failed ? "see its report" : "", replication::serialize(*job));
}

Task<void> MaintenanceJobs::run(MaintenanceJobPtr job, archive::BucketPtr bucket) {
  co_await job->run(archive::Client(context_.platform, std::move(bucket)));
  for (archive::GuestReport& guest : job->report.guests) {
    if (!guest.newest_damaged) continue;
    if (uploads_.repair(job->url, guest.uuid, guest.damaged.back().problem))
      guest.notes.emplace_back("the next recovery point will be a full upload");
  }
  co_await store_outcome(job);
}

MaintenanceJobPtr MaintenanceJobs::find(const std::string& id) const {
  if (const auto job = std::ranges::find(jobs_, id, &MaintenanceJob::id); job != jobs_.end()) return *job;
  throw Error(Errc::not_found, "there is no maintenance job '" + id + "'; a host keeps its latest " +
                                   std::to_string(maintenance_jobs_kept));
}

}  // namespace dwcp::node
