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
                    "`tls`: hosts prove by certificates who they are, and nobody else can read what they say; "
                    "`plain-text`: neither.")
          .optional("links", &Engine::links,
                    "Lines that migrations out of a host share, by a name of your own, as in the agent's file.");
  return table;
}

DWCP_TABLE(Traffic) {
  static const auto table =
      ObjectTable<Traffic>("traffic",
                           "What others send between two hosts while migrations go on: TCP, which takes its part of "
                           "the links. In `sim` only.")
          .required("from", &Traffic::from, "The host that sends.", StandsFor{a_host})
          .required("to", &Traffic::to, "The host that gets it.", StandsFor{a_host})
          .optional("rate", &Traffic::rate, "At most; as much as goes through when left out.")
          .optional("streams", &Traffic::streams, "So many connections, which share the rate.", Range{1, 1000})
          .optional("at", &Traffic::at, "Its begin, from the beginning of the run.", OrTimeOfDay{})
          .optional("for", &Traffic::lasting, "How long; to the end when left out.");
  return table;
}

DWCP_TABLE(Expectation) {
  static const auto table =
      ObjectTable<Expectation>("expectation", "A threshold; the run fails when it does not hold at the end.")
          .required("that", &Expectation::that,
                    "`METRIC OPERATOR NUMBER`, such as `amst.link_utilisation >= 0.85`; of one VM or link "
                    "`METRIC of NAME`, of many migrations `METRIC.p90` ([metrics](#metrics)).")
          .optional("abort", &Expectation::abort, "Whether the run ends at once when it does not hold.")
          .optional("after", &Expectation::after, "With `abort`: the time of the first look.")
          .shorthand("that");
  return table;
}

DWCP_TABLE(ClusterOfHosts) {
  static const auto table =
      ObjectTable<ClusterOfHosts>("cluster", "The hosts decide by majority who has a guest, as agents with a registry.")
          .optional("voters", &ClusterOfHosts::voters, "At most so many hosts vote: 1, 3, 5 or 7.", Range{1, 7})
          .optional(
              "domains", &ClusterOfHosts::domains,
              "Hosts that vote, by the party that runs them, as `{north: [a], south: [b], east: [c], west: [d]}`: "
              "none need trust another ([how](../byzantine.md)). Without it all hosts trust one another.")
          .optional(
              "rules", &ClusterOfHosts::rules,
              "What `evacuate` and `rebalance` keep, as `dwcp cluster rules` takes it: `spread db-* over racks`. Who "
              "breaks one that held in the beginning fails the run, however it came to that.")
          .optional("groups", &ClusterOfHosts::groups,
                    "Hosts that decide among themselves about their own guests, by one of the `domains`: `{north: [a, "
                    "e, f]}` ([how](../byzantine.md#datacenters-that-decide-about-their-own-guests)).")
          .optional("recovery_bound", &ClusterOfHosts::recovery_bound,
                    "The run fails if a protected VM stays down for longer although a quorum and capacity exist.")
          .optional("power_on_after", &ClusterOfHosts::power_on_after,
                    "A host that was fenced, or reset by its watchdog, is up again after this time.")
          .optional("certificate_lifetime", &ClusterOfHosts::certificate_lifetime,
                    "Of the hosts' certificates; by default they outlast the run.");
  return table;
}

DWCP_TABLE(Scenario) {
  static const auto table =
      ObjectTable<Scenario>("scenario", "One file, one experiment.")
          .required("name", &Scenario::name, "`suite/name`; results go to `results/<name>/`.")
          .optional("about", &Scenario::about, "What it shows, in a sentence.")
          .optional("seed", &Scenario::seed, "Every random number comes from it.")
          .optional("duration", &Scenario::duration, "The run is aborted when it is not over by then.")
          .optional("mode", &Scenario::mode,
                    "What the paths are taken for, whatever is measured, as an agent's `mode`; `auto`: as measured. "
                    "Where `engine` does not say it, `datacenter` also takes 4 streams and CUBIC, `internet` and "
                    "`hybrid` 8 and BBR.")
          .optional(
              "world", &Scenario::world,
              "`sim`: in virtual time; `live`: a process for each host and real TCP, on loopback or between network "
              "namespaces.")
          .optional("fidelity", &Scenario::fidelity,
                    "Of `sim`. `packet`: every packet is simulated; `flow`: streams are fluid flows that share links "
                    "fairly, which costs a small part of it ([what it leaves out](../fidelity.md)); without RDMA.")
          .optional("repeat", &Scenario::repeat, "Runs with so many successive seeds.", Range{1, 100000})
          .optional("sweep", &Scenario::sweep,
                    "Runs once with each value in the list of a key, such as `topology.links.wan.loss: [0%, 1%]`; with "
                    "each combination, where there are several keys.")
          .required("topology", &Scenario::topology, "Hosts and links.")
          .required("vms", &Scenario::vms, "The VMs by name.", AtLeast{1})
          .optional("engine", &Scenario::engine, "Configuration of the agents.")
          .optional("events", &Scenario::events, "What is asked of the engine.")
          .optional("faults", &Scenario::faults, "What breaks.")
          .optional("expect", &Scenario::expect, "What must hold.")
          .optional("traffic", &Scenario::traffic, "What others send meanwhile.")
          .optional("starts", &Scenario::starts,
                    "The time of day at which the run begins. Where events, faults and traffic say when they are, a "
                    "time of day such as `22:30` then stands for the next one from there on.",
                    TimeOfDay{})
          .optional(
              "one_page_in", &Scenario::one_page_in,
              "Of `fidelity: flow`: of so many pages of each guest one is made, encoded and moved, and stands for "
              "the others. A large world then costs that much less, and is so much coarser "
              "([how much](../fidelity.md)).",
              Range{1, 4096})
          .optional("cluster", &Scenario::cluster,
                    "The hosts form a cluster that decides who has a guest ([how](../registry.md)); `{}` is "
                    "enough. Without it the two hosts of a migration settle it between themselves.")
          .optional("agent", &Scenario::agent,
                    "Keys of [the agent's file](agent.md) for all hosts; they override `engine`.");
  return table;
}

}  // namespace dwcp::config

namespace dwcp::scenarios {

const Shape& scenario_shape() { return table_of<Scenario>().shape(); }

}  // namespace dwcp::scenarios
