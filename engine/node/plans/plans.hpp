// The plans of this host: what people were shown, and what became of it. A guest that its host of choice does not take
// goes to the next best one. plans.cpp keeps them, plan_forecast.cpp says how long they take, plan_waves.cpp and
// plan_moves.cpp carry them out, plan_heirs.cpp goes on with those of agents that died. plan_schedule.cpp times the
// switchovers of staged plans, and plan_redirects.cpp finds other hosts for staged guests.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/node/plans/plan.hpp"
#include "engine/node/plans/plan_again.hpp"
#include "engine/node/plans/plan_book.hpp"
#include "engine/node/plans/plan_staging.hpp"
#include "engine/node/plans/plan_times.hpp"
#include "engine/node/plans/rule_book.hpp"
#include "engine/node/view/cluster.hpp"

namespace dwcp::node {

class Plans {
 public:
  static constexpr std::size_t kept_max = 64;          // the oldest that are not busy are forgotten
  static constexpr std::size_t hosts_tried_max = 3;    // for one guest
  static constexpr std::size_t planned_again_max = 8;  // after that a plan takes as long as it does
  // Who carries a plan out and says nothing of it for so long has died.
  static constexpr Duration heirs_wait = std::chrono::seconds(15);

  // The cluster outlives it.
  explicit Plans(Cluster& cluster);
  ~Plans();
  Plans(const Plans&) = delete;
  Plans& operator=(const Plans&) = delete;

  // Runs what is begun, until cancelled: then migrations go on without a plan.
  Task<void> run();

  // Each plan says when it will be over, as far as that is known, which takes some seconds; and whether that is
  // `within` a time, counted from now, for which its migrations then get what they need of lines that several share.
  using Within = std::optional<Duration>;
  // This host's guests, all of them.
  Task<PlanPtr> evacuate(std::string asked_by, Within within = {});
  // As the functions of plan.hpp; guests of other hosts go, too.
  Task<PlanPtr> evacuate_rack(std::string rack, std::string asked_by, Within within = {});
  Task<PlanPtr> evacuate_site(std::string site, std::string asked_by, Within within = {});
  Task<PlanPtr> rebalance(std::string asked_by, Within within = {});
  // Of a guest that is here. Throws Error as find_guest().
  Task<PlanPtr> place(std::string guest, std::string asked_by, Within within = {});
  // Any of the above, with options. Throws Error as check_names().
  Task<PlanPtr> make(PlanWish wish, std::string asked_by, Within within);
  // Returns when it has begun; hosts that are to be emptied then take no guests until they are released. Throws Error:
  // not_found, ownership_conflict when it is not to be begun any more, and as Cluster::take_guests(). Where hosts
  // decide together it is written to their registry, and needs a majority: another agent goes on when this one dies.
  Task<PlanPtr> begin(std::string id);
  // Schedules the switchover of a running, staged plan. Throws Error: not_found, refused, and as the registry.
  Task<PlanPtr> switch_over(std::string id, Duration delay);
  // The same for a time of day, which follows corrections of this host's clock.
  Task<PlanPtr> switch_over(std::string id, CalendarTime at);
  // What moves is asked to roll back, what has arrived stays there. Throws Error as above.
  PlanPtr cancel(const std::string& id);
  // Throws Error(not_found).
  PlanPtr find(const std::string& id) const;
  // Those of all hosts that are being carried out, by the registry; none without one.
  std::vector<KeptPlan> kept();

  struct Tracing {
    std::function<std::string(const Plan&)> traceparent;  // for each migration that a plan starts
    std::function<void(const Plan&)> ended;
  };
  void trace_by(Tracing tracing) { tracing_ = std::move(tracing); }

 private:
  Task<ClusterStatePtr> state_for_planning();
  Task<std::shared_ptr<Plan>> plan_now(PlanWish wish, bool goes_on);
  PlanPtr add(Plan plan);
  void show() const;
  PlanPtr change(const std::string& id, const std::function<void(Plan&)>& how);

  // ---- plan_forecast.cpp
  Turns turns(const PlanOptions& options) const;
  Task<void> foretell(std::shared_ptr<Plan> plan, PlanOptions options);
  Task<Foretold> redirect_refused(std::shared_ptr<Plan> plan, std::size_t index, const PlanOptions& options,
                                  Foretold said);
  Task<Foretold> foretell_rest(std::string migration);
  Task<Foretold> foretell_move(PlannedMove move, const PlanOptions& options, Look look, unsigned beside);
  // Until the plan's deadline; none: it has none. Those that are late have a little left.
  Within left(const Plan& plan) const;

  // A plan that is being carried out. Guests are their UUIDs.
  struct Run {
    std::string id;
    TimePoint began;
    TimePoint looked{};  // at whether guests are sooner elsewhere
    Going going = {};
    std::set<std::string> turned = {};  // of those: who is called off, to go elsewhere
    SwitchoverRanks ranks = {};
    std::map<std::pair<std::string, std::string>, TimePoint> blocked_since = {};  // by source and destination
  };
  using RunPtr = std::shared_ptr<Run>;

  // ---- plan_waves.cpp
  Task<void> carry_out(std::string id);
  Task<void> lead(RunPtr run, platform::Scope& scope);
  void begin_moves(const RunPtr& run, unsigned wave, platform::Scope& scope);
  void ask_anew(const Plan& plan);  // the hosts between which it has moved guests
  Task<std::string> why_again(RunPtr run);
  struct Replanned {
    ClusterStatePtr state;
    Plan rest;  // empty after a failure
    Failure failure;
  };
  Task<std::shared_ptr<Replanned>> replan(RunPtr run);  // leaves the running plan unchanged
  Task<void> plan_again(RunPtr run, std::string reason);

  // ---- plan_leftovers.cpp
  Task<bool> include_late_arrivals(RunPtr run);
  Task<bool> reconsider_staying(RunPtr run, ClusterStatePtr state);

  // ---- plan_moves.cpp
  PlannedMove move_of(const Run& run, const std::string& guest) const;
  void change_move(const Run& run, const std::string& guest, const std::function<void(PlannedMove&)>& how);
  Task<void> move(RunPtr run, std::string guest);
  // Whether the guest arrived; if not, whether another host may be tried.
  enum class Arrival { there, elsewhere_maybe, stays, destination_busy };
  Task<void> wait_for_slot(RunPtr run, std::string host);
  Task<Arrival> try_move(RunPtr run, std::string guest);
  void end_move(const Run& run, const std::string& guest, MoveState state, std::string reason);
  Task<Arrival> follow(RunPtr run, std::string guest);
  Task<ClusterMigration> until_ended(RunPtr run, std::string guest);
  void follow_staging(const Run& run, const std::string& guest, const ClusterState& state);

  // ---- plan_schedule.cpp
  // Moves the schedule from the wish's options into the plan.
  void take_schedule(Plan& plan, PlanWish& wish) const;
  // Of a plan that was added or scheduled: a delay runs from now on, whatever happens to the clock.
  void start_countdown(const Plan& plan);
  Task<PlanPtr> schedule(std::string id, CalendarTime at, std::optional<Duration> delay);
  Task<void> follow_clock(std::string id);
  // These three are none while the plan has no switchover.
  std::optional<TimePoint> deadline_of(const Plan& plan) const;
  std::optional<TimePoint> switchover_deadline(const Run& run, const std::string& guest) const;
  std::optional<Duration> until_switchover(const Run& run, const std::string& guest) const;
  struct PassedOn {
    std::optional<CalendarTime> at;
    TimePoint deadline{};
  };
  Task<void> pass_on_switchover(RunPtr run, std::string guest, PassedOn& passed_on);

  // ---- plan_redirects.cpp
  // For a move of a staged plan, whose migration has been interrupted since `since`.
  Task<bool> has_better_destination(RunPtr run, std::string guest, TimePoint since);
  // For this host's staged migrations outside of plans, until cancelled.
  Task<void> redirect_staged();
  Task<void> redirect(JobPtr job);

  // ---- plan_heirs.cpp
  bool can_keep(const Plan& plan) const;
  Task<void> keep(PlanPtr plan);
  KeptPlan record_of(const Plan& plan) const;
  // Whether no other agent went on with it.
  bool is_ours(const Plan& plan);
  void leave_to_heir(const std::string& id);
  Task<void> watch_kept();
  Task<void> look_after(KeptPlan plan, ClusterStatePtr state);
  bool is_orphan(const KeptPlan& plan, const ClusterState& state);
  Task<void> go_on(KeptPlan plan);
  Task<void> drop(std::string kept);

  Cluster& cluster_;
  Node& node_;
  RuleBook rules_;
  std::optional<Tracing> tracing_;
  const std::shared_ptr<JobBoard> jobs_;
  platform::Event changed_;
  JobSubscription watch_;
  std::map<std::uint64_t, PlanPtr> plans_;       // by number
  std::map<std::string, PlanWish> wishes_;       // of those, by id
  std::map<std::string, TimePoint> countdowns_;  // of those that were scheduled by a delay: its end
  PlanBook book_;
  // Since when the agent that the registry names was not seen to carry out that plan.
  std::map<std::pair<std::string, std::string>, TimePoint> silent_;
  std::uint64_t last_ = 0;
  std::deque<std::string> begun_;  // and not yet taken up by run()
  std::set<std::string> busy_;     // those, and what run() carries out
};

}  // namespace dwcp::node
