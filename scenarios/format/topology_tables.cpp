// The keys of `topology`.
#include "scenarios/format/table.hpp"

#include "scenarios/format/clock_times.hpp"
#include "scenarios/format/known_names.hpp"

namespace dwcp::config {

using namespace scenarios;

DWCP_TABLE(Host);
DWCP_TABLE(Link);

DWCP_TABLE(Host) {
  static const auto table =
      ObjectTable<Host>("host", "A machine that runs VMs and an agent.")
          .optional("site", &Host::site, "The host's site, one of `topology.sites`.", StandsFor{a_site})
          .optional("edge", &Host::edge,
                    "Whether it is an [edge host](../edge.md#simulate) behind NAT, which only hosts of its own `site` "
                    "can dial. In `sim` only.")
          .optional("memory", &Host::memory, "Memory for VMs; those placed on it must fit.")
          .optional("cores", &Host::cores, "CPU cores for encoding and decoding.", Range{1, 1024})
          .optional("cpu_speed", &Host::cpu_speed,
                    "Speed of each core relative to the simulator's reference; 2 halves all CPU times. In `sim` only.",
                    Range{0.01, 100})
          .optional("transport_cost", &Host::transport_cost,
                    "Whether TCP traffic costs the CPU time measured for TLS, sockets and the control thread; in `sim` "
                    "only. Set it for links faster than 10 Gbit/s.")
          .optional(
              "sync", &Host::sync,
              "Disk sync latency, in `sim` only. The default is 1 ms, typical of drives without power-loss protection.")
          .optional("rdma", &Host::rdma, "Whether it has an RDMA adapter, with a port on each link; in `sim` only.")
          .optional("rack", &Host::rack, "The host's rack, for `evacuate` and the rules of `cluster`.")
          .optional(
              "pool", &Host::pool,
              "A group of hosts, such as a vSphere cluster, within which `evacuate` keeps its VMs, unless it names "
              "`to` or empties the whole pool. Hosts without a pool accept VMs from all.")
          .optional("has", &Host::has, "Labels that placement rules can require, such as `[gpu]`.")
          .optional(
              "setup", &Host::setup,
              "Hypervisor setup time before the first page is sent, during which libvirt starts QEMU. Zero by default.")
          .optional("switchover", &Host::switchover,
                    "Time to load an incoming guest, which counts as downtime. The default is 5 ms.")
          .optional("max_workers", &Host::max_workers,
                    "The size of libvirtd's worker pool; each outgoing migration occupies one worker. The default is "
                    "that of a prepared host; libvirt's own is 20.",
                    Range{1, 10000})
          .optional("agent", &Host::agent,
                    "Keys of [the agent's file](agent.md) for this host; they override the scenario's `agent`.");
  return table;
}

DWCP_TABLE(HostProfile) {
  static const auto table =
      ObjectTable<HostProfile>("host profile", "Defaults for these keys of every [host](#host).")
          .optional("cpu_speed", &HostProfile::cpu_speed, "Relative speed of each core.", Range{0.01, 100})
          .optional("transport_cost", &HostProfile::transport_cost, "Whether TCP traffic costs CPU time.")
          .optional("setup", &HostProfile::setup, "Hypervisor setup time.")
          .optional("switchover", &HostProfile::switchover, "Time to load an incoming guest.");
  return table;
}

DWCP_TABLE(Link) {
  static const auto table =
      ObjectTable<Link>("link",
                        "Full-duplex, between two hosts, or a host and a switch, or two switches. Each link of a "
                        "destination that the source reaches is a path of their migrations.")
          .optional("name", &Link::name,
                    "The name that faults refer to; `a--b` by default. With a pattern in `between`, NAME-MATCH.")
          .required("between", &Link::between,
                    "The two hosts or switches that it joins. A pattern creates a link for each match: `['r1-*', "
                    "tor-1]` is a star, and `['dc-*', 'dc-*']` a full mesh.",
                    AtLeast{2}, StandsFor{a_node})
          .required("rate", &Link::rate, "Bandwidth in each direction.")
          .required("delay", &Link::delay, "One way; the round trip is twice that.")
          .optional("jitter", &Link::jitter, "Delay varies by up to this much around its mean, without reordering.")
          .optional("loss", &Link::loss, "Share of packets lost.")
          .optional("loss_burst", &Link::loss_burst, "Mean number of packets lost in a row; 1 loses independently.",
                    Range{1, 10000})
          .optional("duplicate", &Link::duplicate, "Share of duplicated packets.")
          .optional("reorder", &Link::reorder, "Share of packets reordered by a delay of up to 5 ms.")
          .optional("corrupt", &Link::corrupt, "Share of TCP segments with a bit error that the TCP checksum misses.")
          .optional("queue", &Link::queue, "Send queue size in each direction; one bandwidth-delay product by default.")
          .optional("trace", &Link::trace,
                    "A file of rates, relative to the scenario: seconds and Mbit/s in each line, or one of [other "
                    "formats](#traces-of-rates). The trace repeats, and is capped at `rate`.")
          .optional("cost", &Link::cost,
                    "Routing cost. Switches use the route with the lowest total cost, then the lowest delay. Give a "
                    "backup link a higher cost.",
                    Range{0, 65535});
  return table;
}

DWCP_TABLE(Fabric) {
  static const auto table =
      ObjectTable<Fabric>("fabric",
                          "Racks of identical hosts. Rack 3 of 40 has the switch `rack-03`, which `uplink-03` joins to "
                          "`spine`; its hosts are `host-03-01` and so on, each on `port-03-01` and so on.")
          .required("racks", &Fabric::racks, "Number of racks.", Range{1, 1000})
          .required("hosts", &Fabric::hosts, "Hosts per rack.", Range{1, 1000})
          .required("rate", &Fabric::rate, "Rate of each host's port.")
          .optional("oversubscription", &Fabric::oversubscription,
                    "Combined port bandwidth of a rack, as a multiple of its uplink; 1 is full bisection.",
                    Range{0.01, 1000})
          .optional("delay", &Fabric::delay, "One-way delay of each link.")
          .optional("host", &Fabric::host, "Settings for every host.");
  return table;
}

DWCP_TABLE(Topology) {
  static const auto table =
      ObjectTable<Topology>("topology", "The hosts, their locations and the links between them.")
          .optional("mtu", &Topology::mtu,
                    "Largest IP packet of all links, 576B to 65000B; larger ones simulate faster.")
          .optional("sites", &Topology::sites, "Site names, for `host.site`.")
          .optional("hosts", &Topology::hosts, "The hosts by name; at least one, or a fabric.")
          .optional("fabric", &Topology::fabric, "Racks of identical hosts, which need not be named one by one.")
          .optional("host_profile", &Topology::host_profile,
                    "Costs of all hosts, as [`dwcp calibrate`](../calibration.md) fits them. A host's own keys win.")
          .optional("switches", &Topology::switches,
                    "Switch names. Switches forward packets; hosts do not. Not supported with `--netns`.")
          .optional("links", &Topology::links, "Links between hosts and switches.")
          .optional("reroute", &Topology::reroute, "Time until switches reroute after a link is cut or restored.")
          .optional("shared_storage", &Topology::shared_storage,
                    "The hosts that can use a `shared` disk: all, or those of the site or rack where its VM starts.");
  return table;
}

}  // namespace dwcp::config
