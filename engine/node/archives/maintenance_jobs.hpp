// Jobs that check or prune the archives in a bucket. After a restart of the agent, a job starts again under its ID.
#pragma once

#include "engine/archive/maintenance.hpp"
#include "engine/node/archives/uploads.hpp"

namespace dwcp::node {

struct MaintenanceJob {
  using State = DurableJob::State;
  std::string id, url;
  archive::MaintenanceRequest request;
  archive::MaintenanceReport report;
  State state = State::running;
  Duration took{0};
  std::string detail;  // why the job as a whole has failed
  unsigned restarts = 0;
  platform::WallTime created{};

  // Runs the request, and sets the other members.
  Task<void> run(archive::Client client);
};
using MaintenanceJobPtr = std::shared_ptr<MaintenanceJob>;

class MaintenanceJobs {
 public:
  // The references outlive this object, and jobs run in `scope`.
  MaintenanceJobs(ReplicationContext& context, ArchiveUploads& uploads, DurableJobs& stored, platform::Scope& scope)
      : context_(context), uploads_(uploads), stored_(stored), scope_(scope) {}

  // Once, before start(): takes over the stored jobs.
  void resume();

  // Returns once the bucket has accepted the key. The same request as that of a running job returns that job.
  Task<MaintenanceJobPtr> start(std::string url, archive::MaintenanceRequest request);
  // Throws Error(not_found).
  MaintenanceJobPtr find(const std::string& id) const;

 private:
  Task<void> run(MaintenanceJobPtr job, archive::BucketPtr bucket);
  Task<void> run_again(MaintenanceJobPtr job);
  Task<void> store_outcome(MaintenanceJobPtr job);

  ReplicationContext& context_;
  ArchiveUploads& uploads_;
  DurableJobs& stored_;  // each job is its own subject
  platform::Scope& scope_;
  std::vector<MaintenanceJobPtr> jobs_;  // oldest first
};

}  // namespace dwcp::node
