// Jobs that check or prune the archives in a bucket. A job ends with its agent, and can then simply be repeated.
#pragma once

#include "engine/archive/maintenance.hpp"
#include "engine/node/archives/uploads.hpp"

namespace dwcp::node {

struct MaintenanceJob {
  enum class State : std::uint8_t { running, succeeded, failed };
  std::string id, url;
  archive::MaintenanceRequest request;
  archive::MaintenanceReport report;
  State state = State::running;
  Duration took{0};
  std::string detail;  // why the job as a whole has failed

  // Runs the request, and sets the other members.
  Task<void> run(archive::Client client);
};
using MaintenanceJobPtr = std::shared_ptr<MaintenanceJob>;

class MaintenanceJobs {
 public:
  // The references outlive this object, and jobs run in `scope`.
  MaintenanceJobs(ReplicationContext& context, ArchiveUploads& uploads, platform::Scope& scope)
      : context_(context), uploads_(uploads), scope_(scope) {}

  // Returns once the bucket has accepted the key. The same request as that of a running job returns that job.
  Task<MaintenanceJobPtr> start(std::string url, archive::MaintenanceRequest request);
  // Throws Error(not_found).
  MaintenanceJobPtr find(const std::string& id) const;

 private:
  Task<void> run(MaintenanceJobPtr job, archive::BucketPtr bucket);

  ReplicationContext& context_;
  ArchiveUploads& uploads_;
  platform::Scope& scope_;
  std::vector<MaintenanceJobPtr> jobs_;  // oldest first
};

}  // namespace dwcp::node
