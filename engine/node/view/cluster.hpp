// What this agent knows of all hosts, guests, paths and migrations, for whoever asks it: people, programs, other
// agents.
#pragma once

#include <map>
#include <string>

#include "engine/node/forecasts/forecast.hpp"
#include "engine/node/state/others.hpp"
#include "engine/node/view/own_part.hpp"

namespace dwcp::node {

class Cluster {
 public:
  // Others are asked when somebody wants to know, this often at most; those that did not answer, less often.
  static constexpr Duration ask_every = std::chrono::seconds(1), ask_again = std::chrono::seconds(2);
  static constexpr Duration look_every = std::chrono::milliseconds(50);  // whether that is due
  static constexpr Duration old_max = std::chrono::seconds(3);  // what is older of a host that answers is waited for
  static constexpr Duration return_grace = std::chrono::milliseconds(300);  // for a host that did not answer last time

  // The node outlives it. No `others`: this host is all there is.
  Cluster(Node& node, Calendar calendar, std::shared_ptr<Others> others = {});
  ~Cluster();
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  // Looks and asks whenever somebody wants to know, until cancelled. Without it all who ask wait.
  Task<void> run();

  // This host's part, and all that is known.
  Task<ClusterStatePtr> here() { return own_.look(); }
  Task<ClusterStatePtr> whole();
  // As whole(), after asking the host of a guest, which is named by its name or UUID. A cached answer may lack the
  // guest's newest migration, or place it on the host that it has left.
  Task<ClusterStatePtr> current_for(std::string guest);
  // As whole(), and waits up to `look_every` for the answers that are still due from live hosts.
  Task<void> refresh();
  // Asks all hosts again that are not known to be alive, and waits at most `limit` for them.
  Task<void> recheck(Duration limit = return_grace);
  Task<void> news(TimePoint until) { return own_.news(until); }  // as OwnPart's
  const std::string& life() const { return own_.life(); }
  std::string id_of(JobId job) const { return own_.id_of(job); }

  // Starts a migration of the guest that `order.vm` names, by its name or its UUID, wherever it is. Throws Error as
  // Node::start(), not_found for a guest that nobody has, ownership_conflict for a name that several have.
  Task<ClusterMigration> migrate(Order order);
  // The same of a guest that `host` has, and no other: not_found when it has left.
  Task<ClusterMigration> migrate_from(std::string host, Order order);
  // What that would take, asked of `host`, which has the guest. Throws Error likewise.
  Task<Foretold> forecast(std::string host, Order order, Look look, unsigned beside);
  // Asks a migration to roll back. Throws Error: not_found, ownership_conflict when it is too late.
  Task<ClusterMigration> cancel(std::string id, std::string asked_by);
  // Schedules the switchover of a staged migration. Throws Error as StagedJobs::schedule_switchover().
  Task<ClusterMigration> switch_over(std::string id, Duration delay, std::string asked_by);
  // Whether a host takes guests from now on, through its agent's restarts. Throws Error as it says.
  Task<void> take_guests(std::string host, bool yes, std::string asked_by);
  // Places or ends one owner's hold, and leaves the others. Returns whether the host takes guests now.
  Task<bool> hold(std::string host, bool held, Hold hold);
  // As the first two, for what is on this host.
  Task<ClusterMigration> migrate_here(Order order) { return own_.migrate(std::move(order)); }
  Task<ClusterMigration> cancel_here(std::string id) { return own_.cancel(std::move(id)); }
  Task<ClusterMigration> switch_over_here(std::string id, Duration delay) {
    return own_.switch_over(std::move(id), delay);
  }
  Task<ClusterMigration> switch_over_here(std::string id, CalendarTime at) {
    return own_.switch_over(std::move(id), at);
  }
  ClusterMigration tune_here(const std::string& id, const migration::Tuning& tuning) { return own_.tune(id, tuning); }

  // What is known of that host is old: something was asked of it.
  void has_moved(const std::string& host);
  // This host's plans, the newest first, from now on.
  void show(SharedList<Plan> plans) { own_.show(std::move(plans)); }

  Node& node() { return node_; }
  const std::string& name() const { return node_.config().agent.node.text; }
  CalendarTime time_of_day() const { return calendar_(); }

 private:
  struct Other {
    HostPart part;
    std::optional<TimePoint> tried;  // the last question that is over
    TimePoint moved{};               // since when its part may be wrong
    bool asking = false;
  };
  bool has_returned(const std::string& host, const Other& other) const;
  void ask_now(const std::string& host);
  // False: something must be waited for.
  bool ask_as_needed();
  Task<void> ask(std::string host);
  void merge(const ClusterStatePtr& own);

  Node& node_;
  const Calendar calendar_;
  const std::shared_ptr<Others> others_;
  OwnPart own_;
  const std::shared_ptr<JobBoard> jobs_;
  platform::Event answered_;
  JobSubscription watch_;
  std::map<std::string, Other> parts_;
  Merger merger_;
  ClusterStatePtr whole_, merged_own_;
  bool has_answers_ = true;   // since the last merge
  TimePoint enough_until_{};  // nobody has to be asked before
  TimePoint wanted_at_{};     // by the last call of whole()
  platform::Scope asking_;    // last: it ends first
};

}  // namespace dwcp::node
