// Runs this host's staged migrations: through faults, pauses of their guests and restarts of the agent.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "engine/node/host/job_board.hpp"
#include "engine/node/staging/restaging.hpp"
#include "engine/node/staging/stored_orders.hpp"
#include "engine/node/state/calendar.hpp"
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

  // ---- staged_jobs.cpp
  // Repeats `attempt` until the job's outcome is final.
  Task<migration::Report> run(JobPtr job, Attempt attempt);
  // Adds the warning to the progress of an attempt, and ends one that is past its time limit or has no worker any more.
  void observe(const Job& job, migration::Progress& progress);
  // A job was cancelled.
  void wake() { changed_.notify_all(); }
  // Whether the job waits because its destination is in maintenance mode.
  bool is_turned_away(JobId id) const;
  // Gives such a job another destination; does nothing to any other.
  Task<void> redirect(JobPtr job, std::string to);

  // ---- schedules.cpp
  // Starts what the agent's last run has left. Returns when all have been requested.
  Task<void> resume();
  // Each of them has been tried once.
  bool is_loaded() const { return is_loaded_; }
  // Keeps schedules right when the clock is set, until cancelled.
  Task<void> follow_clock();
  // Both throw Error: not_found, refused for a migration that is not staged, bad_value for a time out of range.
  Task<void> schedule_switchover(VmId vm, Duration delay);
  Task<void> schedule_switchover(VmId vm, CalendarTime at);

 private:
  struct Entry {
    Restaging restaging;
    std::optional<platform::WallTime> time_of_day = {};  // of the switchover; none: a delay, or no schedule
    std::optional<std::uint64_t> worker_turn = {};       // while a staged attempt runs; earlier ones keep their workers
    bool is_yielding = false;                            // its attempt was cancelled to free the worker
    bool is_turned_away = false;
  };
  struct Wait {
    migration::StagingState state = migration::StagingState::deferred;
    std::string note = {};
    TimePoint until{};
  };

  Entry& entry_of(const Job& job);
  Task<migration::Report> repeat(JobPtr job, Attempt attempt);
  Task<migration::Report> try_once(JobPtr job, Attempt attempt, std::exception_ptr& thrown);
  Wait wait_after(const migration::Report& report, Duration delay) const;
  Task<void> wait(JobPtr job, Wait what);
  Task<std::optional<migration::GuestState>> guest_state(JobPtr job);
  std::optional<Wait> obstacle(std::optional<migration::GuestState> guest) const;
  void show(const Job& job, const Wait& what);
  // Staged attempts that began before `turn`.
  std::size_t workers_before(std::uint64_t turn) const;
  std::string warning_for(const Job& job) const;
  bool is_due(const Job& job) const;
  bool must_end(const Job& job) const;

  Task<void> schedule(VmId vm, Duration delay, std::optional<platform::WallTime> time_of_day);
  void set_switchover(const Job& job, TimePoint at);
  Task<bool> try_resume(StoredOrder stored, TimePoint deadline);
  Task<void> store();
  Task<void> store_or_log();

  MigrationHost& node_;
  platform::Event changed_;
  platform::Mutex storing_;
  std::map<JobId, Entry> entries_;  // of the jobs in run(), and of those that a shutdown has interrupted
  std::vector<StoredOrder> unresumed_;
  std::uint64_t worker_turns_ = 0, stores_requested_ = 0, stores_written_ = 0;
  bool is_loaded_ = false;
};

}  // namespace dwcp::node
