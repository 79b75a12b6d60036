// Settings at their limits, and keys that only mean something together.
#include "agent/settings.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "cli/agent_names.hpp"
#include "engine/base/build_info.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::cli {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::Not;

class SettingsOfAFile : public ::testing::Test {
 protected:
  Result<Settings> load(const std::string& yaml) const {
    std::ofstream(file_) << yaml << "\nlisten: ['127.0.0.1:4700']\nstate: " << state_
                         << (yaml.find("security") == std::string::npos ? "\nsecurity: {plain_text: true}\n" : "\n");
    return load_settings(file_, {});
  }
  // Without the file's name.
  std::string objections(const std::string& yaml) const {
    const auto settings = load(yaml);
    std::string text = settings ? "" : settings.error().detail;
    for (std::size_t at; (at = text.find(file_)) != std::string::npos;) text.erase(at, file_.size() + 1);
    return text;
  }
  static std::string addresses(int count) {
    std::string list;
    for (int port = 1; port <= count; ++port) list += "'127.0.0.2:" + std::to_string(port) + "', ";
    return "[" + list + "]";
  }

  const platform::native::TemporaryFolder folder_;
  const std::string state_ = folder_.path().string(), file_ = state_ + "/agent.yaml";
};

TEST_F(SettingsOfAFile, MayGoUpToTheirLimits) {
  const std::string name(255, 'n');
  EXPECT_EQ(objections("node: " + name + "\ncluster: " + name + "\npeers: {" + name + ": " + addresses(16) +
                       "}\nplace: {site: " + name + ", port: 1bit/s, uplink: 1bit/s}\nsession: {chunk: 512KiB}\n" +
                       "encoding: {delta_cache: 64GiB, match_window: 4GiB}\n" +
                       "registry: {kind: hosts, lease: 15s, fence: {program: /bin/true, timeout: 1s}}"),
            "");
}

TEST_F(SettingsOfAFile, AreRefusedBeyondTheirLimits) {
  const std::string name(256, 'n'), too_long = ": expected a name of 1 to 255 bytes, got '";
  const std::pair<std::string, std::string> cases[] = {
      {"node: " + name, "1:1: node" + too_long + name + "'"},
      {"cluster: " + name, "1:1: cluster" + too_long + name + "'"},
      {"peers: {'': ['127.0.0.2:1']}", "peers." + too_long + "'"},
      {"security: {plain_text: true, offers_from: ['']}", "1:30: security.offers_from" + too_long + "'"},
      {"peers: {b: " + addresses(17) + "}", "1:9: peers.b: 17 addresses; expected at most 16"},
      {"peers: {b: ['127.0.0.2:1', '127.0.0.2']}", "1:28: peers.b: "},
      {"place: {rack: " + name + "}", "1:9: place.rack: '" + name + "'; expected one word"},
      {"place: {has: [gpu, \"a\\tb\"]}", "1:9: place.has: 'a"},
      {"session: {chunk: 524287B}", "a migration needs at least 512 KiB"},
      {"encoding: {delta_cache: 68719476737B}", "other nodes keep at most 64 GiB"},
      {"encoding: {match_window: 4294967297B}", "other nodes keep at most 4 GiB"},
      {"registry: {kind: hosts, lease: 14999ms, fence: {program: /bin/true}}", "expected at least 15 s"},
      {"registry: {kind: etcd, witness: true}", "1:24: registry.witness: requires voters"},
      {"registry: {kind: hosts, etcd: {endpoints: [x]}}", "1:25: registry.etcd: unused"},
      {"registry: {fence: {watchdog: /dev/null}}", "1:12: registry.fence: fencing requires a registry"},
      {"registry: {kind: etcd, domains: {a: {}, b: {}}}", "1:24: registry.domains: requires voters; set 'kind: hosts'"},
      {"registry: {kind: etcd, domains: {a: {}, b: {}}, groups: {a: [x]}}", "1:49: registry.groups: requires"},
      {"registry: {kind: hosts, domains: {a: {}}, groups: {a: [x]}}", "1:43: registry.groups: requires"},
  };
  for (const auto& [yaml, says] : cases) EXPECT_THAT(objections(yaml), HasSubstr(says)) << yaml;
}

TEST_F(SettingsOfAFile, OneMistakeIsNotToldAsTwo) {
  EXPECT_EQ(objections("registry: {kind: hosts, domains: {a: {}, b: {}}, groups: {a: [x]}}"),
            "1:25: registry.domains: plain_text does not authenticate hosts; use certificates");
  EXPECT_THAT(objections("peers: {b: ['127.0.0.2:1']}\n"
                         "security: {plain_text: true, named_peers_only: true, offers_from: [b]}"),
              Not(HasSubstr("is not in peers")));
}

TEST_F(SettingsOfAFile, AVotersKeyThatIsNoneMattersOnlyWhereSomethingIsDecided) {
  std::ofstream(state_ + "/voter.key") << "half a key\n";
  EXPECT_FALSE(load("").value().node.registry);
  EXPECT_THAT(objections("registry: {kind: hosts}"),
              HasSubstr("registry.domains: '" + state_ + "/voter.key' is not a voter key"));
}

TEST_F(SettingsOfAFile, WhatIsLeftOutIsNotMade) {
  const Settings hosts = load("registry: {kind: hosts, lease: 1s}").value();
  EXPECT_FALSE(hosts.node.registry->etcd || hosts.node.registry->fence || hosts.node.registry->watchdog);
  EXPECT_THAT(describe(hosts), Not(HasSubstr("fence")));
  const Settings program = load("registry: {kind: hosts, fence: {program: /bin/true}}").value();
  EXPECT_FALSE(program.node.registry->watchdog);
  EXPECT_THAT(describe(program), Not(HasSubstr("watchdog")));
  const Settings etcd = load("registry: {kind: etcd, etcd: {endpoints: ['https://127.0.0.1:1']}}").value();
  const acp::EtcdConfig& asked = *etcd.node.registry->etcd;
  EXPECT_EQ(asked.authorities + asked.certificate + asked.key + asked.password, "");
}

TEST_F(SettingsOfAFile, AWatchdogAloneIsAFence) {
  const Settings settings =
      load("registry: {kind: hosts, lease: 20s, fence: {after: 3min, watchdog: /dev/null, watchdog_timeout: 40s}}")
          .value();
  const node::RegistryConfig& registry = *settings.node.registry;
  ASSERT_TRUE(registry.fence && registry.watchdog);
  EXPECT_EQ(registry.fence->program, "their own watchdogs");
  EXPECT_EQ(registry.fence->after, 3min);
  EXPECT_FALSE(registry.fence->switch_off);
  EXPECT_THAT(describe(settings), HasSubstr("for 20 s, this host powers off only its protected guests\n"
                                            "fence    the watchdog resets this host 40 s later"));
}

TEST_F(SettingsOfAFile, EachModeIsItsOwn) {
  const Settings settings = load(
                                "mode: hybrid\npeers: {b: ['127.0.0.2:1'], c: ['127.0.0.2:2']}\n"
                                "peer_modes: {b: datacenter, c: internet}")
                                .value();
  EXPECT_EQ(settings.node.agent.mode.of(NodeId("b")), mode::Mode::datacenter);
  EXPECT_EQ(settings.node.agent.mode.of(NodeId("c")), mode::Mode::internet);
  EXPECT_EQ(settings.node.agent.mode.of(NodeId("d")), mode::Mode::hybrid);
}

TEST_F(SettingsOfAFile, NameTheBuildAndWhereDisksAreNoted) {
  const Settings settings = load("").value();
  EXPECT_EQ(settings.node.version, build_description());
  EXPECT_EQ(settings.libvirt.state, state_ + "/disks");
}

}  // namespace
}  // namespace dwcp::cli
