// What moving a guest away from this host will take, before anything moves: whether it comes to an end, for how long,
// how long the guest stands still, what travels; and from what that is known.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/node/assembly/job.hpp"
#include "engine/node/forecasts/foresight.hpp"
#include "engine/node/view/cluster_state.hpp"

namespace dwcp::node {

class Cluster;
class Node;

//   measure   what the guest writes is looked at for `write_look`, where that was not done of late; and meanwhile a
//             sample of its memory, where that tells more than is known
//   known     at once, from what is known
enum class Look { measure, known };

// A change of the order that makes it fit, or more nearly so: as forecast with it.
struct Remedy {
  std::string option;  // as `dwcp migrate` takes it: "--post-copy"
  Fits fits = Fits::no;
  pba::MigrationForecast said;
};

struct Foretold {
  std::string guest, uuid, from, to;
  std::string movement = {};                     // that it would take: "pre-copy", "carried", "post-copy"
  std::optional<pba::MigrationForecast> said{};  // none: not known
  std::vector<std::string> unknown = {};         // what is not known, and what would make it known
  using Source = KnownFrom;
  std::vector<Source> made_of = {};
  // What was allowed, and whether it is kept.
  Duration downtime_max{0};
  std::optional<Duration> time_max = {};  // none: as long as it takes
  std::optional<Fits> fits = {};          // none: not known
  std::vector<Remedy> remedies = {};      // where it does not surely fit
  std::string text = {};                  // all of it in a sentence
  std::optional<BitRate> writes = {};     // of its memory, as measured
  // What else a simulation of it needs. Shares of its memory; none: not known.
  std::optional<double> blank = {}, shrinks = {};
  migration::SwitchoverTakes takes = {};
  migration::Precheck precheck = {};
};

class Forecaster {
 public:
  static constexpr Duration write_look = std::chrono::seconds(1);
  static constexpr Duration write_look_holds = std::chrono::minutes(1);  // so long it is not looked at anew
  static constexpr Duration path_trial = Foresight::path_trial;
  static constexpr std::size_t guests_max = 4096;  // that are known; the oldest are forgotten

  // The node outlives it.
  explicit Forecaster(Node& node) : node_(node) {}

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

  Node& node_;
  Foresight knows_;
  std::map<VmId, Seen> seen_;
  std::set<NodeId> tried_now_;  // the paths there
};

// The same of a guest of this host that is named by its name or its UUID, with what all hosts know of its last moves.
Task<Foretold> forecast(Cluster& cluster, Order order, Look look = Look::measure, unsigned beside = 0);

}  // namespace dwcp::node
