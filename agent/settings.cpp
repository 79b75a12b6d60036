#include "agent/settings.hpp"

#include <chrono>
#include <set>

#include "agent/buckets/open.hpp"
#include "agent/credentials/voter_secret.hpp"
#include "agent/edge_role.hpp"
#include "agent/hook_settings.hpp"
#include "agent/membership/quorum_file.hpp"
#include "agent/native/peers.hpp"
#include "agent/span_exporter.hpp"
#include "engine/acp/domain/domain.hpp"
#include "engine/base/build_info.hpp"
#include "engine/cache/status.hpp"
#include "engine/migration/name_map.hpp"
#include "engine/node/messages/control_request.hpp"

namespace dwcp::agent {
namespace {

using config::Problem;

constexpr Duration lease_least = std::chrono::seconds(15);

class Maker {
 public:
  Maker(const LoadedFile& loaded, System& system) : file_(loaded.file), document_(loaded.document), system_(system) {}

  Result<Settings> make() {
    Settings out;
    migration::AgentConfig& agent = out.node.agent;
    agent.node = NodeId(file_.node.empty() ? system_.host_name() : file_.node);
    agent.cluster = file_.cluster.empty() ? "default" : file_.cluster;
    secure(out);
    check_name("/node", "node", agent.node.text);
    check_name("/cluster", "cluster", agent.cluster);
    agent.listen = endpoints("/listen", "listen", file_.listen);
    agent.session = file_.session;
    agent.encoding = file_.encoding;
    check_sizes();
    configure_cache(out);
    agent.incoming_max = file_.limits.incoming;
    out.node.outgoing_max = file_.limits.outgoing;
    out.node.policy = file_.migration;
    out.node.policy.downtime_is_set = document_.root.contains(config::Json::json_pointer("/migration/max_downtime"));
    out.node.version = build_description();
    for (const auto& [name, addresses] : file_.peers) {
      const std::string at = "/peers/" + config::escape_step(name);
      check_name(at, "peers." + name, name);
      out.node.peers[name] = endpoints(at, "peers." + name, addresses, true);
    }
    agent.find_peer = system_.peer_resolver(file_.peers);
    out.node.discovery = file_.discovery;
    agent.mode = wanted_modes();
    agent.links = file_.links;
    for (const auto& [name, link] : file_.links)
      if (const std::string wrong = migration::objection_to(link); !wrong.empty())
        problem("/links/" + config::escape_step(name), "links." + name + ": " + wrong);
    take_part(out.node);
    open_quorum_mark(out);
    stand(out.node);
    if (!file_.edge.advertise.empty())
      out.edge.addresses = endpoints("/edge/advertise", "edge.advertise", file_.edge.advertise);
    configure_edge(file_, out, system_, std::bind_front(&Maker::problem, this));
    out.node.buckets = open_buckets(file_, system_, std::bind_front(&Maker::problem, this));
    restrict_peers(out.node);
    configure_history(out);
    configure_tracing(out);
    configure_hooks(file_, out.node, system_, std::bind_front(&Maker::problem, this));
    out.warnings = std::move(warnings_);
    out.libvirt = file_.libvirt;
    if (const std::string& address = out.libvirt.direct.address; !address.empty()) {
      ErrorCode invalid;
      if (asio::ip::make_address(address, invalid).is_unspecified() || invalid)
        problem("/libvirt/direct/address",
                "libvirt.direct.address is '" + address +
                    "'; expected an IP address of this host without a port, such as 10.0.0.2");
    }
    try {
      static_cast<void>(migration::NameMap(out.libvirt.map));
    } catch (const Error& error) {
      problem("/libvirt/map", "libvirt.map: " + error.detail());
    }
    out.libvirt.state = (std::filesystem::path(file_.state) / "disks").string();
    out.state = file_.state;
    out.authority = file_.security.authority;
    out.renew_certificate = file_.security.renew;
    for (const auto& [host, parameters] : file_.registry.fence.hosts) out.fence_targets.push_back(host);
    if (out.fence_targets.empty()) out.fence_targets = {agent.node.text};
    out.socket = file_.control.socket;
    out.socket_group = file_.control.group;
    out.log = file_.log;
    out.lanes = file_.limits.lanes;
    if (problems_.empty()) return out;
    return Failure(Errc::bad_configuration, config::to_failure(std::move(problems_)).detail);
  }

 private:
  void problem(const std::string& pointer, const std::string& text) {
    problems_.push_back({document_.position(pointer), text});
  }

  void check_name(const std::string& pointer, const std::string& key, const std::string& name) {
    if (name.empty() || name.size() > node::name_size_max)
      problem(pointer,
              key + ": expected a name of 1 to " + std::to_string(node::name_size_max) + " bytes, got '" + name + "'");
  }

  // A name service that hangs is waited for once: open hand-overs wait for the agent.
  Result<std::vector<platform::Endpoint>> look_up(const std::string& text) {
    constexpr auto patience = std::chrono::seconds(2);
    if (name_service_hangs_ && !platform::parse_endpoint(text))
      return Failure(Errc::not_found, text + ": the name service does not answer");
    const auto begun = std::chrono::steady_clock::now();
    auto found = system_.resolve(text);
    if (!found && std::chrono::steady_clock::now() - begun > patience) name_service_hangs_ = true;
    return found;
  }

  // `later`: a name that is not found now is looked up again, and no reason not to start.
  std::vector<platform::Endpoint> endpoints(const std::string& pointer, const std::string& key,
                                            const std::vector<std::string>& texts, bool later = false) {
    std::vector<platform::Endpoint> all;
    for (std::size_t i = 0; i < texts.size(); ++i) {
      const auto found = look_up(texts[i]);
      if (!found && later && found.error().code == Errc::not_found)
        warnings_.push_back(to_string(document_.position(pointer + "/" + std::to_string(i))) + ": " + key + ": " +
                            found.error().detail + "; the lookup is retried on each connection");
      else if (!found)
        problem(pointer + "/" + std::to_string(i), key + ": " + found.error().detail);
      else
        all.insert(all.end(), found->begin(), found->end());
    }
    if (texts.empty()) problem(pointer, key + ": expected at least one ADDRESS:PORT, got an empty list");
    if (all.size() > amst::Limits::endpoints_max)
      problem(pointer, key + ": " + std::to_string(all.size()) + " addresses; expected at most " +
                           std::to_string(amst::Limits::endpoints_max));
    return all;
  }

  std::string text_in(const std::string& key, const std::string& file) {
    if (file.empty()) return {};
    auto text = system_.read(file);
    if (!text) problem("/registry/etcd/" + key, "registry.etcd." + key + ": " + text.error().detail);
    return text ? std::move(*text) : std::string();
  }

  acp::EtcdConfig etcd_of(const EtcdSection& wanted, const std::string& cluster) {
    if (wanted.endpoints.empty())
      problem("/registry/etcd", "registry.etcd.endpoints: empty; expected a list such as [\"https://HOST:2379\"]");
    acp::EtcdConfig etcd;
    etcd.endpoints = wanted.endpoints;
    etcd.cluster = cluster;
    etcd.authorities = text_in("authorities", wanted.authorities);
    etcd.certificate = text_in("certificate", wanted.certificate);
    etcd.key = text_in("key", wanted.key);
    etcd.user = wanted.user;
    etcd.password = text_in("password_file", wanted.password_file);
    while (etcd.password.ends_with('\n') || etcd.password.ends_with('\r')) etcd.password.pop_back();
    etcd.find = address_finder();
    return etcd;
  }

  // Who votes where hosts belong to several parties: trust says so, and nothing else.
  std::optional<acp::Electorate> parties_of(const RegistrySection& wanted) {
    const auto wrong = [this](const std::string& why) { problem("/registry/domains", "registry.domains: " + why); };
    if (wanted.kind != RegistryKind::hosts) wrong("requires voters; set 'kind: hosts'");
    if (!wanted.fence.program.empty())
      wrong(
          "one host's fence cannot confirm a dead host for all parties; remove registry.fence, and run 'dwcp cluster "
          "lost' on hosts of several parties instead");
    if (file_.security.plain_text) wrong("plain_text does not authenticate hosts; use certificates");
    acp::Domains domains;
    for (const auto& [domain, hosts] : wanted.domains) {
      auto& keys = domains[domain];
      for (const auto& [host, text] : hosts) {
        const auto key = acp::key_from(text);
        if (!key)
          problem("/registry/domains/" + config::escape_step(domain) + "/" + config::escape_step(host),
                  "registry.domains: the key of '" + host + "' is '" + text +
                      "'; expected the 64 hexadecimal digits that 'dwcp cluster key' prints on that host");
        keys[host] = key.value_or(acp::VoterKey{});
      }
    }
    if (!problems_.empty()) return {};
    auto electorate = acp::Electorate::of(domains);
    if (!electorate) {
      wrong(electorate.error().detail);
      return {};
    }
    return std::move(*electorate);
  }

  // Hosts that decide about their own guests. They are of a domain, as all others have to know whose word it is.
  void form_groups(const RegistrySection& wanted) {
    const auto wrong = [this](const std::string& step, const std::string& why) {
      problem("/registry/groups" + step, "registry.groups: " + why);
    };
    if (wanted.groups.empty()) return;
    if (wanted.kind != RegistryKind::hosts || wanted.domains.size() < 2)
      return wrong("", "requires several trust domains; list them in registry.domains, or remove registry.groups");
    for (const auto& [domain, hosts] : wanted.groups)
      if (!wanted.domains.contains(domain))
        wrong("/" + config::escape_step(domain), "registry.domains names no domain '" + domain + "'");
    if (const auto fine = acp::check(wanted.groups); !fine) wrong("", fine.error().detail);
  }

  void configure_cache(Settings& out) {
    out.cache = file_.cache;
    if (const Bytes size = out.cache.size;
        size > Bytes(0) && (size < cache::capacity_min || size > cache::capacity_max))
      problem("/cache/size", "cache.size is " + to_string(size) + "; expected " + to_string(cache::capacity_min) +
                                 " to " + to_string(cache::capacity_max) + ", or 0B for no cache");
  }

  void open_quorum_mark(Settings& out) {
    if (!out.node.registry || out.node.registry->etcd) return;
    std::filesystem::path beside = document_.position("").file;
    if (!system_.status(beside)) {  // the configuration is not from a file
      if (!out.credential_files) return;
      beside = out.credential_files->certificate;
    }
    if (const auto mark = open_quorum_file(system_, "." / beside.replace_extension(".quorum")))
      out.node.registry->quorum_mark = *mark;
    else
      problem("/registry", "registry: " + mark.error().detail);
  }

  void take_part(node::NodeConfig& node) {
    const RegistrySection& wanted = file_.registry;
    if (wanted.voters % 2 == 0)
      problem("/registry/voters", "registry.voters: " + std::to_string(wanted.voters) +
                                      " voters tolerate no more failures than " + std::to_string(wanted.voters - 1) +
                                      "; expected 1, 3, 5 or 7");
    if (wanted.witness && wanted.kind != RegistryKind::hosts)
      problem("/registry/witness", "registry.witness: requires voters; set 'kind: hosts'");
    if (!wanted.etcd.endpoints.empty() && wanted.kind != RegistryKind::etcd)
      problem("/registry/etcd", "registry.etcd: unused; set 'kind: etcd'");
    const bool has_fence = !wanted.fence.program.empty() || !wanted.fence.watchdog.empty();
    if (!has_fence && wanted.fence.profile == FenceProfile::fast)
      problem("/registry/fence", "registry.fence.profile: has no effect; set 'watchdog' or 'program'");
    if (has_fence && wanted.kind == RegistryKind::none)
      problem("/registry/fence", "registry.fence: fencing requires a registry; set 'kind: hosts'");
    form_groups(wanted);
    if (wanted.kind == RegistryKind::none) return;
    node.registry.emplace();
    node.registry->voters = wanted.voters;
    node.registry->witness = wanted.witness;
    if (wanted.kind == RegistryKind::etcd) node.registry->etcd = etcd_of(wanted.etcd, node.agent.cluster);
    if (wanted.domains.size() > 1) node.registry->parties = parties_of(wanted);
    node.registry->groups = wanted.groups;
    // Also without domains: this host may still have to vote for the end of a log that had some.
    auto secret = read_voter_secret(file_.state, system_);
    if (!secret) problem("/registry/domains", "registry.domains: " + secret.error().detail);
    node.registry->secret = secret ? *secret : std::nullopt;
    if (has_fence) configure_fence(node, wanted);
  }

  void configure_fence(node::NodeConfig& node, RegistrySection wanted) {
    const bool fast = wanted.fence.profile == FenceProfile::fast;
    const auto fast_default = [&](const char* pointer, Duration& value, int seconds) {
      if (fast && !document_.root.contains(config::Json::json_pointer(pointer))) value = std::chrono::seconds(seconds);
    };
    fast_default("/registry/lease", wanted.lease, 8);
    fast_default("/registry/fence/watchdog_timeout", wanted.fence.watchdog_timeout, 4);
    fast_default("/registry/fence/after", wanted.fence.after, 0);
    if (auto fence = system_.fence(wanted.fence))
      node.registry->fence = std::move(*fence);
    else
      problem("/registry/fence", "registry.fence" + fence.error().detail);
    if (node.registry->fence) node.registry->fence->fast = fast;
    const Duration least = fast ? std::chrono::seconds(8) : lease_least;
    if (wanted.lease < least)
      problem("/registry/lease", "registry.lease: " + to_string(wanted.lease) + "; expected at least " +
                                     to_string(least) + ", because elections take seconds");
    node.registry->lease = wanted.lease;
    if (wanted.fence.watchdog.empty()) return;
    if (auto device = system_.watchdog(wanted.fence))
      node.registry->watchdog = {std::move(*device), wanted.fence.watchdog_timeout};
    else
      problem("/registry/fence", "registry.fence" + device.error().detail);
  }

  // Rules name these in one word.
  void stand(node::NodeConfig& node) {
    const auto check = [this](const std::string& key, const std::string& word) {
      if (word.find_first_of(" \t\r\n*/") != std::string::npos || word.size() > node::name_size_max)
        problem("/place/" + key, "place." + key + ": '" + word + "'; expected one word without '*' or '/'");
    };
    check("site", file_.place.site);
    check("rack", file_.place.rack);
    for (const std::string& word : file_.place.has) check("has", word);
    node.place = {file_.place.site, file_.place.rack, file_.place.has};
    check("provider", file_.place.provider);
    node.price = {file_.place.provider, file_.place.price_per_hour, file_.place.egress_price_per_gib};
    for (const auto& [key, rate] : {std::pair("port", file_.place.port), std::pair("uplink", file_.place.uplink)})
      if (rate == BitRate(0))
        problem(std::string("/place/") + key,
                std::string("place.") + key + ": the rate is zero; expected a rate such as 10Gbit/s");
    node.wires = {file_.place.port, file_.place.uplink};
  }

  static std::optional<mode::Mode> insisted(PathMode wanted) {
    switch (wanted) {
      case PathMode::datacenter:
        return mode::Mode::datacenter;
      case PathMode::hybrid:
        return mode::Mode::hybrid;
      case PathMode::internet:
        return mode::Mode::internet;
      case PathMode::automatic:
        break;
    }
    return {};
  }

  mode::Wanted wanted_modes() {
    mode::Wanted wanted{.usual = insisted(file_.mode), .by_peer = {}};
    for (const auto& [name, mode] : file_.peer_modes) {
      if (!file_.peers.contains(name))
        problem("/peer_modes/" + config::escape_step(name),
                "peer_modes." + name + ": there is no peer '" + name + "'; expected a name listed in peers");
      wanted.by_peer[NodeId(name)] = insisted(mode);
    }
    return wanted;
  }

  void check_sizes() {
    if (const Failure wrong = amst::check(file_.session); wrong.code) problem("/session", "session: " + wrong.detail);
    if (file_.session.chunk_max < migration::chunk_least)
      problem("/session/chunk", "session.chunk: " + to_string(file_.session.chunk_max) +
                                    "; a migration needs at least " + to_string(migration::chunk_least));
    check_kept("delta_cache", file_.encoding.delta_cache, migration::delta_cache_max);
    check_kept("match_window", file_.encoding.match_window, migration::match_window_max);
  }

  void check_kept(const std::string& key, Bytes size, Bytes most) {
    if (size > most)
      problem("/encoding/" + key, "encoding." + key + ": " + to_string(size) + "; other nodes keep at most " +
                                      to_string(most) + " for a migration");
  }

  void secure(Settings& out) {
    const SecuritySection& wanted = file_.security;
    if (wanted.plain_text) {
      if (!wanted.key_agreement.empty())
        problem("/security/key_agreement", "security.key_agreement: cannot be used with plain_text");
      if (wanted.require_post_quantum)
        problem("/security/require_post_quantum", "security.require_post_quantum: cannot be used with plain_text");
      return;
    }
    migration::AgentConfig& agent = out.node.agent;
    const CredentialFiles files{wanted.certificate, wanted.key, wanted.authorities};
    auto credentials = load_at_start(files, system_);
    if (!credentials) return problem("/security", "security: " + credentials.error().detail);
    const security::PeerName& name = (*credentials)->name();
    if (file_.node.empty()) agent.node = name.node;
    if (file_.cluster.empty()) agent.cluster = name.cluster;
    agent.credentials = std::make_shared<security::CredentialStore>(std::move(*credentials));
    choose_key_exchange(agent);
    out.credential_files = files;
    const amst::Self self(amst::Identity(agent.node, agent.cluster), agent.credentials);
    if (const Failure wrong = amst::check(self); wrong.code) problem("/security", "security: " + wrong.detail);
  }

  void choose_key_exchange(migration::AgentConfig& agent) {
    const SecuritySection& wanted = file_.security;
    const std::string key = wanted.require_post_quantum ? "require_post_quantum" : "key_agreement";
    const auto wrong = [&](const std::string& why) { problem("/security/" + key, "security." + key + ": " + why); };
    agent.tls.group_required = wanted.require_post_quantum ? "X25519MLKEM768" : wanted.key_agreement;
    if (agent.tls.group_required.empty()) return;
    if (!wanted.key_agreement.empty() && wanted.key_agreement != agent.tls.group_required)
      wrong("conflicts with key_agreement '" + wanted.key_agreement + "'; remove one of them");
    if (wanted.require_post_quantum && !file_.libvirt.direct.address.empty())
      wrong("the direct path bypasses TLS; remove libvirt.direct.address");
    try {
      const security::TlsChannel trial(agent.credentials->current(), security::Side::dialing, system_.wall_time(),
                                       agent.tls);
    } catch (const Error& error) {
      wrong(error.detail());
    }
  }

  void configure_history(Settings& out) {
    const HistorySection& section = file_.history;
    const auto require = [this](bool valid, const std::string& key, const std::string& value, const char* expected) {
      if (!valid) problem("/history/" + key, "history." + key + " is " + value + "; expected " + expected);
    };
    const double objective = section.objective.value;
    require(objective > 0 && objective < 1, "objective", to_string(section.objective),
            "more than 0% and less than 100%");
    require(section.keep >= std::chrono::hours(1), "keep", to_string(section.keep), "at least 1h");
    require(section.window >= std::chrono::hours(1), "window", to_string(section.window), "at least 1h");
    require(section.space >= MiB(6), "space", to_string(section.space), "at least 6MiB");
    if (section.enabled) out.history = {section.keep, section.space, objective, section.window};
  }

  void configure_tracing(Settings& out) {
    out.log_spans = file_.tracing.log;
    if (file_.tracing.endpoint.empty()) return;
    if (auto collector = make_collector(file_.tracing, system_))
      out.collector = std::move(*collector);
    else
      problem("/tracing", "tracing." + collector.error().detail);
  }

  // Who may send guests here, and where they may go.
  void restrict_peers(node::NodeConfig& node) {
    const SecuritySection& wanted = file_.security;
    const bool named_only = wanted.named_peers_only;
    if (wanted.plain_text && (named_only || wanted.offers_from))
      problem("/security", std::string("security.") + (named_only ? "named_peers_only" : "offers_from") +
                               ": plain_text does not authenticate hosts; use certificates");
    node.named_peers_only = named_only;
    std::set<NodeId> from;
    for (const auto& [name, addresses] : file_.peers)
      if (!wanted.offers_from) from.insert(NodeId(name));
    for (const std::string& name : wanted.offers_from.value_or(std::vector<std::string>())) {
      check_name("/security/offers_from", "security.offers_from", name);
      if (named_only && !file_.peers.contains(name))
        problem("/security/offers_from",
                "security.offers_from: '" + name +
                    "' is not in peers, which named_peers_only requires; add it to peers, or remove it here");
      from.insert(NodeId(name));
    }
    if (named_only || wanted.offers_from) node.agent.offers_from = std::move(from);
  }

  const AgentFile& file_;
  const config::Document& document_;
  System& system_;
  std::vector<Problem> problems_;
  std::vector<std::string> warnings_;
  bool name_service_hangs_ = false;
};

}  // namespace

Result<Settings> make_settings(const LoadedFile& loaded, System& system) { return Maker(loaded, system).make(); }

Result<Settings> load_settings(const std::filesystem::path& path, const Environment& environment) {
  const auto loaded = load_agent_file(path, environment);
  if (!loaded) return loaded.error();
  return make_settings(*loaded);
}

}  // namespace dwcp::agent
