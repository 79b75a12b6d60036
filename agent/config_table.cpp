// The keys of the agent's own; those of the engine are listed beside its structs (keys.cpp).
#include "agent/config.hpp"

namespace dwcp::config {

using namespace dwcp::agent;

template <>
struct Choices<LogFormat> {
  static constexpr std::array<std::string_view, 2> names{"text", "json"};
};
template <>
struct Choices<PathMode> {
  static constexpr std::array<std::string_view, 4> names{"auto", "datacenter", "hybrid", "internet"};
};
template <>
struct Choices<RegistryKind> {
  static constexpr std::array<std::string_view, 3> names{"none", "hosts", "etcd"};
};
DWCP_TABLE(amst::SessionConfig);
DWCP_TABLE(migration::EncodingConfig);
DWCP_TABLE(migration::UsualPolicy);
DWCP_TABLE(migration::LinkConfig);
DWCP_TABLE(libvirt::Config);

DWCP_TABLE(LimitsSection) {
  static const auto table =
      ObjectTable<LimitsSection>("limits", "How much this host does at once.")
          .optional("incoming", &LimitsSection::incoming, "Migrations to this host; more are refused.", Range{1, 256})
          .optional("outgoing", &LimitsSection::outgoing, "Migrations out of this host; more wait their turn.",
                    Range{1, 256})
          .optional("lanes", &LimitsSection::lanes,
                    "Threads that read, write and encrypt streams; with 0 the agent's main thread does. Left out: 0 on "
                    "one or two processors without RDMA, else one for each processor, up to 4.",
                    Range{0, 64});
  return table;
}

DWCP_TABLE(SecuritySection) {
  static const auto table =
      ObjectTable<SecuritySection>("security", "How hosts know each other; `dwcp pki` makes the files.")
          .optional(
              "certificate", &SecuritySection::certificate,
              "PEM file: this host's, with the name `dwcp://CLUSTER/NODE`. New files are taken without a restart.")
          .optional("key", &SecuritySection::key, "PEM file of its key, not encrypted; closed to others.")
          .optional("authorities", &SecuritySection::authorities, "PEM file: whose certificates are trusted.")
          .optional("key_agreement", &SecuritySection::key_agreement,
                    "Accept this one only, such as `X25519MLKEM768` (OpenSSL 3.5 or newer); the best that both sides "
                    "know when left out.")
          .optional("plain_text", &SecuritySection::plain_text,
                    "Neither encrypt nor ask who is there. All hosts must say so, and every report does.")
          .optional("named_peers_only", &SecuritySection::named_peers_only,
                    "Guests go to hosts that `peers` names, and to no `ADDRESS:PORT`, and are taken from those only.")
          .optional("offers_from", &SecuritySection::offers_from,
                    "The hosts that may offer guests here, by the names in their certificates; none when empty. Every "
                    "host of the cluster when left out, or those of `peers` with `named_peers_only`.")
          .optional("authority", &SecuritySection::authority,
                    "Folder of the cluster's authority (`ca.pem`, `ca.key`). Where it is, hosts join by `dwcp cluster "
                    "join`; it need not be anywhere.")
          .optional("renew", &SecuritySection::renew,
                    "Renew the certificate when a third of its lifetime is left, and follow `dwcp pki rotate`. Set it "
                    "to `false` if another tool manages the files.");
  return table;
}

DWCP_TABLE(EtcdSection) {
  static const auto table =
      ObjectTable<EtcdSection>("etcd", "The etcd that decides, with `kind: etcd` (docs/registry.md).")
          .optional("endpoints", &EtcdSection::endpoints,
                    "Its members as URLs, `https://HOST:2379`; asked in this order.")
          .optional("authorities", &EtcdSection::authorities, "PEM file: who made its certificates.")
          .optional("certificate", &EtcdSection::certificate,
                    "PEM file: this host's, where etcd asks for one (`--client-cert-auth`).")
          .optional("key", &EtcdSection::key, "PEM file of its key.")
          .optional("user", &EtcdSection::user, "Where etcd has users.")
          .optional("password_file", &EtcdSection::password_file,
                    "A file with that user's password, and nothing else.");
  return table;
}

DWCP_TABLE(FenceSection) {
  static const auto table =
      ObjectTable<FenceSection>("fence",
                                "A program that switches a lost host off, such as one of the package `fence-agents` "
                                "(docs/cluster.md). Exit status 0: it is off, and its protected guests start "
                                "elsewhere. Without it only `dwcp cluster lost` confirms that a host is dead.")
          .optional("program", &FenceSection::program, "Its path, `/usr/sbin/fence_ipmilan`; none when left out.")
          .optional("arguments", &FenceSection::arguments, "On its command line.")
          .optional("parameters", &FenceSection::parameters,
                    "What it reads on standard input, a line `KEY=VALUE` each, after `action=off`, `nodename=HOST` and "
                    "`plug=HOST`.")
          .optional("hosts", &FenceSection::hosts, "By host: parameters that differ, such as `ip`.")
          .optional("after", &FenceSection::after,
                    "So long all others must have found a host dead, and at least as long as its lease lasts, with a "
                    "margin.")
          .optional("timeout", &FenceSection::timeout, "Then the program is ended, and has failed.")
          .optional(
              "watchdog", &FenceSection::watchdog,
              "A watchdog device, `/dev/watchdog`: this host starts anew when its lease is over and its protected "
              "guests cannot be ended. With it lost hosts are confirmed dead without a program, too. None when "
              "left out.")
          .optional("watchdog_timeout", &FenceSection::watchdog_timeout,
                    "What the watchdog counts to, if its driver can: 10s to 1h.")
          .optional("test", &FenceSection::test,
                    "Test the program with `action=status`, in `dwcp agent --check` and every ten minutes. It must "
                    "honour `action`. The default is `true` for the agents of the package fence-agents.");
  return table;
}

DWCP_TABLE(RegistrySection) {
  static const auto table =
      ObjectTable<RegistrySection>("registry", "Who decides where a guest is, when a host does not answer.")
          .optional(
              "kind", &RegistrySection::kind,
              "`hosts`: a majority of those that vote. `etcd`: one that is there already. `none`: the two hosts of "
              "a hand-over, which wait for each other. All hosts of a cluster say the same.")
          .optional("voters", &RegistrySection::voters,
                    "At most so many hosts vote, and keep what was decided on their disks: 1, 3, 5 or 7.", Range{1, 7})
          .optional("witness", &RegistrySection::witness,
                    "This host votes and takes no guests: the third voice where there are two hosts.")
          .optional("etcd", &RegistrySection::etcd, "The etcd that decides.")
          .optional("lease", &RegistrySection::lease,
                    "With a `fence`: a host that has heard no majority for so long ends its protected guests, and "
                    "nothing else. The same on all hosts.")
          .optional("fence", &RegistrySection::fence, "Switches lost hosts off.")
          .optional("domains", &RegistrySection::domains,
                    "Who runs the hosts that vote, where that is not one party: each party's hosts with the keys that "
                    "`dwcp cluster key` tells. Four parties or more; any of them may then lie "
                    "([how](../byzantine.md#set-up)). The same on all hosts. With one party, or none, its hosts trust "
                    "one another.")
          .optional("groups", &RegistrySection::groups,
                    "Hosts that decide among themselves about their own guests, by the domain that they are of: "
                    "`{north: [host-a, host-e, host-f]}`. Three hosts or more do; fewer leave it to all "
                    "([how](../byzantine.md#datacenters-that-decide-about-their-own-guests)). The same on all hosts.");
  return table;
}

DWCP_TABLE(PlaceSection) {
  static const auto table =
      ObjectTable<PlaceSection>("place", "Where this host stands and what it has, for `dwcp cluster rules` and plans.")
          .optional("site", &PlaceSection::site, "Such as `paris`; hosts of one site are near each other.")
          .optional("rack", &PlaceSection::rack, "Such as `r1`: what fails or is switched off together, in its site.")
          .optional("has", &PlaceSection::has, "What some guests need and not all hosts have, such as `[gpu, ssd]`.")
          .optional("port", &PlaceSection::port,
                    "What its line carries each way: plans do not queue guests at slow ports.")
          .optional("uplink", &PlaceSection::uplink,
                    "Likewise of its rack, to all others: guests stay in their rack where that is sooner.");
  return table;
}

DWCP_TABLE(ControlSection) {
  static const auto table =
      ObjectTable<ControlSection>("control", "Where `dwcp migrate`, `status` and `cancel` reach this agent.")
          .optional("socket", &ControlSection::socket, "A UNIX socket with mode 0660; its folder is made.")
          .optional("group", &ControlSection::group,
                    "Members of it may use the socket; the agent's own group when left out.");
  return table;
}

DWCP_TABLE(LogSection) {
  static const auto table =
      ObjectTable<LogSection>("log", "What is written to standard error.")
          .optional("format", &LogSection::format, "`text` for people, `json`: one object on a line.")
          .optional("detail", &LogSection::detail, "Also what happens several times a second.");
  return table;
}

DWCP_TABLE(AgentFile) {
  static const auto table =
      ObjectTable<AgentFile>("agent", "One file for each host.")
          .optional("node", &AgentFile::node,
                    "This host's name in the cluster; that of its certificate, or its host name, when left out.")
          .optional("cluster", &AgentFile::cluster,
                    "Agents of another one are refused; that of its certificate, or `default`, when left out.")
          .required("listen", &AgentFile::listen,
                    "`ADDRESS:PORT`s where other agents reach this one; several are several paths.", AtLeast{1})
          .optional("peers", &AgentFile::peers, "The other hosts by name, each with its `ADDRESS:PORT`s.")
          .optional("session", &AgentFile::session, "How migrations use the network.")
          .optional("encoding", &AgentFile::encoding, "How memory is made smaller.")
          .optional("migration", &AgentFile::migration, "What is wanted of a migration that says nothing else.")
          .optional("limits", &AgentFile::limits, "How much is done at once.")
          .optional("security", &AgentFile::security, "Certificates.")
          .optional("libvirt", &AgentFile::libvirt, "The hypervisor.")
          .optional("control", &AgentFile::control, "The socket for clients on this host.")
          .optional("log", &AgentFile::log, "What is written to standard error.")
          .optional(
              "state", &AgentFile::state,
              "Folder of the journal that says who owns which VM. It must outlive a crash of the machine: never on a "
              "tmpfs. Made when it is not there.")
          .optional("mode", &AgentFile::mode,
                    "What the paths to other hosts are taken for, whatever is measured: `datacenter` (near and fast), "
                    "`internet` (far, or lossy) or `hybrid` (others); `auto`: what they are measured to be.")
          .optional("peer_modes", &AgentFile::peer_modes, "The same for single `peers`, by name.")
          .optional("discovery", &AgentFile::discovery,
                    "Hosts that `peers` does not name are found by those that it does, and find this one: by datagrams "
                    "(UDP) at the port of the first `listen`.")
          .optional("registry", &AgentFile::registry, "What the cluster decides.")
          .optional("links", &AgentFile::links,
                    "Lines that migrations out of this host share, by a name of your own: who has a deadline or a "
                    "priority gets his part of them, and something is kept for others.")
          .optional("place", &AgentFile::place, "Where this host stands.");
  return table;
}

}  // namespace dwcp::config

namespace dwcp::agent {

const config::Shape& agent_file_shape() { return config::table_of<AgentFile>().shape(); }

}  // namespace dwcp::agent
