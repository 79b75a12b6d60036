// Runs this host's staged migrations: through outages, pauses of their guests and restarts of the agent.
#pragma once

#include <functional>
#include <set>

#include "engine/node/host/job_board.hpp"
#include "engine/platform/mutex.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::node {

class MigrationHost;

class StagedJobs {
 public:
  static constexpr Duration default_limit = std::chrono::hours(24);
  using Attempt = std::function<Task<migration::Report>()>;

  // The node outlives it.
  explicit StagedJobs(MigrationHost& node);

  // Starts what the agent's last run has left. Returns when all have been requested.
  Task<void> resume();
  // Repeats `attempt` until the job's outcome is final.
  Task<migration::Report> run(JobPtr job, Attempt attempt);
  // Throws Error: not_found, refused for a migration that is not staged.
  Task<void> schedule_switchover(VmId vm, Duration delay);
  // Adds the warning to the progress of an attempt, and ends a job at its time limit.
  void observe(const Job& job, migration::Progress& progress);
  // A job was cancelled.
  void wake() { changed_.notify_all(); }

 private:
  struct Wait {
    migration::StagingState state;
    std::string note;
    TimePoint until;
  };
  Task<migration::Report> repeat(JobPtr job, Attempt attempt);
  Task<void> wait(JobPtr job, Wait what);
  Task<void> store();
  Task<void> store_or_log();
  bool is_due(const Job& job) const;
  bool must_end(const Job& job) const;
  std::string warning_for(const Job& job) const;

  MigrationHost& node_;
  platform::Event changed_;
  platform::Mutex storing_;
  std::set<JobId> stored_, resumed_;
  bool is_loaded_ = false;
};

}  // namespace dwcp::node
