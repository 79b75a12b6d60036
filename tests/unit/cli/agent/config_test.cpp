#include "agent/config.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "agent/credentials/credential_watch.hpp"
#include "agent/credentials/voter_secret.hpp"
#include "agent/native/written_files.hpp"
#include "agent/settings.hpp"
#include "cli/agent_names.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "engine/security/authority.hpp"
#include "tests/paths.hpp"
#include "tests/unit/cli/transfer/process.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::cli {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class AgentConfig : public ::testing::Test {
 protected:
  // In plain text, unless `yaml` says otherwise.
  Result<Settings> load(const std::string& yaml, Environment environment = {}) {
    std::ofstream(file()) << yaml;
    if (yaml.find("security") == std::string::npos) environment["DWCP_SECURITY_PLAIN_TEXT"] = "true";
    return load_settings(file(), environment);
  }
  std::string error_of(const std::string& yaml, const Environment& environment = {}) {
    const auto settings = load(yaml, environment);
    if (settings) return "none";
    EXPECT_EQ(settings.error().code, make_error_code(Errc::bad_configuration));
    return settings.error().detail;
  }
  std::filesystem::path file() const { return folder_.path() / "agent.yaml"; }

  platform::native::TemporaryFolder folder_;
};

TEST_F(AgentConfig, ADowntimeLimitThatIsSetIsBindingEvenIfItEqualsTheDefault) {
  const std::string least = "listen: ['127.0.0.1:4700']\n";
  EXPECT_FALSE(has_binding_downtime(load(least + "migration: {throttle_max: 50}\n")->node.policy));
  EXPECT_TRUE(has_binding_downtime(load(least + "migration: {max_downtime: 300ms}\n")->node.policy));
  EXPECT_TRUE(has_binding_downtime(load(least, {{"DWCP_MIGRATION_MAX_DOWNTIME", "300ms"}})->node.policy));
}

TEST_F(AgentConfig, TheShortestOneHasSensibleDefaults) {
  const auto settings = load("listen: ['127.0.0.1:4700']\n");
  ASSERT_TRUE(settings) << settings.error().detail;
  EXPECT_FALSE(settings->node.agent.node.text.empty());
  EXPECT_EQ(settings->node.agent.cluster, "default");
  EXPECT_EQ(settings->node.agent.incoming_max, 8u);
  EXPECT_EQ(settings->node.policy.downtime_max, std::chrono::milliseconds(300));
  EXPECT_EQ(settings->node.policy.timeout, Duration(0));
  EXPECT_EQ(settings->socket, "/run/dwcp/control.sock");
  EXPECT_EQ(settings->state, "/var/lib/dwcp");
  EXPECT_EQ(settings->libvirt.uri, "qemu:///system");
}

TEST_F(AgentConfig, ALineThatCarriesNothingIsRefused) {
  for (const std::string key : {"port", "uplink"})
    EXPECT_THAT(
        error_of("node: a\nlisten: ['127.0.0.1:4700']\nsecurity: {plain_text: true}\nplace: {" + key + ": 0bit/s}\n"),
        HasSubstr("place." + key + ": the rate is zero"));
}

TEST_F(AgentConfig, EveryKeyReachesItsPlace) {
  const auto settings = load(R"(
node: host-a
cluster: lab
listen: ["10.0.0.1:4700", "[::1]:4701"]
peers:
  host-b: ["10.0.0.2:4700"]
session: {streams: 3, streams_min: 2, congestion: bbr, rdma: false, rate_limit: 200Mbit/s, courtesy: false, chunk: 1MiB, window: 32MiB, resume_timeout: 2min, connect_timeout: 3s}
encoding: {memory: 64MiB, delta_cache: 0B, match_window: 1GiB, kept_windows: 2GiB, keep_window: 5min, share_windows: true, compress: false}
migration: {max_downtime: 50ms, timeout: 10min, on_timeout: pause, throttle_max: 20}
limits: {incoming: 2, outgoing: 1, lanes: 3}
security: {plain_text: true, authority: /a}
libvirt: {uri: "qemu:///session", socket: /x, runtime: /y, disk_folders: [/d], set_clock: true, overcommit: true}
control: {socket: /z/control.sock, group: root}
log: {format: json, detail: true}
state: /s
mode: internet
peer_modes: {host-b: auto}
discovery: false
registry: {kind: hosts, voters: 3, witness: true, lease: 20s, fence: {program: /bin/true, after: 90s, timeout: 7s}}
links: {wan: {rate: 1Gbit/s, reserve: 100Mbit/s, to: [host-b]}}
place: {site: paris, rack: r1, has: [gpu], port: 25Gbit/s, uplink: 100Gbit/s}
)");
  ASSERT_TRUE(settings) << settings.error().detail;
  const migration::AgentConfig& agent = settings->node.agent;
  EXPECT_EQ(agent.node, NodeId("host-a"));
  EXPECT_EQ(agent.cluster, "lab");
  EXPECT_EQ(agent.listen.size(), 2u);
  EXPECT_EQ(to_string(settings->node.peers.at("host-b").front()), "10.0.0.2:4700");
  EXPECT_EQ(agent.session.streams, 3u);
  EXPECT_EQ(agent.session.streams_min, 2u);
  EXPECT_EQ(agent.session.congestion, platform::CongestionControl::bbr);
  EXPECT_FALSE(agent.session.rdma);
  EXPECT_FALSE(agent.session.courtesy);
  EXPECT_EQ(agent.session.chunk_max, MiB(1));
  EXPECT_EQ(agent.session.rate_limit, BitRate(200'000'000));
  EXPECT_EQ(agent.session.send_window, MiB(32));
  EXPECT_EQ(agent.session.receive_window, MiB(32));
  EXPECT_EQ(agent.session.resume_timeout, std::chrono::minutes(2));
  EXPECT_EQ(agent.session.connect_timeout, std::chrono::seconds(3));
  EXPECT_EQ(agent.encoding.memory, MiB(64));
  EXPECT_EQ(agent.encoding.delta_cache, Bytes(0));
  EXPECT_EQ(agent.encoding.match_window, GiB(1));
  EXPECT_EQ(agent.encoding.kept_windows, GiB(2));
  EXPECT_EQ(agent.encoding.keep_window, std::chrono::minutes(5));
  EXPECT_TRUE(agent.encoding.share_windows);
  EXPECT_FALSE(agent.encoding.compress);
  EXPECT_EQ(settings->node.policy.downtime_max, std::chrono::milliseconds(50));
  EXPECT_EQ(settings->node.policy.timeout, std::chrono::minutes(10));
  EXPECT_EQ(settings->node.policy.on_timeout, migration::OnTimeout::stop_guest);
  EXPECT_EQ(settings->node.policy.throttle_max, 20u);
  EXPECT_EQ(agent.incoming_max, 2u);
  EXPECT_EQ(settings->node.outgoing_max, 1u);
  EXPECT_EQ(settings->lanes, 3u);
  EXPECT_EQ(settings->authority, "/a");
  EXPECT_EQ(settings->libvirt.uri, "qemu:///session");
  EXPECT_EQ(settings->libvirt.socket, "/x");
  EXPECT_EQ(settings->libvirt.runtime, "/y");
  EXPECT_EQ(settings->libvirt.disk_folders, std::vector<std::filesystem::path>{"/d"});
  EXPECT_TRUE(settings->libvirt.set_clock);
  EXPECT_TRUE(settings->libvirt.overcommit);
  EXPECT_EQ(settings->socket, "/z/control.sock");
  EXPECT_EQ(settings->socket_group, "root");
  EXPECT_EQ(settings->state, "/s");
  EXPECT_EQ(settings->log.format, LogFormat::json);
  EXPECT_TRUE(settings->log.detail);
  EXPECT_FALSE(settings->node.discovery);
  EXPECT_EQ(agent.links.at("wan").rate, BitRate(1'000'000'000));
  EXPECT_EQ(agent.links.at("wan").reserve, BitRate(100'000'000));
  EXPECT_EQ(agent.links.at("wan").to, std::vector<std::string>{"host-b"});
  EXPECT_EQ(settings->node.place.site, "paris");
  EXPECT_EQ(settings->node.place.rack, "r1");
  EXPECT_EQ(settings->node.place.has, std::vector<std::string>{"gpu"});
  EXPECT_EQ(settings->node.wires, (node::HostWires{BitRate(25'000'000'000), BitRate(100'000'000'000)}));
  ASSERT_TRUE(settings->node.registry && settings->node.registry->fence);
  const node::RegistryConfig& registry = *settings->node.registry;
  EXPECT_EQ(registry.voters, 3u);
  EXPECT_TRUE(registry.witness);
  EXPECT_EQ(registry.lease, std::chrono::seconds(20));
  EXPECT_EQ(registry.fence->program, "/bin/true");
  EXPECT_EQ(registry.fence->after, std::chrono::seconds(90));
  EXPECT_EQ(registry.fence->patience, std::chrono::seconds(7));
  EXPECT_EQ(agent.mode.of(NodeId("host-b")), std::nullopt);
  EXPECT_EQ(agent.mode.of(NodeId("host-c")), mode::Mode::internet);
}

TEST_F(AgentConfig, SaysWhereAndWhatIsWrong) {
  EXPECT_THAT(error_of("node: a\n"), HasSubstr("'listen' is missing"));
  EXPECT_THAT(error_of("listen: ['127.0.0.1:4700']\nsesion: {streams: 3}\n"),
              AllOf(HasSubstr("agent.yaml:2:1: sesion: unknown key; did you mean 'session'?")));
  EXPECT_THAT(error_of("listen: ['127.0.0.1:4700']\nsession:\n  streams: 99\n"),
              HasSubstr("agent.yaml:3:3: session.streams: expected a whole number from 1 to 64, got 99"));
  EXPECT_THAT(error_of("listen: ['127.0.0.1:4700']\nmigration: {max_downtime: 300}\n"),
              HasSubstr("with a unit (ns, us, ms, s, min, h) such as 40ms, got the bare number 300"));
  EXPECT_THAT(error_of("listen: ['127.0.0.1:4700']\nmigration: {on_timeout: stop}\n"),
              HasSubstr("expected one of cancel, pause, post-copy, got 'stop'"));
  EXPECT_THAT(error_of("listen: ['127.0.0.1']\n"),
              AllOf(HasSubstr("agent.yaml:1:10: listen:"), HasSubstr("has no port")));
  EXPECT_THAT(error_of("listen: ['127.0.0.1:1']\npeers:\n  host-b: []\n"), HasSubstr("agent.yaml:3:3: peers.host-b"));
  EXPECT_THAT(error_of("listen: ['127.0.0.1:1']\nsession: {chunk: 8MiB, window: 8MiB}\n"),
              HasSubstr("at least twice chunk_max"));
  EXPECT_THAT(error_of("listen: ['127.0.0.1:1']\nencoding: {match_window: 8GiB}\n"),
              AllOf(HasSubstr("agent.yaml:2:"), HasSubstr("encoding.match_window: 8"), HasSubstr("at most 4")));
  EXPECT_THAT(error_of("listen: ['127.0.0.1:1']\npeer_modes: {host-c: hybrid}\n"),
              HasSubstr("peer_modes.host-c: there is no peer 'host-c'"));
  EXPECT_THAT(error_of("- a list\n"), HasSubstr("expected a mapping"));
}

TEST_F(AgentConfig, TheEnvironmentStandsAboveTheFile) {
  const auto settings =
      load("listen: ['127.0.0.1:4700']\nsession: {streams: 3}\n", {{"DWCP_SESSION_STREAMS", "5"},
                                                                   {"DWCP_NODE", "host-e"},
                                                                   {"DWCP_LISTEN", "['127.0.0.1:5000']"},
                                                                   {"DWCP_MIGRATION_MAX_DOWNTIME", "1s"},
                                                                   {"DWCP_SOMETHING", "of another program"}});
  ASSERT_TRUE(settings) << settings.error().detail;
  EXPECT_EQ(settings->node.agent.session.streams, 5u);
  EXPECT_EQ(settings->node.agent.node, NodeId("host-e"));
  EXPECT_EQ(settings->node.agent.listen.front().port, 5000);
  EXPECT_EQ(settings->node.policy.downtime_max, std::chrono::seconds(1));
  EXPECT_THAT(
      error_of("listen: ['127.0.0.1:4700']\n", {{"DWCP_SESSION_STREAMS", "0"}}),
      HasSubstr("DWCP_SESSION_STREAMS (environment): session.streams: expected a whole number from 1 to 64, got 0"));
  EXPECT_THAT(error_of("listen: ['127.0.0.1:4700']\n", {{"DWCP_SESSION_STREAM", "1"}}),
              HasSubstr("DWCP_SESSION_STREAM matches no key; did you mean DWCP_SESSION_STREAMS?"));
}

TEST_F(AgentConfig, AFileThatIsNotThereIsNamed) {
  const auto settings = load_settings(folder_.path() / "none.yaml", {});
  ASSERT_FALSE(settings);
  EXPECT_EQ(settings.error().code, make_error_code(Errc::not_found));
  EXPECT_THAT(settings.error().detail, HasSubstr("none.yaml"));
}

// A node's files, from an authority of the test's own.
class AgentCredentials : public AgentConfig {
 protected:
  AgentCredentials() {
    std::ofstream(path("ca.pem")) << root_.certificate;
    issue("host-a");
  }
  std::string path(const char* name) const { return (folder_.path() / name).string(); }
  void issue(const std::string& node, std::chrono::days valid_for = std::chrono::days(30)) {
    const auto issued = security::Authority::load(root_)->issue(
        security::PeerName("prod", NodeId(node)), {today() - std::chrono::hours(1), today() + valid_for}, entropy_);
    std::ofstream(path("node.pem")) << issued.certificate;
    std::filesystem::remove(path("node.key"));
    std::ofstream(path("node.key")) << issued.key;
    std::filesystem::permissions(path("node.key"), std::filesystem::perms(0600));
  }
  std::string yaml(const std::string& more = "", const std::string& head = "") const {
    return head + "listen: ['127.0.0.1:4700']\nsecurity: {certificate: " + path("node.pem") +
           ", key: " + path("node.key") + ", authorities: " + path("ca.pem") + more + "}\n";
  }

  security::Entropy entropy_ = [](MutableByteSpan into) { platform::native::fill_with_entropy(into); };
  security::Issued root_ = security::Authority::create(
      "prod", {today() - std::chrono::hours(1), today() + std::chrono::days(3650)}, entropy_);
};

TEST_F(AgentCredentials, SayWhoTheNodeIs) {
  const auto settings = load(yaml(", key_agreement: X25519"));
  ASSERT_TRUE(settings) << settings.error().detail;
  EXPECT_EQ(settings->node.agent.node, NodeId("host-a"));
  EXPECT_EQ(settings->node.agent.cluster, "prod");
  EXPECT_EQ(settings->node.agent.tls.group_required, "X25519");
  EXPECT_THAT(describe(*settings), HasSubstr("identity dwcp://prod/host-a from "));
}

TEST_F(AgentCredentials, WhatDoesNotFitIsNamed) {
  EXPECT_THAT(error_of("listen: ['127.0.0.1:4700']\nsecurity: {certificate: /no/such}\n"),
              AllOf(HasSubstr("agent.yaml:2:1: security: /no/such: No such file"), HasSubstr("dwcp pki")));
  EXPECT_THAT(error_of(yaml("", "node: host-b\n")),
              HasSubstr("the certificate belongs to dwcp://prod/host-a, but this node is dwcp://prod/host-b"));
  EXPECT_THAT(error_of(yaml("", "cluster: other\n")), HasSubstr("this node is dwcp://other/host-a"));
  std::filesystem::permissions(path("node.key"), std::filesystem::perms(0644));
  EXPECT_THAT(error_of(yaml()), HasSubstr("node.key is accessible to all users; run chmod 600 on it"));
}

TEST_F(AgentCredentials, SomeHostsAreTrustedAndOthersNot) {
  const std::string peers = "peers: {host-b: ['10.0.0.2:4700'], host-c: ['10.0.0.3:4700']}\n";
  using Names = std::set<NodeId>;
  EXPECT_FALSE(load(yaml("", peers))->node.agent.offers_from);
  EXPECT_FALSE(load(yaml("", peers))->node.named_peers_only);
  const auto named = load(yaml(", named_peers_only: true", peers));
  ASSERT_TRUE(named) << named.error().detail;
  EXPECT_TRUE(named->node.named_peers_only);
  EXPECT_EQ(named->node.agent.offers_from, (Names{NodeId("host-b"), NodeId("host-c")}));
  EXPECT_THAT(describe(*named), HasSubstr("guests   from host-b, host-c only; to peers only\n"));
  const auto one = load(yaml(", offers_from: [host-d]", peers));
  ASSERT_TRUE(one) << one.error().detail;
  EXPECT_EQ(one->node.agent.offers_from, Names{NodeId("host-d")});
  EXPECT_FALSE(one->node.named_peers_only);
  EXPECT_THAT(describe(*load(yaml(", offers_from: []", peers))), HasSubstr("guests   from nobody\n"));

  EXPECT_THAT(error_of(yaml(", named_peers_only: true, offers_from: [host-d]", peers)),
              AllOf(HasSubstr("agent.yaml:3:"), HasSubstr("'host-d' is not in peers"), HasSubstr("add it to peers")));
  EXPECT_THAT(error_of("listen: ['127.0.0.1:1']\nsecurity: {plain_text: true, offers_from: [host-b]}\n"),
              HasSubstr("security.offers_from: plain_text does not authenticate"));
}

// Trust says who decides: hosts of one party by Raft, those of several by a protocol that bears one that lies.
TEST_F(AgentCredentials, PartiesDecideWhereSeveralAreNamed) {
  const acp::VoterSecret own = keep_voter_secret(path("state"));
  EXPECT_EQ(keep_voter_secret(path("state")), own);
  const auto with = [&](std::string_view parties, const std::string& more = "") {
    std::string text = "state: " + path("state") + "\nregistry: {kind: hosts" + more + ", domains: {";
    for (const char one : parties)
      text += std::string("party-") + one + ": {host-" + one + ": " +
              (one == 'a' ? acp::to_text(acp::public_key_of(own)) : std::string(64, one)) + "}, ";
    return text + "}}\n";
  };
  const auto four = load(yaml("", with("abcd")));
  ASSERT_TRUE(four) << four.error().detail;
  ASSERT_TRUE(four->node.registry->parties);
  EXPECT_EQ(four->node.registry->parties->may_lie(), 1u);
  EXPECT_EQ(four->node.registry->secret, own);
  EXPECT_FALSE(load(yaml("", with("a")))->node.registry->parties);

  EXPECT_THAT(error_of(yaml("", with("abc"))),
              AllOf(HasSubstr("agent.yaml:2:"), HasSubstr("3 domains are configured")));
  EXPECT_THAT(error_of(yaml("", with("abcx"))), HasSubstr("the key of 'host-x' is 'xxxx"));
  EXPECT_THAT(error_of(with("abcd") + "listen: ['127.0.0.1:1']\nsecurity: {plain_text: true}\n"),
              HasSubstr("plain_text does not authenticate"));
  EXPECT_THAT(error_of(yaml("", with("abcd", ", fence: {program: /bin/true}"))), HasSubstr("remove registry.fence"));

  // And where the hosts of one decide about their own guests.
  const auto group = load(yaml("", with("abcd", ", groups: {party-a: [host-a, host-e, host-f]}")));
  ASSERT_TRUE(group) << group.error().detail;
  EXPECT_EQ(group->node.registry->groups.at("party-a").size(), 3u);
  EXPECT_THAT(error_of(yaml("", with("abcd", ", groups: {party-x: [host-a]}"))),
              AllOf(HasSubstr("agent.yaml:2:"), HasSubstr("registry.domains names no domain 'party-x'")));
  EXPECT_THAT(error_of(yaml("", with("abcd", ", groups: {party-a: [host-e], party-b: [host-e]}"))),
              HasSubstr("host 'host-e' is listed in 'party-a' and in 'party-b'"));
  EXPECT_THAT(error_of(yaml("", "registry: {kind: hosts, groups: {party-a: [host-a]}}\n")),
              HasSubstr("list them in registry.domains"));
}

TEST_F(AgentCredentials, AnExpiredOneIsShownAsSuch) {
  const security::Validity past{today() - std::chrono::days(9), today() - std::chrono::days(1)};
  const security::Issued authority = security::Authority::create("prod", past, entropy_);
  std::ofstream(path("an-old-one.pem")) << authority.certificate;
  Process show(folder_.path(), "show", {program_path(), "pki", "show", path("an-old-one.pem")});
  EXPECT_EQ(show.wait(), 1);
  EXPECT_EQ(Process(folder_.path(), "show", {program_path(), "pki", "show", path("")}).wait(), 1) << "one of several";
  EXPECT_THAT(show.output(), HasSubstr("EXPIRED"));
  EXPECT_EQ(Process(folder_.path(), "show", {program_path(), "pki", "show", path("ca.pem")}).wait(), 0);
}

TEST_F(AgentCredentials, NewOnesAreTakenWhileItRuns) {
  const auto settings = load(yaml());
  ASSERT_TRUE(settings) << settings.error().detail;
  const CredentialFiles files = *settings->credential_files;
  security::CredentialStore& store = *settings->node.agent.credentials;
  std::vector<std::string> records;
  platform::native::NativePlatform platform({.root = folder_.path(), .on_record = [&](const platform::Record& record) {
                                               records.emplace_back(record.name);
                                             }});
  FileTimes seen{};
  renew(platform, files, store, seen);  // the first look
  records.clear();
  const auto first = store.current();
  EXPECT_FALSE(renew(platform, files, store, seen));
  const auto later = [&] {
    std::filesystem::last_write_time(
        files.certificate, std::filesystem::file_time_type::clock::now() + std::chrono::seconds(records.size() + 1));
  };
  issue("host-a", std::chrono::days(90));
  later();
  EXPECT_TRUE(renew(platform, files, store, seen));
  EXPECT_NE(store.current(), first);
  EXPECT_GT(store.current()->valid_until(), first->valid_until());
  // Another authority beside the first, as while a cluster changes over.
  std::ofstream(files.authorities, std::ios::app)
      << security::Authority::create("prod", validity_of(1), entropy_).certificate;
  std::filesystem::last_write_time(files.authorities,
                                   std::filesystem::file_time_type::clock::now() + std::chrono::seconds(1));
  EXPECT_TRUE(renew(platform, files, store, seen));
  issue("host-b");
  later();
  EXPECT_FALSE(renew(platform, files, store, seen));
  std::ofstream(path("node.pem")) << "half a cert";
  later();
  EXPECT_FALSE(renew(platform, files, store, seen));
  EXPECT_EQ(store.current()->name(), security::PeerName("prod", NodeId("host-a")));
  EXPECT_EQ(records, (std::vector<std::string>{"security.renewed", "security.renewed", "security.not_renewed",
                                               "security.not_renewed"}));
}

}  // namespace
}  // namespace dwcp::cli
