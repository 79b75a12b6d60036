// What a cluster is made of, as any of its agents tells it. Plain values; times of day are texts (calendar.hpp).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/units.hpp"
#include "engine/mode/mode.hpp"
#include "engine/node/state/hold.hpp"
#include "engine/node/state/host_place.hpp"
#include "engine/node/state/host_price.hpp"
#include "engine/node/state/host_wires.hpp"
#include "engine/node/state/job.hpp"
#include "engine/pba/migration_forecast.hpp"

namespace dwcp::node {

enum class Presence { alive, suspect, dead, unknown };
//   suspect  it did not answer of late
//   unknown  never heard of since this agent began

struct HostFigures {
  std::string version;
  bool ready = false;
  Duration uptime{0};
  std::vector<std::string> endpoints = {};
  bool takes_guests = true;
  std::optional<unsigned> processors = {};  // none, here and below: its hypervisor does not say
  std::optional<double> processors_used = {};
  std::optional<Bytes> memory = {}, memory_free = {};
  std::size_t guests = 0, incoming = 0, outgoing = 0, unsettled = 0;
  HostPlace place = {};
  HostWires wires = {};
  HostPrice price = {};
  std::vector<Hold> holds = {};
  friend bool operator==(const HostFigures&, const HostFigures&) = default;
};

struct ClusterHost {
  std::string name;
  Presence presence = Presence::unknown;
  std::optional<TimePoint> known = {};  // when `figures` were true
  std::string text = {};                // what is wrong with it; empty: nothing
  std::optional<HostFigures> figures = {};
  HostPlace recorded_place = {};  // from the registry, for a host without `figures`
  friend bool operator==(const ClusterHost&, const ClusterHost&) = default;
};

enum class Running { running, paused, off };

struct ClusterGuest {
  std::string uuid;  // its name, where the hypervisor gives none
  std::string name, host;
  Running state = Running::running;
  Bytes memory{0};
  unsigned vcpus = 0;
  std::string note = {};                                // when it is not plainly this host's
  std::string migration = {};                           // id of the one that is under way; empty: none
  bool restarts = false;                                // elsewhere, when its host is lost for good
  std::string tie = {};                                 // why it could not, at present; empty: it could
  std::vector<std::string> duplicates = {};             // hosts with a second copy, running or quarantined
  std::optional<pba::Range<double>> cpu_forecast = {};  // busy CPUs; none: not measured
  std::vector<std::string> indexed_on = {};             // hosts with an index of its shared disks
  std::string disk_index = {};                          // the state of its own host's index; empty: none
  friend bool operator==(const ClusterGuest&, const ClusterGuest&) = default;
};

struct ClusterPath {
  std::string from, to;
  std::optional<mode::Mode> mode = {};  // none: not known yet
  bool insisted = false;
  std::uint64_t epoch = 0;
  Duration rtt{0};
  BitRate rate{0};
  bool rate_is_least = true;
  double loss = 0;
  std::string text = {};
  friend bool operator==(const ClusterPath&, const ClusterPath&) = default;
};

struct ClusterMigration {
  std::string id, guest, uuid, from, to;
  JobState state = JobState::waiting;
  std::string outcome = {}, reason = {};  // of an ended one
  std::string asked_by = {}, asked_at = {}, began_at = {}, ended_at = {};
  std::string movement = {};
  bool copy_storage = false, cancel_asked = false;
  std::string progress = {}, report = {};  // JSON objects as the control protocol has them; empty: none
  friend bool operator==(const ClusterMigration&, const ClusterMigration&) = default;
};

// Guests are given by name or UUID.
struct PlanOptions {
  struct Move {
    std::string guest, to;
    unsigned wave = 1;
    friend bool operator==(const Move&, const Move&) = default;
  };
  std::vector<std::string> hosts = {};         // to evacuate, for What::hosts
  std::vector<Move> moves = {};                // for What::moves
  std::vector<std::string> to = {};            // allowed destinations; empty: all
  std::vector<std::string> first = {};         // guests that get capacity and start before the others, in this order
  unsigned at_once = 0, at_once_per_host = 0;  // concurrent migrations; 0: the agents' limits
  std::string migration = {};  // options of every migration, as order_text() formats them; empty: the defaults
  bool consolidate = false;    // for What::cluster: use few hosts instead of balancing
  bool minimize_cost = false;
  friend bool operator==(const PlanOptions&, const PlanOptions&) = default;
};

// What is to be planned: that a host, a rack or a site is emptied, that a guest finds a place, or that the load of all
// hosts is evened out.
struct PlanWish {
  enum class What : std::uint8_t { host, rack, site, guest, cluster, hosts, moves };
  What what = What::host;
  std::string name = {};  // of the first four; a rack is "rack", or "site/rack"
  PlanOptions options = {};
  friend bool operator==(const PlanWish&, const PlanWish&) = default;
};

enum class PlanKind { evacuate, place, rebalance };
enum class PlanState { planned, running, ended, cancelled };
enum class MoveState { planned, running, completed, failed, cancelled };
std::string_view name_of(PlanKind kind);
std::string_view name_of(PlanState state);
std::string_view name_of(MoveState state);

// Whether something keeps to what was asked of it.
enum class Fits { yes, perhaps, no };
std::string_view name_of(Fits fits);

struct PlannedMove {
  std::string guest, uuid, from, to;
  Bytes memory{0};
  unsigned vcpus = 0;
  std::string why;  // there
  MoveState state = MoveState::planned;
  std::string migration = {};  // id of the last one that was begun for it; empty: none
  std::string reason = {};     // why it did not arrive
  unsigned wave = 1;           // it begins when all of the wave before are over
  std::string elsewhere = {};  // what speaks against other hosts
  // As forecast when the plan was made, or made again. `over`: since the plan's beginning; none: not known.
  std::optional<pba::Range<Duration>> over = {};
  std::optional<Fits> arrives = {};   // by the plan's deadline, if it has one; none: not known
  std::string doubt = {};             // why it does not surely arrive, or what is not known; what would help
  std::optional<Duration> took = {};  // from the plan's beginning until it was over
  std::string staging = {};           // as staging_of() of its migration
  friend bool operator==(const PlannedMove&, const PlannedMove&) = default;
};

struct StayingGuest {
  std::string guest, uuid, reason;
  std::string host = {};
  friend bool operator==(const StayingGuest&, const StayingGuest&) = default;
};

// What a plan was until its moves took longer than forecast, and the rest of it was planned again.
struct EarlierPlan {
  struct Move {
    std::string guest, to;
    std::optional<pba::Range<Duration>> over = {};
    friend bool operator==(const Move&, const Move&) = default;
  };
  Duration until{0};   // since its beginning
  std::string reason;  // who was late
  std::optional<pba::Range<Duration>> over = {};
  std::string forecast = {};
  std::vector<Move> moves = {};  // that were not over by then
  friend bool operator==(const EarlierPlan&, const EarlierPlan&) = default;
};

struct PlanCost {
  double per_hour_before = 0, per_hour_after = 0;  // of the hosts that have active guests
  double egress = 0;
  Bytes egress_size{0};
  bool memory_only = false;  // a move without a forecast counts with its guest's memory
  friend bool operator==(const PlanCost&, const PlanCost&) = default;
};

struct Plan {
  std::string id;
  PlanKind kind = PlanKind::evacuate;
  std::string host;  // whose agent runs the plan
  PlanState state = PlanState::planned;
  std::string asked_by = {}, asked_at = {};
  std::vector<PlannedMove> moves = {};
  std::vector<StayingGuest> stay = {};
  std::string subject = {};               // "host-a", "rack r1", "site paris", a guest's name, "the cluster"
  std::vector<std::string> emptied = {};  // hosts that stay empty from its beginning on
  std::string by = {};                    // when all are to have arrived; empty: whenever
  std::string began_at = {};
  std::optional<pba::Range<Duration>> over = {};  // as of moves: the last of them
  std::optional<Fits> keeps = {};                 // to `by`; none: not known, or there is none
  std::string forecast = {};                      // the same in a sentence
  bool outlives = false;                          // once it has begun, another agent goes on with it when its own dies
  std::string instead_of = {};  // id of the one that a lost agent began, and this one goes on with; empty: none
  std::vector<EarlierPlan> earlier = {};  // the first one first
  std::optional<Duration> took = {};      // none: it is not over
  bool consolidate = false;
  std::vector<std::string> idle_hosts = {};  // that a consolidation leaves without active guests
  std::string summary = {};                  // of a rebalancing: its effect, and the load that it assumed
  std::optional<PlanCost> cost = {};         // as first planned; none: no host has a price
  bool staged = false;
  std::string switchover_at = {};        // empty: not scheduled
  std::vector<std::string> silent = {};  // hosts that were to be drained, but did not answer
  friend bool operator==(const Plan&, const Plan&) = default;
};
// Lists are shared, and never change: one that is the same object says the same.
template <class T>
using SharedList = std::shared_ptr<const std::vector<T>>;
template <class T>
SharedList<T> share(std::vector<T> list) {
  return std::make_shared<const std::vector<T>>(std::move(list));
}

struct ClusterReplication;  // replications.hpp
SharedList<ClusterReplication> no_replications();

struct ClusterState {
  SharedList<ClusterHost> hosts = share<ClusterHost>({});
  SharedList<ClusterGuest> guests = share<ClusterGuest>({});              // by host, then name
  SharedList<ClusterPath> paths = share<ClusterPath>({});                 // by from, then to
  SharedList<ClusterMigration> migrations = share<ClusterMigration>({});  // newest first
  SharedList<Plan> plans = share<Plan>({});                               // likewise
  SharedList<ClusterReplication> replications = no_replications();        // by UUID
};
using ClusterStatePtr = std::shared_ptr<const ClusterState>;

}  // namespace dwcp::node
