#include "engine/node/archives/maintenance_jobs.hpp"

#include "engine/archive/keyring.hpp"

namespace dwcp::node {
namespace {

constexpr std::ptrdiff_t maintenance_jobs_at_once = 2;
constexpr std::size_t maintenance_jobs_kept = 32;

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
  if (jobs_.size() >= maintenance_jobs_kept) jobs_.erase(std::ranges::find_if_not(jobs_, is_running));
  const MaintenanceJobPtr job = jobs_.emplace_back(std::make_shared<MaintenanceJob>());
  job->id = context_.self.text + "-" + replication::hex_id(replication::random_id(context_.platform));
  job->url = bucket->url.text;
  job->request = std::move(request);
  scope_.spawn(run(job, bucket));
  co_return job;
}

Task<void> MaintenanceJobs::run(MaintenanceJobPtr job, archive::BucketPtr bucket) {
  co_await job->run(archive::Client(context_.platform, std::move(bucket)));
  for (archive::GuestReport& guest : job->report.guests) {
    if (!guest.newest_damaged) continue;
    if (uploads_.repair(job->url, guest.uuid, guest.damaged.back().problem))
      guest.notes.emplace_back("the next recovery point will be a full upload");
  }
}

MaintenanceJobPtr MaintenanceJobs::find(const std::string& id) const {
  if (const auto job = std::ranges::find(jobs_, id, &MaintenanceJob::id); job != jobs_.end()) return *job;
  throw Error(Errc::not_found,
              "there is no maintenance job '" + id + "'; if the agent has restarted, repeat the request");
}

}  // namespace dwcp::node
