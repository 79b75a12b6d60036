// Jobs that read a recovery point from a bucket. A job ends with its agent, but its downloads stay in hidden images,
// from which the next job for that guest resumes.
#pragma once

#include "engine/archive/guests.hpp"
#include "engine/archive/restore.hpp"
#include "engine/node/archives/maintenance_jobs.hpp"
#include "engine/node/archives/start_guard.hpp"
#include "engine/node/archives/uploads.hpp"

namespace dwcp::node {

struct BucketRecoveryRequest {
  enum class Action : std::uint8_t { restore, drill, verify, discard };
  Action action = Action::restore;
  std::string url, guest;
  std::optional<platform::WallTime> point;
  std::optional<std::uint64_t> sequence;
  StartGuard::Intent intent;
  DrillRequest drill;
};

struct BucketRecovery {
  enum class State : std::uint8_t { downloading, checking, succeeded, failed };
  std::string id;
  BucketRecoveryRequest request;
  std::string uuid;
  VmId vm;
  archive::PointEntry point;
  State state = State::downloading;
  archive::RestoreProgress progress;
  Duration took{0}, data_age{0};
  std::string detail;  // what a drill has checked, or the error
  bool cancelled = false;
};
using BucketRecoveryPtr = std::shared_ptr<BucketRecovery>;

class BucketRecoveries {
 public:
  // The references outlive this object, and jobs run in `scope`.
  BucketRecoveries(ReplicationContext& context, ArchiveUploads& uploads, DurableJobs& jobs, platform::Scope& scope)
      : context_(context), uploads_(uploads), scope_(scope), maintenance_(context, uploads, jobs, scope) {}

  // Returns once the point is chosen. The same request as that of a running job returns that job.
  Task<BucketRecoveryPtr> start(BucketRecoveryRequest request);
  // Throws Error(not_found).
  BucketRecoveryPtr find(const std::string& id) const;
  const std::deque<BucketRecoveryPtr>& ended() const { return ended_; }  // the most recent, oldest first
  MaintenanceJobs& maintenance() { return maintenance_; }

 private:
  BucketRecoveryPtr admit(const BucketRecoveryPtr& job);
  Task<void> run(BucketRecoveryPtr job, archive::BucketPtr bucket);

  ReplicationContext& context_;
  ArchiveUploads& uploads_;
  platform::Scope& scope_;
  MaintenanceJobs maintenance_;
  std::vector<BucketRecoveryPtr> running_;
  std::deque<BucketRecoveryPtr> ended_;
};

}  // namespace dwcp::node
