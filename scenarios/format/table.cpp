// The keys of a scenario as a whole.
#include "scenarios/format/table.hpp"

#include "scenarios/format/clock_times.hpp"
#include "scenarios/format/known_names.hpp"

namespace dwcp::config {

using namespace scenarios;

DWCP_TABLE(amst::SessionConfig);
DWCP_TABLE(migration::EncodingConfig);
DWCP_TABLE(Topology);
DWCP_TABLE(Vm);
DWCP_TABLE(Event);
DWCP_TABLE(Fault);
DWCP_TABLE(Engine);
DWCP_TABLE(Traffic);
DWCP_TABLE(Expectation);

DWCP_TABLE(Engine) {
  static const auto table =
      ObjectTable<Engine>("engine", "Configuration of every agent, with the same defaults as an agent's own file.")
          .all_of(&Engine::session)
          .all_of(&Engine::encoding)
          .optional("security", &Engine::security,
                    "`tls`: mutual authentication by certificates, and encryption; `plain-text`: neither.")
          .optional("links", &Engine::links,
                    "Named links that a host's outgoing migrations share, as in the agent's file.");
  return table;
}

DWCP_TABLE(Traffic) {
  static const auto table =
      ObjectTable<Traffic>("traffic",
                           "Background TCP traffic between two hosts that competes with migrations. In `sim` only.")
          .required("from", &Traffic::from, "The sending host.", StandsFor{a_host})
          .required("to", &Traffic::to, "The receiving host.", StandsFor{a_host})
          .optional("rate", &Traffic::rate, "Maximum rate; unlimited by default.")
          .optional("streams", &Traffic::streams, "Number of connections, which share the rate.", Range{1, 1000})
          .optional("at", &Traffic::at, "Start time, from the start of the run.", OrTimeOfDay{})
          .optional("for", &Traffic::lasting, "The duration; until the end by default.");
  return table;
}

DWCP_TABLE(Expectation) {
  static const auto table =
      ObjectTable<Expectation>("expectation", "A threshold; the run fails when it does not hold at the end.")
          .required("that", &Expectation::that,
                    "`METRIC OPERATOR NUMBER`, such as `amst.link_utilisation >= 0.85`; for one VM or link `METRIC of "
                    "NAME`, for a percentile `METRIC.p90` ([metrics](#metrics)).")
          .optional("abort", &Expectation::abort, "Abort the run as soon as the threshold is violated.")
          .optional("after", &Expectation::after, "With `abort`: the time of the first check.")
          .shorthand("that");
  return table;
}

DWCP_TABLE(ClusterOfHosts) {
  static const auto table =
      ObjectTable<ClusterOfHosts>("cluster", "The agents run a registry and agree on guest ownership by majority.")
          .optional("voters", &ClusterOfHosts::voters, "Maximum number of voters: 1, 3, 5 or 7.", Range{1, 7})
          .optional("domains", &ClusterOfHosts::domains,
                    "Voters by trust domain, such as `{north: [a], south: [b], east: [c], west: [d]}`. Domains need "
                    "not trust each other ([details](../byzantine.md)). Without it all hosts trust one another.")
          .optional("rules", &ClusterOfHosts::rules,
                    "Placement rules for `evacuate` and `rebalance`, in the syntax of `dwcp cluster rules`: `spread "
                    "db-* over racks`. The run fails if a rule that held initially is violated for any reason.")
          .optional("groups", &ClusterOfHosts::groups,
                    "Consensus groups that manage their own guests, each keyed by one of the `domains`: `{north: [a, "
                    "e, f]}` ([details](../byzantine.md#datacenters-that-decide-about-their-own-guests)).")
          .optional("recovery_bound", &ClusterOfHosts::recovery_bound,
                    "The run fails if a protected VM stays down for longer although a quorum and capacity exist.")
          .optional("power_on_after", &ClusterOfHosts::power_on_after,
                    "A host that was fenced, or reset by its watchdog, is up again after this time.")
          .optional("certificate_lifetime", &ClusterOfHosts::certificate_lifetime,
                    "Lifetime of host certificates; by default they outlast the run.");
  return table;
}

DWCP_TABLE(Scenario) {
  static const auto table =
      ObjectTable<Scenario>("scenario", "One file, one experiment.")
          .required("name", &Scenario::name, "`suite/name`; results go to `results/<name>/`.")
          .optional("about", &Scenario::about, "A one-sentence description.")
          .optional("seed", &Scenario::seed, "Seed for all random numbers.")
          .optional("duration", &Scenario::duration, "Time limit after which the run is aborted.")
          .optional("mode", &Scenario::mode,
                    "Overrides the detected path class, like an agent's `mode`; `auto` detects it. Unless set in "
                    "`engine`, `datacenter` uses 4 streams and CUBIC, and `internet` and `hybrid` use 8 and BBR.")
          .optional(
              "world", &Scenario::world,
              "`sim`: in virtual time; `live`: a process for each host and real TCP, on loopback or between network "
              "namespaces.")
          .optional("fidelity", &Scenario::fidelity,
                    "For `sim`. `packet`: every packet is simulated; `flow`: streams are fluid flows that share links "
                    "fairly, which is much faster ([limitations](../fidelity.md)); without RDMA; `fleet`: as `flow`, "
                    "but memory and disks have only sizes and content classes. Scenarios with 16 GiB or more of guest "
                    "memory and local disk data default to `fleet`.")
          .optional("repeat", &Scenario::repeat, "Number of runs, with consecutive seeds.", Range{1, 100000})
          .optional("sweep", &Scenario::sweep,
                    "Runs once with each value in the list of a key, such as `topology.links.wan.loss: [0%, 1%]`; with "
                    "each combination, where there are several keys.")
          .required("topology", &Scenario::topology, "Hosts and links.")
          .required("vms", &Scenario::vms, "The VMs by name.", AtLeast{1})
          .optional("engine", &Scenario::engine, "Configuration of the agents.")
          .optional("events", &Scenario::events, "Requests to the engine.")
          .optional("faults", &Scenario::faults, "Faults to inject.")
          .optional("expect", &Scenario::expect, "Thresholds that the run must meet.")
          .optional("traffic", &Scenario::traffic, "Background traffic.")
          .optional("starts", &Scenario::starts,
                    "The time of day at which the run starts. In events, faults and traffic, a time of day such as "
                    "`22:30` means its next occurrence.",
                    TimeOfDay{})
          .optional("one_page_in", &Scenario::one_page_in,
                    "Deprecated. With `fidelity: flow`, any value above 1 means `fidelity: fleet`.", Range{1, 4096})
          .optional("cluster", &Scenario::cluster,
                    "The hosts form a cluster that tracks guest ownership ([details](../registry.md)); `{}` is enough. "
                    "Without it the two hosts of a migration resolve ownership between themselves.")
          .optional("agent", &Scenario::agent,
                    "Keys of [the agent's file](agent.md) for all hosts; they override `engine`.")
          .optional("assumptions", &Scenario::assumptions,
                    "What was guessed instead of known. The summary and the report list it.")
          .optional("range", &Scenario::range,
                    "Variants of the assumptions, such as `{heavy: {x-load.rate: 100MB/s}}`. A single run also "
                    "simulates each of them, and reports the [range](../advice.md#ranges) of its result.")
          .optional("versus", &Scenario::versus,
                    "`qemu` also simulates the same migrations with `virsh migrate` "
                    "([model](../advice.md#compare-with-qemu)).");
  return table;
}

}  // namespace dwcp::config

namespace dwcp::scenarios {

const Shape& scenario_shape() { return table_of<Scenario>().shape(); }

}  // namespace dwcp::scenarios
