// What happens in one run, gathered the same way in both worlds: migrations asked for and reported, guests that start
// and stop, what the checkers found; and the result that comes of it.
#pragma once

#include <functional>
#include <optional>
#include <set>

#include "engine/migration/agent.hpp"
#include "reports/terminal.hpp"
#include "scenarios/checkers/bounded_queues.hpp"
#include "scenarios/checkers/disks_whole.hpp"
#include "scenarios/checkers/memory_equal.hpp"
#include "scenarios/checkers/nothing_leaks.hpp"
#include "scenarios/checkers/one_owner.hpp"
#include "scenarios/checkers/operator_state.hpp"
#include "scenarios/checkers/protected_runs.hpp"
#include "scenarios/checkers/rules_kept.hpp"
#include "scenarios/checkers/same_registry.hpp"
#include "scenarios/checkers/session_accounts.hpp"
#include "scenarios/checkers/stands_still.hpp"
#include "scenarios/format/scenario.hpp"
#include "scenarios/runner/cache_totals.hpp"
#include "scenarios/runner/outages.hpp"
#include "scenarios/runner/progress_series.hpp"
#include "scenarios/runner/replication_tracker.hpp"
#include "scenarios/runner/requests.hpp"
#include "scenarios/runner/restart_times.hpp"
#include "scenarios/runner/throughput.hpp"

namespace dwcp::scenarios {

// Why a migration never began.
inline constexpr const char* never_ready = "the agent of the VM's host was never ready";

// One migration that an event asks for.
struct Attempt {
  const MigrateEvent* event = nullptr;
  std::string from;
  Duration asked{0};
  bool under_way = false, over = false;
  bool decided = false;     // its source has given the guest away
  bool superseded = false;  // the guest's next migration started on the same host
  bool begun = true;        // it was asked of an agent
  std::optional<migration::Report> report;
  std::string failure;  // why there is no report
  migration::Progress progress;
  std::optional<Duration> stopped, resumed;  // the guest's, as the hosts saw them
  std::optional<reports::Foretold> foretold = {};
};

class Experiment {
 public:
  // `window` is what each session may hold. The scenario outlives the experiment.
  Experiment(const Scenario& scenario, Bytes window, MemoryEqual::Compare compare,
             DisksWhole::Look look_at_disks = DisksWhole::none);

  // What the world tells. Times never go back.
  void guest_changed(GuestChange change);
  void heard(const platform::Record& record);
  // From now on the host lies to others. What it has of guests proves nothing any more, and guests that it had, or is
  // handed, are not judged.
  void host_lies(const std::string& host, Duration now);
  // What the host knows of the cluster's decisions now.
  void on_registry(const std::string& host, Duration now, const acp::Registry& known) {
    if (!lies(host)) registry_.on_registry(now, host, known);
  }
  std::size_t begin_attempt(const MigrateEvent& event, std::string from, Duration now);
  // The migration has left its agent's queue.
  void dequeued(std::size_t attempt, Duration now) { attempts_[attempt].asked = now; }
  void progress(std::size_t attempt, Duration now, const migration::Progress& progress);
  // `foretold`: what its source said of it at its begin.
  void report(std::size_t attempt, Duration now, migration::Report report,
              std::optional<reports::Foretold> foretold = {});
  // It ended without a report: refused, or its agent did.
  void give_up(std::size_t attempt, const std::string& why);
  // The run is over, and no agent was ever asked for it.
  void never_began(const MigrateEvent& event, Duration now, const std::string& why);
  void fault_injected(Duration now) {
    ++faults_;
    requests_.fault(now);
  }
  void host_fenced() { ++fenced_; }
  void agent_restarted() { ++restarts_; }
  void found(std::string checker, Duration now, std::string detail);
  void abort(const std::string& reason) { abort_reason_ = abort_reason_.empty() ? reason : abort_reason_; }

  // Where the VM runs; empty when it runs nowhere.
  std::string host_of(const std::string& vm) const;
  // All that must come to an end; a migration that hangs on the word of a host that lies need not.
  bool attempts_over() const;
  bool nothing_open() const { return open_ == 0; }
  bool is_judged(const std::string& vm) const;
  // Nobody answers for the VM any more; `why` goes into the result.
  void leave_out(const std::string& vm, Duration now, std::string why);
  // What its host's agent calls the VM.
  VmId name_of_guest(const Attempt& attempt) const;
  bool settled() const { return attempts_over() && owner_.settled(); }
  bool aborted() const { return !abort_reason_.empty(); }
  // As the agents have confirmed it.
  std::set<std::string>& protected_vms() { return protected_; }
  std::set<std::string>& lost_hosts() { return lost_hosts_; }
  // Started or moved by virsh, which the registry has not recorded yet.
  std::set<std::string>& unregistered_vms() { return unregistered_; }
  // A person has caused a second copy. dwcp must pause it, and cannot keep the disks intact.
  void expect_double(const std::string& vm) {
    owner_.expect_double(vm);
    operator_state_.leave_out(vm);
    memory_.leave_out(vm);
    disks_.leave_out(vm);
  }
  bool has_liars() const { return !liars_.empty(); }
  OneOwner& owners() { return owner_; }
  OperatorState& operator_state() { return operator_state_; }
  ProtectedRuns& protected_runs() { return protected_runs_; }
  SameRegistry& same_registry() { return registry_; }
  RulesKept& rules() { return rules_; }
  NothingLeaks& leaks() { return leaks_; }
  StandsStill& stands_still() { return still_; }
  std::uint64_t wrong_pages(const std::string& vm) const { return memory_.wrong_pages(vm); }
  Requests& requests() { return requests_; }
  const Requests& requests() const { return requests_; }
  ReplicationTracker& replication() { return replication_; }
  Outages& outages() { return outages_; }
  // `vm` is to start elsewhere, since its host is lost for good; and that is confirmed.
  void host_lost(const std::string& vm, const std::string& host) { restart_times_.lost(vm, host); }
  void loss_confirmed(const std::string& host, Duration now) { restart_times_.confirmed(host, now); }
  // A link has another rate from now on.
  void link_rate(std::size_t link, LinkDirection direction, BitRate rate, Duration now) {
    throughput_.link_rate(link, direction, rate, now, open_ > 0);
  }
  // Gets all progress from now on, and outlives the experiment.
  void keep_series(ProgressSeries& series) { series_ = &series; }
  const std::vector<Attempt>& attempts() const { return attempts_; }

  // Aborts when a threshold that asks for it does not hold now.
  void check_aborts(Duration now, const std::function<void(reports::Result&)>& complete);
  // The run is over: what agents leave behind as they are ended counts no more.
  void close() { closed_ = true; }
  // Precondition: nothing moves any more.
  void finish(Duration now);
  // Migrations, metrics, violations, reason. May be asked before the end.
  reports::Result result(Duration now) const;

 private:
  bool lies(const std::string& host) const { return liars_.contains(host); }

  std::vector<const Checker*> checkers() const {
    return {&owner_,
            &memory_,
            &disks_,
            &still_,
            &operator_state_,
            &queues_,
            &leaks_,
            &accounts_,
            &rules_,
            &registry_,
            &protected_runs_,
            &replication_.checker(),
            &replication_.points_kept()};
  }

  const Scenario& scenario_;
  Bytes window_;
  OneOwner owner_;
  MemoryEqual memory_;
  DisksWhole disks_;
  StandsStill still_;
  OperatorState operator_state_;
  BoundedQueues queues_;
  NothingLeaks leaks_;
  SessionAccounts accounts_;
  RulesKept rules_;
  SameRegistry registry_;
  ProtectedRuns protected_runs_{scenario_.cluster.value_or(ClusterOfHosts()).recovery_bound};
  std::set<std::string> protected_, lost_hosts_, unregistered_;
  std::vector<Attempt> attempts_;
  std::map<std::string, std::size_t> last_attempts_;  // by VM
  std::size_t open_ = 0;                              // attempts that are not over
  std::vector<reports::Violation> found_;
  std::set<std::string> liars_;
  std::vector<reports::Unjudged> unjudged_;
  std::string abort_reason_;
  std::size_t faults_ = 0, restarts_ = 0, fenced_ = 0;
  Requests requests_;
  Throughput throughput_;
  CacheTotals caches_;
  RestartTimes restart_times_;
  ReplicationTracker replication_;
  Outages outages_{scenario_.topology};
  bool closed_ = false;
  bool finished_ = false;
  bool cut_short_ = false;  // by a threshold: what had not happened by then may still have
  ProgressSeries* series_ = nullptr;
};

// What the attempt became, with where its VM is now.
reports::MigrationResult migration_result(const Attempt& attempt, const std::string& host_now,
                                          const Topology& topology);
// Fills metrics from migrations.
void add_migration_metrics(reports::Result& result);

}  // namespace dwcp::scenarios
