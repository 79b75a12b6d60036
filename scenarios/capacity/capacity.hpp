// dwcp capacity: whether each host and rack of a scenario can be drained, and how long that takes.
#pragma once

#include "scenarios/capacity/drain_time.hpp"

namespace dwcp::capacity {

struct Options {
  std::optional<unsigned> at_once;                  // migrations from one host; none: as the scenario's evacuation
  Duration maintenance = std::chrono::minutes(10);  // of one host in a patch round
  std::optional<Duration> deadline;                 // for the drain of each host
  bool requires_racks = false;
  bool scope_is_everywhere = false;  // VMs may leave their site
  std::set<std::string> without;     // hosts that do not exist
};

struct PlannedMigration {
  std::string vm, from, to;
  unsigned wave = 1;
};

// Of a host or a rack.
struct Drain {
  std::string name = {}, cluster = {};
  std::size_t vms = 0;
  Bytes memory{0};  // of its VMs
  Bytes free{0};    // on the other hosts of its cluster that accept VMs
  std::size_t staying = 0;
  Bytes missing{0};          // the memory of the VMs that stay
  std::string problem = {};  // why it cannot be drained; empty: it can
};

struct Simulated {
  Duration time{0};
  std::string limited_by, problem;
};

struct HostDrain : Drain {
  std::string site = {}, rack = {};
  pba::Range<Duration> time = {};
  std::string limit = {}, where = {};  // as in DrainTime
  std::vector<PlannedMigration> migrations = {};
  std::optional<Simulated> simulated = {};
};

struct ClusterCapacity {
  std::string name = {};
  std::size_t hosts = 0, vms = 0;
  Bytes memory{0}, used{0};
  bool can_lose_host = false;
  std::optional<bool> can_lose_rack = {};     // none: it has one rack, or they are not known
  std::string missing = {};                   // what keeps it from losing any host, or else any rack
  std::optional<unsigned> hosts_to_add = {};  // like its largest, so that it can lose any host; none: they do not help
  std::optional<Duration> patch_round = {};   // one host at a time
};

struct Capacity {
  std::string scenario = {};
  Options options;
  std::vector<ClusterCapacity> clusters = {};
  std::vector<HostDrain> hosts = {};
  std::vector<Drain> racks = {};
  std::vector<std::string> assumptions = {};

  // Whether the host can be drained, within the deadline and in its simulation.
  bool passes(const HostDrain& host) const;
  bool passed() const;
  // With all clusters at once, or one after the other. None if a cluster cannot be patched.
  std::optional<Duration> patch_round(bool in_parallel) const;
};

// The options of the scenario's first evacuation, which all drains use.
scenarios::EvacuateEvent drain_options(const scenarios::Scenario& scenario, const Options& options);
// Precondition: the scenario has its document, if it has a `range`.
Capacity assess(const scenarios::Scenario& scenario, const Options& options);

}  // namespace dwcp::capacity
