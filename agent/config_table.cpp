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
template <>
struct Choices<FenceProfile> {
  static constexpr std::array<std::string_view, 2> names{"standard", "fast"};
};
template <>
struct Choices<TraceFormat> {
  static constexpr std::array<std::string_view, 2> names{"otlp", "zipkin"};
};
DWCP_TABLE(amst::SessionConfig);
DWCP_TABLE(migration::EncodingConfig);
DWCP_TABLE(migration::UsualPolicy);
DWCP_TABLE(migration::LinkConfig);
DWCP_TABLE(libvirt::Config);

DWCP_TABLE(CacheSection) {
  static const auto table =
      ObjectTable<CacheSection>("cache", "The content cache: disk blocks that senders need not send again.")
          .optional("size", &CacheSection::size,
                    "Disk space below `libvirt.replication.spool`: 16 MiB to 256 GiB, or 0 for no cache. Each GiB "
                    "needs 3.5 MiB of memory.");
  return table;
}

DWCP_TABLE(LimitsSection) {
  static const auto table =
      ObjectTable<LimitsSection>("limits", "Concurrency limits of this host.")
          .optional("incoming", &LimitsSection::incoming, "Maximum concurrent incoming migrations; more are refused.",
                    Range{1, 256})
          .optional("outgoing", &LimitsSection::outgoing, "Maximum concurrent outgoing migrations; more are queued.",
                    Range{1, 256})
          .optional("lanes", &LimitsSection::lanes,
                    "Threads that read, write and encrypt streams; 0 uses the agent's main thread. Default: 0 on one "
                    "or two CPUs without RDMA, otherwise one per CPU, up to 32.",
                    Range{0, 64});
  return table;
}

DWCP_TABLE(SecuritySection) {
  static const auto table =
      ObjectTable<SecuritySection>("security", "Authentication between hosts (mTLS); `dwcp pki` creates the files.")
          .optional("certificate", &SecuritySection::certificate,
                    "PEM file of this host's certificate, with the name `dwcp://CLUSTER/ROLE/NODE`. Changed files are "
                    "reloaded without a restart.")
          .optional("key", &SecuritySection::key,
                    "PEM file of the unencrypted private key. Other users must have no access to it.")
          .optional("authorities", &SecuritySection::authorities, "PEM file of the trusted CA certificates.")
          .optional("key_agreement", &SecuritySection::key_agreement,
                    "Accept only this key exchange, such as `X25519MLKEM768` (OpenSSL 3.5 or newer). Default: the best "
                    "that both sides support.")
          .optional("require_post_quantum", &SecuritySection::require_post_quantum,
                    "Accept only the key exchange X25519MLKEM768, from hosts and API clients. The agent does not start "
                    "without OpenSSL 3.5, or with `libvirt.direct`, which bypasses TLS.")
          .optional("plain_text", &SecuritySection::plain_text,
                    "Disable encryption and authentication. Must be set on all hosts, and is shown in every report.")
          .optional("named_peers_only", &SecuritySection::named_peers_only,
                    "Migrate guests only to and from hosts listed in `peers`, never to a bare `ADDRESS:PORT`.")
          .optional("offers_from", &SecuritySection::offers_from,
                    "Hosts that may migrate guests here, by certificate name; an empty list allows none. Default: "
                    "every host of the cluster, or those in `peers` with `named_peers_only`.")
          .optional("authority", &SecuritySection::authority,
                    "Directory of the cluster's CA (`ca.pem`, `ca.key`). Optional; only a host that has it accepts "
                    "`dwcp cluster join`.")
          .optional("renew", &SecuritySection::renew,
                    "Renew the certificate when a third of its lifetime is left, and follow `dwcp pki rotate`. Set it "
                    "to `false` if another tool manages the files.");
  return table;
}

DWCP_TABLE(EtcdSection) {
  static const auto table =
      ObjectTable<EtcdSection>("etcd", "The etcd cluster used with `kind: etcd` (docs/registry.md).")
          .optional("endpoints", &EtcdSection::endpoints, "Member URLs, `https://HOST:2379`, tried in this order.")
          .optional("authorities", &EtcdSection::authorities, "PEM file of the CA that issued etcd's certificates.")
          .optional("certificate", &EtcdSection::certificate,
                    "PEM file of this host's client certificate, if etcd requires one (`--client-cert-auth`).")
          .optional("key", &EtcdSection::key, "PEM file of the client certificate's private key.")
          .optional("user", &EtcdSection::user, "User name, if etcd has authentication enabled.")
          .optional("password_file", &EtcdSection::password_file, "File that contains only the user's password.");
  return table;
}

DWCP_TABLE(FenceSection) {
  static const auto table =
      ObjectTable<FenceSection>(
          "fence",
          "Fencing: a program that powers off an unreachable host, such as one from the package `fence-agents` "
          "(docs/high-availability.md). Exit status 0 means that the host is off, and its protected guests fail over. "
          "Without "
          "fencing, only `dwcp cluster lost` confirms that a host is dead.")
          .optional("program", &FenceSection::program,
                    "Path of the fence program, such as `/usr/sbin/fence_ipmilan`. Default: none.")
          .optional("arguments", &FenceSection::arguments, "Command-line arguments of the program.")
          .optional("parameters", &FenceSection::parameters,
                    "Parameters passed on standard input, one `KEY=VALUE` per line, after `action=off`, "
                    "`nodename=HOST` and `plug=HOST`.")
          .optional("hosts", &FenceSection::hosts, "Per-host parameters, such as `ip`.")
          .optional("password_file", &FenceSection::password_file,
                    "File with the parameter `password`, read at each use. `{host}` in the path stands for the host to "
                    "fence. Other users must have no access to it.")
          .optional("after", &FenceSection::after,
                    "How long all other hosts must consider a host dead before it is fenced; at least its lease plus a "
                    "margin.")
          .optional("timeout", &FenceSection::timeout, "Time after which the program is killed and counts as failed.")
          .optional("watchdog", &FenceSection::watchdog,
                    "Watchdog device, such as `/dev/watchdog`. It resets this host if the lease expires and the "
                    "protected guests cannot be powered off. With a watchdog, unreachable hosts are confirmed dead "
                    "even without a program. Default: none.")
          .optional("watchdog_timeout", &FenceSection::watchdog_timeout,
                    "Watchdog timeout, if the driver supports it: 10s to 1h; from 2s with `profile: fast`.")
          .optional("profile", &FenceSection::profile,
                    "`fast` confirms a lost host in about 20 s. It changes the defaults of `lease` to 8s, "
                    "`watchdog_timeout` to 4s and `after` to 0s. A stall of 4 s can then reset the host.")
          .optional("test", &FenceSection::test,
                    "Test the program with `action=status`, in `dwcp agent --check` and every ten minutes. It must "
                    "honour `action`. The default is `true` for the agents of the package fence-agents.");
  return table;
}

DWCP_TABLE(RegistrySection) {
  static const auto table =
      ObjectTable<RegistrySection>("registry",
                                   "The registry, which determines guest ownership when a host is unreachable.")
          .optional("kind", &RegistrySection::kind,
                    "`hosts`: a quorum of voters. `etcd`: an existing etcd cluster. `none`: the two hosts of a "
                    "hand-over wait for each other. Must be the same on all hosts.")
          .optional("voters", &RegistrySection::voters,
                    "Maximum number of voters, which store committed entries on disk: 1, 3, 5 or 7.", Range{1, 7})
          .optional("witness", &RegistrySection::witness,
                    "This host votes but runs no guests, for example as the third voter of a two-host cluster.")
          .optional("etcd", &RegistrySection::etcd, "Connection to etcd.")
          .optional("lease", &RegistrySection::lease,
                    "With a `fence`: a host without quorum for this long powers off its protected guests, and no "
                    "others. It may differ between hosts.")
          .optional("fence", &RegistrySection::fence, "Fencing: powers off unreachable hosts.")
          .optional(
              "domains", &RegistrySection::domains,
              "Trust domains, if several parties operate the voters: each party's hosts, with the keys that `dwcp "
              "cluster key` prints. Four or more parties tolerate a Byzantine one ([setup](../byzantine.md#set-up)). "
              "Must be the same on all hosts. With one party or none, the hosts trust each other.")
          .optional("groups", &RegistrySection::groups,
                    "Consensus groups that manage their own guests, by trust domain: `{north: [host-a, host-e, "
                    "host-f]}`. A group needs at least three hosts; smaller ones use the cluster-wide registry "
                    "([setup](../byzantine.md#datacenters-that-decide-about-their-own-guests)). Must be the same on "
                    "all hosts.");
  return table;
}

DWCP_TABLE(PlaceSection) {
  static const auto table =
      ObjectTable<PlaceSection>("place", "Location and features of this host, for `dwcp cluster rules` and plans.")
          .optional("site", &PlaceSection::site, "Site name, such as `paris`; hosts of one site are near each other.")
          .optional("rack", &PlaceSection::rack, "Rack name, such as `r1`: a failure domain within the site.")
          .optional("has", &PlaceSection::has, "Host features that guests can require, such as `[gpu, ssd]`.")
          .optional("provider", &PlaceSection::provider, "The provider of a rented host, such as `aws`.")
          .optional("price_per_hour", &PlaceSection::price_per_hour,
                    "The rent of this host. Use one currency for all prices.", Range{0, PlaceSection::price_max})
          .optional("egress_price_per_gib", &PlaceSection::egress_price_per_gib,
                    "The price of a GiB that leaves its site.", Range{0, PlaceSection::price_max})
          .optional("port", &PlaceSection::port,
                    "Bandwidth of the host's link in each direction. Plans avoid queuing guests on slow links.")
          .optional("uplink", &PlaceSection::uplink,
                    "Bandwidth of the rack's uplink. Guests stay in their rack if that is faster.");
  return table;
}

DWCP_TABLE(EdgeSection) {
  static const auto table =
      ObjectTable<EdgeSection>("edge", "Connections from [edge hosts](../edge.md).")
          .optional("advertise", &EdgeSection::advertise,
                    "`ADDRESS:PORT`s at which edge hosts reach this host, such as a forwarded port. Default: `listen`.")
          .optional("gateway", &EdgeSection::gateway,
                    "Whether edge hosts choose this core host for their permanent connections.")
          .optional("relay_rate", &EdgeSection::relay_rate,
                    "Limit for all traffic that this core host relays between edge sites.");
  return table;
}

DWCP_TABLE(BucketSection) {
  static const auto table =
      ObjectTable<BucketSection>("bucket", "Object storage for recovery points (docs/object-storage.md).")
          .required("url", &BucketSection::url,
                    "`s3://BUCKET/PREFIX`, `gs://BUCKET/PREFIX` or `az://CONTAINER/PREFIX`.")
          .optional(
              "endpoint", &BucketSection::endpoint,
              "The server's URL, optionally with the bucket's name before its host name. Default: the provider's.")
          .optional("region", &BucketSection::region,
                    "The bucket's region. Default for S3: `AWS_REGION`, or `us-east-1`.")
          .optional("key_file", &BucketSection::key_file,
                    "File with the encryption key: 64 hexadecimal digits. Other users must have no access to it.")
          .optional(
              "credentials_file", &BucketSection::credentials_file,
              "File with `NAME=VALUE` lines, read for each request. Default: the agent's environment and `~/.aws`.")
          .optional("authorities", &BucketSection::authorities, "PEM file of the server's CA. Default: the system's.")
          .optional("place", &BucketSection::place, "Where its data resides, such as `[eu, paris]`, for `keep` rules.")
          .optional("rate_limit", &BucketSection::rate_limit, "Average upload rate of this host. Default: no limit.");
  return table;
}

DWCP_TABLE(ControlSection) {
  static const auto table =
      ObjectTable<ControlSection>("control", "Where `dwcp migrate`, `status` and `cancel` reach this agent.")
          .optional("socket", &ControlSection::socket,
                    "Path of a UNIX socket with mode 0660; its directory is created if missing.")
          .optional("group", &ControlSection::group,
                    "Group whose members may use the socket. Default: the agent's group.");
  return table;
}

DWCP_TABLE(LogSection) {
  static const auto table =
      ObjectTable<LogSection>("log", "Logging to standard error.")
          .optional("format", &LogSection::format, "`text` is human-readable; `json` writes one object per line.")
          .optional("detail", &LogSection::detail, "Also log events that occur several times a second.");
  return table;
}

DWCP_TABLE(HistorySection) {
  static const auto table =
      ObjectTable<HistorySection>("history", "The records behind `dwcp slo` and `dwcp evidence` (docs/slo.md).")
          .optional("enabled", &HistorySection::enabled,
                    "Record this host's history, and keep copies for two other hosts. Off by default in scenarios.")
          .optional("keep", &HistorySection::keep, "Older history is deleted. At least 1h.")
          .optional("space", &HistorySection::space,
                    "Limit in the state directory, of which two thirds are for copies. At least 6MiB.")
          .optional("objective", &HistorySection::objective, "The availability objective of each guest.")
          .optional("window", &HistorySection::window, "The default period of reports and metrics. At least 1h.");
  return table;
}

DWCP_TABLE(TracingSection) {
  static const auto table =
      ObjectTable<TracingSection>("tracing", "Distributed traces of plans and migrations (docs/tracing.md).")
          .optional(
              "endpoint", &TracingSection::endpoint,
              "The collector's URL, such as `http://jaeger:4318`. Without a path, the format's standard path is used.")
          .optional("format", &TracingSection::format,
                    "`otlp`: OTLP/HTTP with JSON. `zipkin`: Zipkin's JSON, version 2.")
          .optional("authorities", &TracingSection::authorities,
                    "PEM file of the CAs to trust for an `https://` endpoint. Default: the system's.")
          .optional("headers", &TracingSection::headers, "Additional HTTP headers, such as `Authorization`.")
          .optional("log", &TracingSection::log, "Also log each span, as `trace.span`. This needs no endpoint.");
  return table;
}

DWCP_TABLE(MigrationHooksSection) {
  using T = MigrationHooksSection;
  static const auto table =
      ObjectTable<T>("migration_hooks",
                     "Entries of `hooks` that run at each event, in order (docs/migration-hooks.md).")
          .optional("prepare", &T::prepare, "On the destination, before its checks. A failure refuses the migration.")
          .optional("resume", &T::resume, "On the destination, as soon as the guest runs there.")
          .optional("release", &T::release, "On the source, after its copy of the guest is gone.")
          .optional("rollback", &T::rollback, "On both hosts, after an attempt that left the guest on its source.")
          .optional("timeout", &T::timeout, "For all programs of one event together; at most 20s.");
  return table;
}

DWCP_TABLE(AgentFile) {
  static const auto table =
      ObjectTable<AgentFile>("agent", "One file for each host.")
          .optional("node", &AgentFile::node,
                    "This host's name in the cluster. Default: the name in its certificate, or its host name.")
          .optional(
              "cluster", &AgentFile::cluster,
              "Cluster name; agents of other clusters are refused. Default: the name in the certificate, or `default`.")
          .required("listen", &AgentFile::listen,
                    "`ADDRESS:PORT`s where other agents reach this one; each address adds a path.", AtLeast{1})
          .optional("peers", &AgentFile::peers, "The other hosts by name, each with its `ADDRESS:PORT`s.")
          .optional("session", &AgentFile::session, "How migrations use the network.")
          .optional("encoding", &AgentFile::encoding, "Compression and delta encoding of guest memory.")
          .optional("migration", &AgentFile::migration, "Default migration options.")
          .optional("limits", &AgentFile::limits, "Concurrency limits.")
          .optional("security", &AgentFile::security, "Certificates.")
          .optional("libvirt", &AgentFile::libvirt, "The hypervisor.")
          .optional("control", &AgentFile::control, "The socket for clients on this host.")
          .optional("log", &AgentFile::log, "Logging to standard error.")
          .optional("state", &AgentFile::state,
                    "Directory of the journal that records VM ownership; created if missing. It must survive a host "
                    "crash: never use a tmpfs.")
          .optional("mode", &AgentFile::mode,
                    "Override the measured mode of paths to other hosts: `datacenter` (near and fast), `internet` "
                    "(distant or lossy) or `hybrid` (all others). `auto` uses the measurements.")
          .optional("peer_modes", &AgentFile::peer_modes, "Overrides `mode` for individual `peers`, by name.")
          .optional("discovery", &AgentFile::discovery,
                    "Discover other hosts through those in `peers`, and announce this one. Uses UDP on the port of the "
                    "first `listen` address.")
          .optional("registry", &AgentFile::registry, "The replicated record of ownership, rules and plans.")
          .optional("links", &AgentFile::links,
                    "Links shared by outgoing migrations, under names of your choice. Bandwidth is allocated by "
                    "deadline and priority, with a reserve for others.")
          .optional("cache", &AgentFile::cache, "The content cache for incoming disks and replicas.")
          .optional("place", &AgentFile::place, "Location of this host.")
          .optional("history", &AgentFile::history, "Availability history and objectives.")
          .optional("edge", &AgentFile::edge, "Connections from edge hosts.")
          .optional("buckets", &AgentFile::buckets, "The buckets that this host may use, under names of your choice.")
          .optional("tracing", &AgentFile::tracing, "Export of distributed traces.")
          .optional("hooks", &AgentFile::hooks,
                    "Programs that `dwcp rollout`, `dwcp replicate --hook` and `dwcp drill --check` may run on this "
                    "host, by name: "
                    "`{dns: /usr/local/sbin/update-dns}`.")
          .optional("migration_hooks", &AgentFile::migration_hooks, "Which of `hooks` run around every migration.");
  return table;
}

}  // namespace dwcp::config

namespace dwcp::agent {

const config::Shape& agent_file_shape() { return config::table_of<AgentFile>().shape(); }

}  // namespace dwcp::agent
