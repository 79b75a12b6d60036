// Peers that are configured by name.
#include "agent/native/peers.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "agent/settings.hpp"
#include "cli/agent_names.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "tests/unit/cli/agent/stand_ins.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::cli {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

class Peers : public ::testing::Test {
 protected:
  Result<Settings> load(const std::string& peers) {
    const auto file = folder_.path() / "agent.yaml";
    std::ofstream(file) << "node: host-a\nlisten: ['127.0.0.1:4700']\npeers:\n" << peers;
    return load_settings(file, {{"DWCP_SECURITY_PLAIN_TEXT", "true"}});
  }
  // What is found now, or why nothing is.
  std::string found(const migration::FindPeer& find, const std::string& peer) {
    std::string text;
    platform::native::NativePlatform platform({.root = folder_.path(), .lanes = 1, .compute_threads = 1});
    const auto body = [&]() -> Task<void> {
      try {
        const std::vector<platform::Endpoint> endpoints = co_await find(NodeId(peer));
        for (const auto& endpoint : endpoints) text += to_string(endpoint) + " ";
      } catch (const Error& error) {
        text = error.detail();
      }
    };
    platform.run(body());
    return text;
  }

  platform::native::TemporaryFolder folder_;
  OwnNames names_;
};

TEST_F(Peers, ANameThatIsNotKnownIsAWarning) {
  const auto settings = load("  host-b: ['no-such-host.invalid:4700']\n  host-c: ['10.0.0.3:4700']\n");
  ASSERT_TRUE(settings) << settings.error().detail;
  EXPECT_THAT(settings->warnings, ElementsAre(AllOf(HasSubstr("agent.yaml:4:"), HasSubstr("peers.host-b"),
                                                    HasSubstr("'no-such-host.invalid'"), HasSubstr("retried"))));
  EXPECT_TRUE(settings->node.peers.at("host-b").empty());
  EXPECT_EQ(settings->node.peers.at("host-c").size(), 1u);
  EXPECT_THAT(describe(*settings), HasSubstr("host-b, currently unresolved"));
}

TEST_F(Peers, WhatCannotBeAnAddressIsAnError) {
  EXPECT_FALSE(load("  host-b: ['10.0.0.2']\n"));
  EXPECT_FALSE(load("  host-b: ['b.example:port']\n"));
}

TEST_F(Peers, NamesAreLookedUpWhenTheyAreAskedFor) {
  names_.addresses = {{"b.test", "10.0.0.9"}};
  const auto find = peer_finder({{"named", {"10.0.0.2:4700", "b.test:4701"}},
                                 {"half", {"x.test:1", "b.test:2"}},
                                 {"plain", {"10.0.0.3:4700"}},
                                 {"lost", {"x.test:1", "y.test:2"}}});
  EXPECT_EQ(found(find, "named"), "10.0.0.2:4700 10.0.0.9:4701 ");
  EXPECT_THAT(names_.asked, ElementsAre("b.test"));
  EXPECT_EQ(found(find, "half"), "10.0.0.9:2 ");
  EXPECT_EQ(found(find, "plain"), "") << "it is where it was";
  EXPECT_EQ(found(find, "unheard of"), "");
  EXPECT_THAT(found(find, "lost"), testing::MatchesRegex("host 'x.test': [^,]+, host 'y.test': [^,]+"));
}

TEST_F(Peers, SettingsFindThemAgainWhereTheyAreNow) {
  names_.addresses = {{"b.test", "10.0.0.2"}};
  const Settings settings = load("  host-b: ['b.test:4700']\n").value();
  EXPECT_THAT(describe(settings), HasSubstr("host-b at 10.0.0.2:4700\n"));
  names_.addresses = {{"b.test", "10.0.0.3"}};
  ASSERT_TRUE(settings.node.agent.find_peer);
  EXPECT_EQ(found(settings.node.agent.find_peer, "host-b"), "10.0.0.3:4700 ");
  EXPECT_EQ(found([](const NodeId& name) { return address_finder()(name.text, 2379); }, "b.test"), "10.0.0.3:2379 ");
}

TEST_F(Peers, HaveNoMoreAddressesThanASessionHasPaths) {
  names_.addresses = {{"b.test", "10.0.0.2"}};
  std::vector<std::string> addresses;
  std::string first;
  for (int port = 1; port <= 17; ++port) {
    addresses.push_back("b.test:" + std::to_string(port));
    if (port <= 16) first += "10.0.0.2:" + std::to_string(port) + " ";
  }
  EXPECT_EQ(found(peer_finder({{"b", addresses}}), "b"), first);
}

TEST_F(Peers, ANameServiceThatHangsIsWaitedForOnce) {
  const OwnTime time;
  names_.addresses = {{"a.test", "10.0.0.1"}, {"c.test", "10.0.0.3"}};
  const std::string peers = "  b: ['a.test:1', 'b.test:1', 'c.test:1', '10.0.0.4:1']\n";
  names_.takes = std::chrono::seconds(2);
  EXPECT_THAT(describe(load(peers).value()), HasSubstr("b at 10.0.0.1:1, 10.0.0.3:1, 10.0.0.4:1\n"));
  names_.asked.clear();
  names_.takes += std::chrono::milliseconds(1);
  const Settings settings = load(peers).value();
  EXPECT_THAT(names_.asked, ElementsAre("a.test", "b.test"));
  EXPECT_THAT(describe(settings), HasSubstr("b at 10.0.0.1:1, 10.0.0.4:1\n"));
  EXPECT_THAT(
      settings.warnings,
      ElementsAre(HasSubstr(":4:19: peers.b: host 'b.test'"),
                  HasSubstr(":4:31: peers.b: c.test:1: the name service does not answer; the lookup is retried")));
}

TEST_F(Peers, TheOwnAddressMustBeFoundAtOnce) {
  const auto file = folder_.path() / "agent.yaml";
  std::ofstream(file) << "listen: ['a.test:4700']\nsecurity: {plain_text: true}\n";
  const auto settings = load_settings(file, {});
  ASSERT_FALSE(settings);
  EXPECT_THAT(settings.error().detail, HasSubstr(":1:10: listen: host 'a.test'"));
}

}  // namespace
}  // namespace dwcp::cli
