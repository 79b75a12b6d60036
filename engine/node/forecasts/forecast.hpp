// What moving a guest away from this host will take, before anything moves: whether it comes to an end, for how long,
// how long the guest stands still, what travels; and from what that is known.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/node/forecasts/foresight.hpp"
#include "engine/node/forecasts/past_reports.hpp"
#include "engine/node/state/cluster_state.hpp"
#include "engine/node/state/job.hpp"

namespace dwcp::node {

class Cluster;
class MigrationHost;
class Node;

//   measure   what the guest writes is looked at for `write_look`, where that was not done of late; and meanwhile a
//             sample of its memory, where that tells more than is known
//   known     at once, from what is known
enum class Look { measure, known };

class Forecaster {
 public:
  static constexpr Duration write_look = std::chrono::seconds(1);
  static constexpr Duration write_look_holds = std::chrono::minutes(1);  // so long it is not looked at anew
  static constexpr Duration path_trial = Foresight::path_trial;
  static constexpr std::size_t guests_max = 4096;  // that are known; the oldest are forgotten

  // The node outlives it.
  explicit Forecaster(Node& node);

  // Of a guest of this host, by its name, to a host or ADDRESS:PORT. `beside`: other moves that share the path
  // meanwhile. Throws Error as Node::start() does for what cannot begin.
  Task<Foretold> forecast(Order order, Look look = Look::measure, unsigned beside = 0);
  // Finds out what the path to a host carries, by sending there for `path_trial` what is forgotten. Throws Error:
  // refused while somebody else does, or as a connection does.
  Task<void> try_path(std::string to);
  // Of a migration that is to begin, or has just begun: from what is known now. None: too little.
  std::optional<pba::MigrationForecast> at_begin(const Job& job) const;

  // ---- what it learns from
  void look_at_paths();          // once a second or more often while guests move
  void look_at(const Job& job);  // that is under way
  void learn(const std::vector<ClusterMigration>& migrations);
  void learn(const Job& job);  // that has ended here
  void saw(const VmId& vm, const migration::GuestInfo& guest);

 private:
  struct Seen {
    GuestSeen guest;
    std::optional<TimePoint> looked = {};  // when its writes were measured
    TimePoint at{};
  };
  Task<void> look_at(VmId vm, migration::GuestInfo info, Look look);
  Task<void> sample(VmId vm, std::optional<migration::MemoryHolds>& holds);
  Inputs inputs_of(const Order& order, const GuestSeen& seen, unsigned beside) const;
  NodeId peer_of(const std::string& to) const;

  MigrationHost& node_;
  Foresight knows_;
  PastReports reports_;
  std::map<VmId, Seen> seen_;
  std::set<NodeId> tried_now_;  // the paths there
};

// The same of a guest of this host that is named by its name or its UUID, with what all hosts know of its last moves.
Task<Foretold> forecast(Cluster& cluster, Order order, Look look = Look::measure, unsigned beside = 0);

}  // namespace dwcp::node
