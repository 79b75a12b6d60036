// The result of one run: what result.json holds. Keys are stable; new ones may be added.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/units.hpp"
#include "reports/foretold.hpp"

namespace dwcp::reports {

constexpr int result_schema_version = 1;

enum class Verdict { passed, failed, aborted };
std::string_view to_string(Verdict);

struct ThresholdResult {
  std::string expr;
  std::optional<double> value;  // nothing: the run did not yield the metric, so it does not hold
  bool ok = false;
  std::optional<double> bound = {};  // what `expr` compares with, in the metric's unit
};

// Something that must never happen, and did.
struct Violation {
  std::string checker;
  Duration time{0};  // since the beginning
  std::string detail;
};

// A guest that the checkers left out from some time on, because a host that lies had it.
struct Unjudged {
  std::string vm, why;
  Duration time{0};  // since the beginning
};

// What a link did in the whole run.
struct LinkResult {
  std::string name;
  Bytes bytes{0};          // IP packets that it carried, both ways
  double utilisation = 0;  // 0..1, of its busier direction
  BitRate peak{0};         // the most that one direction carried in a second
  double loss = 0;         // 0..1, of the packets sent
};

// Something that the scenario asked for, and that did not happen.
struct Unmet {
  std::string what;       // "left_behind", "late", "not_begun", "rolled_back" or "unfinished"
  std::string vm;         // empty where it is of none
  std::string detail;     // a sentence that names what it is about, and why
  Duration time{0};       // since the beginning; when it was asked for
  bool expected = false;  // a threshold speaks of such things, and decides
};
// The metric that counts such things.
std::string metric_of_unmet(std::string_view what);

// Guest memory that was sent in one class of encoding, and what it became.
struct ClassBytes {
  std::string name;
  Bytes in{0}, out{0};
};

struct MigrationResult {
  std::string vm, from, to;
  std::string outcome;   // "completed", "rolled_back", "undecided", "unfinished"
  std::string reason;    // why, unless completed
  std::string security;  // of the session; empty: there was none
  Duration started{0};   // since the beginning
  Duration total_time{0}, downtime{0}, downtime_predicted{0}, downtime_wanted{0};
  unsigned rounds = 0, throttle_percent = 0;
  bool forced_stop = false;
  Bytes bytes_guest{0}, bytes_wire{0}, bytes_resent{0};
  std::uint64_t wrong_pages = 0;
  BitRate goodput{0};        // bytes acknowledged, each once, over the time of the transfer
  BitRate path_capacity{0};  // what the paths carry as TCP payload; 0: unknown
  std::vector<ClassBytes> classes;
  // The transfer that `goodput` is of: from the first byte of the guest's stream to the guest's stop.
  Duration transfer_began{0}, transfer_time{0};  // the first since the beginning
  Bytes bytes_acknowledged{0};
  std::string movement = {};  // "pre-copy", "carried" or "post-copy"; empty: not told
  std::string path;  // what it was taken for, and why: "datacenter: 200 us, 9.40 Gbit/s, no loss"; empty: unknown
  std::optional<Foretold> foretold = {};  // none: too little was known
  struct Staged {
    Duration first_pass{0};
    Bytes wire{0};           // before the switchover was due
    Duration switchover{0};  // from then until the guest ran at the destination
  };
  std::optional<Staged> staged = {};
  std::optional<Duration> waited = {};  // from the request of its evacuation or plan until `started`
  struct WithQemu {
    bool completed = false;
    Duration total_time{0}, downtime{0};
    Bytes wire{0};
  };
  std::map<std::string, WithQemu> qemu = {};  // by method: "default", "multifd_zstd"

  bool exceeded_downtime() const {
    return outcome == "completed" && downtime_wanted > Duration(0) && downtime > downtime_wanted;
  }
  double utilisation() const;  // 0 when the capacity is unknown
};

struct Distribution {
  double p50 = 0, p90 = 0, p99 = 0, max = 0;
};
// Percentiles by the nearest rank. Precondition: not empty.
Distribution distribution_of(std::vector<double> values);

using Metric = std::variant<double, Distribution>;

// The world as the scenario describes it, before any fault.
struct HostShown {
  std::string name, site;        // site: may be empty
  std::vector<std::string> vms;  // that begin here
};
struct LinkShown {
  std::string name, first, second;
  BitRate rate{0};
  Duration delay{0}, jitter{0};
  double loss = 0;  // 0..1
  unsigned cost = 0;
};
struct TopologyShown {
  std::vector<HostShown> hosts;
  std::vector<std::string> switches;
  std::vector<LinkShown> links;
};

struct Machine {
  std::string processor, system;
  unsigned cores = 0;
};

// Memory of the process that simulates.
struct ResidentSample {
  Duration time{0};  // in the world
  Bytes bytes{0};
};

// The direction of a link that was most utilised while migrations were in progress.
struct Bottleneck {
  static constexpr double saturated_from = 0.8;

  std::string link, from, to;
  BitRate capacity{0};     // mean over that time
  double utilisation = 0;  // 0..1

  bool saturated() const { return utilisation >= saturated_from; }
};

// A VM that went down with its host.
struct InterruptedVm {
  std::string vm;
  std::string recovered_on = {};
  std::optional<Duration> recovery = {};  // from the loss of the host; none: it did not run again
};

// A host lost power, was fenced, or shut down.
struct Outage {
  std::string host, site;
  Duration time{0};
  bool permanent = false;
  std::optional<Duration> back = {};  // when its agent was ready again
  std::vector<InterruptedVm> vms = {};
};

// All hosts of a site were down at once.
struct LostSite {
  std::string site;
  Duration time{0};
  std::size_t hosts = 0, vms = 0, recovered = 0;
  std::optional<Duration> recovery = {};  // of the last VM that recovered, from `time`
};

// The time that migrations spent in one phase while one resource limited them (docs/advice.md).
struct PhaseLimit {
  std::string phase, limit;
  Duration time{0};   // summed over the migrations
  std::string where;  // the link or host that accounts for most of it; may be empty
};

// The same scenario under other assumptions, or with another tool.
struct Alternative {
  std::string kind;  // "range" or "qemu"
  std::string name, about;
  std::string problem = {};  // why `time` does not cover everything that was asked for
  Duration time{0}, downtime{0};
  Bytes wire{0};
};

struct Result {
  std::string scenario, about, file, commit, world;
  std::string fidelity = "packet";  // of a simulated world; "flow" is an approximation, "flow 1:64" a sample
  std::uint64_t seed = 0;
  std::map<std::string, std::string> swept;  // what a sweep gave this run, by key
  std::string scenario_hash;                 // of what the file and its includes say of the world; empty: unknown
  std::vector<std::string> overrides;        // "key=value", as they were given with --set
  Verdict verdict = Verdict::passed;
  std::string reason;  // of an abort
  Duration virtual_time{0};
  double wall_time_s = 0;
  std::uint64_t events = 0;  // of the simulator; 0 in the live world
  Machine machine;
  std::map<std::string, std::string> versions;
  std::vector<ThresholdResult> thresholds;
  std::vector<Violation> violations;
  std::vector<Unjudged> unjudged;
  std::vector<MigrationResult> migrations;
  TopologyShown topology;                // empty in results of old
  std::vector<ResidentSample> resident;  // each hour of the world; empty in shorter runs and live worlds
  std::map<std::string, Metric> metrics;
  std::string reproduce;  // the command that runs this again
  std::vector<Unmet> unmet;
  std::vector<LinkResult> links;               // of a simulated world
  std::vector<std::string> not_verified = {};  // what the fidelity did not check
  std::optional<Bottleneck> bottleneck = {};
  std::vector<Outage> outages = {};
  std::vector<LostSite> lost_sites = {};
  std::vector<std::string> assumptions = {};
  std::vector<PhaseLimit> limits = {};  // in the order of the phases, the longest of each first
  std::vector<Alternative> alternatives = {};

  // "a.b", or "a.b.p90" for one figure of a distribution, also of the migrations that completed; "a.b of NAME" for that
  // of one VM or link.
  std::optional<double> metric(const std::string& name) const;
  bool thresholds_hold() const;
  // What was asked for, did not happen, and was not expected to fail.
  std::vector<const Unmet*> broken_requests() const;
};

// The machine that this runs on.
Machine this_machine();

// result.json, indented, with a line break at its end; and back (for summaries of many runs).
std::string to_json(const Result& result);
dwcp::Result<Result> parse_result(std::string_view json);

// junit.xml of one run: one test case per threshold and checker, or one for the run when there are none.
std::string to_junit(const Result& result);

}  // namespace dwcp::reports
