// What this host says of itself: its guests, its paths, and the migrations that begin here.
#pragma once

#include <map>
#include <set>
#include <string>

#include "engine/node/assembly/node.hpp"
#include "engine/node/state/calendar.hpp"
#include "engine/node/state/merge.hpp"
#include "engine/node/view/guest_loads.hpp"

namespace dwcp::node {

class OwnPart {
 public:
  // A hypervisor is asked again after ten times as long as it took to answer, within these bounds; nobody is told what
  // is older than the latter, and its answer.
  static constexpr Duration look_least = std::chrono::milliseconds(100), look_most = std::chrono::seconds(1);

  // The node outlives it.
  OwnPart(Node& node, Calendar calendar);
  ~OwnPart();
  OwnPart(const OwnPart&) = delete;
  OwnPart& operator=(const OwnPart&) = delete;

  // Looks whenever somebody wants to know and once a minute, until cancelled. Without it all who ask wait.
  Task<void> run();

  Task<ClusterStatePtr> look();
  // When the hypervisor was asked for what look() says.
  TimePoint looked() const { return looked_.value_or(TimePoint{}); }

  // Returns when a migration of this host changed since the last call, or at `until`. For one who follows.
  Task<void> news(TimePoint until);
  // Differs from life to life of this agent.
  const std::string& life() const { return life_; }
  // Of its migration; unique in the cluster.
  std::string id_of(JobId job) const;

  // This host's plans, the newest first, from now on.
  void show(SharedList<Plan> plans);

  // Starts a migration of the guest that `order.vm` names, by its name or its UUID. Throws Error as Node::start(), and
  // not_found for a guest that is not here.
  Task<ClusterMigration> migrate(Order order);
  // Asks a migration to roll back. Throws Error: not_found, ownership_conflict when it is too late.
  Task<ClusterMigration> cancel(std::string id);
  Task<ClusterMigration> switch_over(std::string id, Duration delay);
  Task<ClusterMigration> switch_over(std::string id, CalendarTime at);
  ClusterMigration tune(const std::string& id, const migration::Tuning& tuning);

 private:
  JobPtr open_job(const std::string& id) const;
  struct Coming {
    std::vector<VmId> on_their_way;
    std::uint64_t arrived = 0;
    friend bool operator==(const Coming&, const Coming&) = default;
  };

  void look_is_due();
  void build();
  std::vector<ClusterGuest> guests_of(const Status& status) const;
  void note_protection(ClusterGuest& guest) const;
  ClusterHost host_of(const Status& status) const;
  ClusterMigration migration_of(const Job& job);
  CalendarTime calendar_of(TimePoint time) const;

  Node& node_;
  const Calendar calendar_;
  const std::shared_ptr<JobBoard> jobs_;
  const std::string life_;
  platform::Event changed_, news_;
  bool has_news_ = false;
  std::vector<Hold> holds_;
  JobSubscription watch_;

  bool wanted_ = false;              // a look at the hypervisor's guests
  std::optional<TimePoint> looked_;  // when the last one began that has ended
  Duration took_{0};                 // that one
  TimePoint moved_{};                // since when looks may be wrong: guests came or went
  Status guests_;                    // what it saw
  Coming coming_;                    // at the last look
  GuestLoads loads_;

  bool open_ = true;   // this host, at the last look
  bool stale_ = true;  // something here changed since the last build
  TimePoint built_{};
  ClusterStatePtr state_;
  SharedList<Plan> plans_ = share<Plan>({});
  std::map<JobId, ClusterMigration> ended_;  // never change any more
  std::chrono::milliseconds offset_{0};      // from the platform's clock to the calendar
};

}  // namespace dwcp::node
