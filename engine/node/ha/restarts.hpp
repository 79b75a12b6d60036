// Guests that start elsewhere when their host is lost for good, and this host's part in that: it says of its own how
// they are started, and takes those of hosts that are confirmed dead, if it has room. Who takes which: the host that
// all of them plan it for (start_plan.hpp); if that does not, the others, the emptier the sooner. The registry decides
// between those whose turns come together.
// Whoever cannot start a guest says why, and leaves it to the others.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "engine/migration/agent.hpp"
#include "engine/migration/restarting.hpp"
#include "engine/node/assembly/registry_arbiter.hpp"
#include "engine/node/ha/restart_book.hpp"
#include "engine/node/ha/start_plan.hpp"
#include "engine/node/ha/watchdog.hpp"
#include "engine/platform/mutex.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::node {

// When a host may take a guest of a dead one, counted from when it saw that guest without a host; none: it has no room
// for it. `promised`: of its memory, to guests that are not started yet.
std::optional<Duration> turn_to_take(Bytes guest, Bytes promised, const migration::HostResources& room);

class Restarts : public std::enable_shared_from_this<Restarts> {
 public:
  static constexpr Duration idle_for = std::chrono::seconds(5);  // while no guest of the cluster is protected
  static constexpr Duration look_every = std::chrono::seconds(1);
  static constexpr Duration hurry_every = std::chrono::milliseconds(250);  // while guests were lost just now
  static constexpr Duration renew_every = std::chrono::seconds(5);         // what is said of this host's guests
  static constexpr Duration spread = std::chrono::seconds(4);  // between the turns of an empty host and a full one
  static constexpr std::size_t starts_at_once = 8;
  // Of a guest that was taken; then another host may have it. Where nothing can change the reason, one is enough.
  static constexpr unsigned tries_most = 3;
  static constexpr Duration tell_every = std::chrono::seconds(15);        // of this host's room, when it has changed
  static constexpr Duration look_again_every = std::chrono::seconds(15);  // at what stood in the way here

  // What this host's agent knows.
  struct Here {
    std::function<bool()> is_ready;
    std::function<bool()> takes_guests;
    std::function<bool(const VmId&)> is_moving;  // it is decided that it leaves, or it is on its way here
    HostPlace place = {};
  };
  // `closed`: why this host takes no guests; empty: it does. The agent outlives who asks.
  static Here here(const migration::Agent& agent, std::function<std::string()> closed, HostPlace place = {});

  // References outlive it.
  Restarts(platform::Platform& platform, migration::Hypervisor& hypervisor, std::shared_ptr<acp::Decisions> decisions,
           RegistryArbiter& arbiter, NodeId self);

  // Before run().
  void know(Here here) { here_ = std::move(here); }
  // Likewise: protected guests end here when no majority was heard for so long.
  void hold_lease(Duration lease, std::optional<WatchdogConfig> watchdog = {}) {
    lease_ = lease;
    watchdog_ = std::move(watchdog);
  }
  // Until cancelled.
  Task<void> run();
  // The agent is about to end, while run() still goes on: a watchdog that counts is stopped. Protected guests run on
  // when the cluster hears of that; else they end.
  Task<void> lay_down();
  // Why the watchdog does not do its part; empty: it does, or there is none.
  const std::string& watchdog_trouble() const { return watchdog_trouble_; }

  // A guest that is here. From when this returns it starts elsewhere when this host is confirmed dead. Throws Error:
  // not_found, refused naming what ties it to this host, bad_value for a definition that the registry cannot keep.
  Task<void> protect(VmId vm);
  // By its UUID, wherever it is.
  Task<void> unprotect(std::string guest);
  bool is_protected(const std::string& guest) const;
  // Why a protected guest of this host could not be started elsewhere at present, or was not started here; empty: it
  // could, as far as is known here.
  std::string trouble(const std::string& guest) const;
  // It is this host's, and was not started here yet: it is not gone.
  bool is_awaited(const std::string& guest);

  // A protected guest that runs nowhere, although its host is confirmed dead, or could not start it.
  struct Waiting {
    std::string guest, name;
    NodeId owner;
    std::vector<Refusal> refusals = {};  // hosts that tried
    NodeId next = {};                    // that is to start it
    std::string why = {};                // where there is none
    std::string text() const;            // for people, with the remedy
  };
  std::vector<Waiting> waiting();
  // By name or UUID.
  std::optional<Waiting> find_waiting(const std::string& guest);
  // All hosts may try again to start it. By its UUID.
  Task<void> try_again(std::string guest);
  // This host was taken for dead, and is not: guests that others took over meanwhile end here.
  Task<void> give_up_taken();

 private:
  const acp::Registry& known() const { return decisions_->known(); }
  // As the registry has it; null unless it is protected, and this host's.
  const acp::Guest* own(std::string_view guest) const;
  bool can_act() const { return here_.is_ready && here_.is_ready() && arbiter_.can_decide(); }
  Duration pause();

  // ---- restarts.cpp
  Task<void> watch(platform::Scope& scope);
  std::vector<RestartRecord> orphans();
  Task<void> take_over();
  Task<bool> take(RestartRecord guest);
  Task<void> settle(std::string guest);
  Task<bool> settle_now(std::string guest);
  Task<void> start(RestartRecord guest);

  // ---- restart_passing.cpp: what one host cannot start another takes
  bool may_take(const acp::Guest& guest);
  Task<bool> take_given_back(RestartRecord guest);
  Task<void> not_started(RestartRecord guest, Failure why);
  Task<bool> leave_to_others(RestartRecord guest, std::string rule);
  using Change = std::function<void(Refusals& refusals, const acp::Guest& guest)>;
  Task<bool> change_refusals(std::string guest, Change change);
  Task<void> look_again();
  Task<void> runs_after_all(std::string guest);

  // ---- restart_records.cpp
  Task<void> keep_renewing();
  Task<void> renew(RestartRecord record);
  Task<void> say(RestartRecord record, migration::GuestInfo info);
  Task<void> tidy();
  Task<RestartRecord> describe(VmId vm, std::string guest, migration::GuestInfo info);
  Task<void> keep(RestartRecord record);
  Task<void> drop(std::string guest);
  void tell(const RestartRecord& guest, std::string trouble);

  // ---- restart_room.cpp
  const StartPlan& plan();
  std::string rule_against_me(const std::string& guest);
  Task<HostRecord> describe_self();
  static HostRecord invented(platform::Liar& liar, const HostRecord* before, HostRecord truth);
  Task<void> tell_of_self();

  // ---- lease.cpp
  Task<void> keep_lease();
  bool has_protected();
  Task<bool> end_protected();

  // ---- own_fence.cpp
  Task<void> keep_watchdog();
  void care_for_watchdog();
  Task<void> stop_watchdog();
  Task<void> make_good();
  Task<bool> is_doubted();

  platform::Platform& platform_;
  migration::Hypervisor& hypervisor_;
  const std::shared_ptr<acp::Decisions> decisions_;
  RegistryArbiter& arbiter_;
  const NodeId self_;
  Here here_;
  std::optional<Duration> lease_;  // none: guests run on, whoever is heard
  std::optional<WatchdogConfig> watchdog_;
  std::optional<TimePoint> safe_at_;  // a majority was there, or all protected guests here were off
  std::optional<Duration> counting_;  // the watchdog, to so much
  bool counts_on_ = false;            // it cannot be stopped
  bool laid_down_ = false;
  std::string watchdog_trouble_;
  RestartBook book_;
  HostBook hosts_;
  StartPlan plan_;
  std::optional<acp::Revision> planned_;  // with what was known then
  std::optional<TimePoint> told_;         // when this host spoke of itself
  platform::Event changed_;
  platform::Mutex writing_;
  using Times = std::map<std::string, TimePoint>;  // by guest
  Times orphaned_;                                 // since when they were seen without a host
  Times came_;                                     // since when those of this host were seen to be still to start
  Times again_;                                    // when a start that failed is tried anew
  Times needless_;                                 // since when their records were seen to be of no use
  std::map<std::string, unsigned> tries_;          // to start those that were taken
  TimePoint looked_again_{};                       // whether this host could start by now what it could not
  std::set<std::string> settling_;                 // guests that are looked at, or started
  std::set<std::string> seen_;                     // that were here in this life of the agent
  std::map<std::string, std::string> trouble_;
};

}  // namespace dwcp::node
