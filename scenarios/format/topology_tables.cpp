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
          .optional("site", &Host::site, "The site where it stands, one of `topology.sites`.", StandsFor{a_site})
          .optional("memory", &Host::memory, "Memory for VMs; those placed on it must fit.")
          .optional("cores", &Host::cores, "Processors that encode and decode at once.", Range{1, 1024})
          .optional(
              "sync", &Host::sync,
              "What its disk takes to make a write durable, in `sim` only. Left out: 1 ms, as of drives that cannot "
              "keep their cache when the power fails.")
          .optional("rdma", &Host::rdma, "Whether it has an RDMA adapter, with a port on each link; in `sim` only.")
          .optional("rack", &Host::rack, "The rack in which it stands, for `evacuate` and the rules of `cluster`.")
          .optional("has", &Host::has, "What rules may ask for, such as `[gpu]`.")
          .optional("setup", &Host::setup,
                    "What its hypervisor takes until the first page of a guest leaves; libvirt starts a QEMU "
                    "meanwhile. Left out: nothing.")
          .optional("switchover", &Host::switchover,
                    "What it takes to load a guest that has arrived, which stands still meanwhile. Left out: 5 ms.")
          .optional("agent", &Host::agent,
                    "Keys of [the agent's file](agent.md) for this host; they override the scenario's `agent`.");
  return table;
}

DWCP_TABLE(Link) {
  static const auto table =
      ObjectTable<Link>("link",
                        "Full-duplex, between two hosts, or a host and a switch, or two switches. Each link of a "
                        "destination that the source reaches is a path of their migrations.")
          .optional("name", &Link::name, "What faults call it; `a--b` when left out.")
          .required("between", &Link::between, "The two hosts or switches that it joins.", AtLeast{2},
                    StandsFor{a_node})
          .required("rate", &Link::rate, "In each direction.")
          .required("delay", &Link::delay, "One way; the round trip is twice that.")
          .optional("jitter", &Link::jitter, "Delay varies by up to this much around its mean, without reordering.")
          .optional("loss", &Link::loss, "Share of packets lost.")
          .optional("loss_burst", &Link::loss_burst, "Mean number of packets lost in a row; 1 loses independently.",
                    Range{1, 10000})
          .optional("duplicate", &Link::duplicate, "Share of packets that come twice.")
          .optional("reorder", &Link::reorder, "Share of packets that are held back for up to 5 ms, and overtaken.")
          .optional("corrupt", &Link::corrupt,
                    "Share of TCP segments of which a bit is changed that TCP's checksum does not catch.")
          .optional("queue", &Link::queue,
                    "Of the sending side of each direction; one bandwidth-delay product when left out.")
          .optional("trace", &Link::trace,
                    "A file of rates, relative to the scenario: seconds and Mbit/s in each line, or one of "
                    "[other formats](#traces-of-rates). The rate follows it, again and again, and is never above "
                    "`rate`.")
          .optional("cost", &Link::cost,
                    "Switches send over the way with the least sum of costs, of equal ones over that with the least "
                    "delay; a backup line costs more.",
                    Range{0, 65535});
  return table;
}

DWCP_TABLE(Fabric) {
  static const auto table =
      ObjectTable<Fabric>(
          "fabric",
          "Racks of equal hosts. Rack 3 of 40 has the switch `rack-03`, which `uplink-03` joins to `spine`; "
          "its hosts are `host-03-01` and so on, each on `port-03-01` and so on.")
          .required("racks", &Fabric::racks, "How many.", Range{1, 1000})
          .required("hosts", &Fabric::hosts, "Of each rack.", Range{1, 1000})
          .required("rate", &Fabric::rate, "Of each host's port.")
          .optional("oversubscription", &Fabric::oversubscription,
                    "What the ports of a rack carry together, as a multiple of its uplink; 1 is full bisection.",
                    Range{0.01, 1000})
          .optional("delay", &Fabric::delay, "Of each link, one way.")
          .optional("host", &Fabric::host, "What each host is.");
  return table;
}

DWCP_TABLE(Topology) {
  static const auto table =
      ObjectTable<Topology>("topology", "The world: who is where, and what joins them.")
          .optional("mtu", &Topology::mtu,
                    "Largest IP packet of all links, 576B to 65000B; larger ones simulate faster.")
          .optional("sites", &Topology::sites, "Names of places, for `host.site`.")
          .optional("hosts", &Topology::hosts, "The hosts by name; at least one, or a fabric.")
          .optional("fabric", &Topology::fabric, "Racks of equal hosts, which need not be named one by one.")
          .optional("switches", &Topology::switches,
                    "Names of machines that pass on what is not for them; hosts do not. Not with `--netns`.")
          .optional("links", &Topology::links, "What joins them.")
          .optional("reroute", &Topology::reroute,
                    "So long after a link is cut, or back, switches take the best way that there is then.")
          .optional("shared_storage", &Topology::shared_storage,
                    "The hosts that can use a `shared` disk: all, or those of the site or rack where its VM starts.");
  return table;
}

}  // namespace dwcp::config
