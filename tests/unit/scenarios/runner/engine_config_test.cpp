#include "scenarios/runner/engine_config.hpp"

#include <gtest/gtest.h>

#include "agent/config.hpp"
#include "cli/agent_names.hpp"
#include "scenarios/format/load.hpp"
#include "scenarios/hosts/provisioning.hpp"

namespace dwcp::scenarios {
namespace {

using namespace std::chrono_literals;

Scenario with_link(BitRate rate, Duration delay) {
  Scenario s;
  s.topology.hosts = {{"a", {}}, {"b", {}}};
  s.topology.links = {{.name = "l", .between = {"a", "b"}, .rate = rate, .delay = delay}};
  return s;
}

Scenario with_engine(const std::string& yaml) {
  const auto document = parse_document(R"(name: test/engine
topology: {hosts: {a: {}, b: {}}, links: [{between: [a, b], rate: 1Gbit/s, delay: 50ms}]}
vms: {v: {host: a}}
)" + yaml,
                                       "test.yaml");
  return read_scenario(document.value(), "test.yaml").value();
}

migration::AgentConfig agent_config(const Scenario& scenario) {
  const auto address = [](const std::string&, std::size_t) { return *platform::parse_endpoint("10.0.0.1:4700"); };
  const auto hardware = [](const std::string&) {
    return MemorySystem::Hardware{[] { return node::CalendarTime(std::chrono::years(57)); }};
  };
  Provisioning hosts(scenario, 1, {address, hardware});
  hosts.check();
  return hosts.settings("a").value().node.agent;
}

// What is tried in a simulation is what runs between hosts.
TEST(EngineConfig, OfASimulationThatSaysNothingIsThatOfAnAgentWhichSaysNothing) {
  const migration::AgentConfig simulated = agent_config(with_engine(""));
  const cli::AgentFile agent = table_of<cli::AgentFile>().usual();
  EXPECT_TRUE(simulated.session == agent.session);
  EXPECT_TRUE(simulated.encoding == agent.encoding);
  EXPECT_EQ(agent.session.congestion, platform::CongestionControl::by_path);
  EXPECT_GE(agent.session.send_window, bytes_in(200ms, BitRate(10'000'000'000)));  // a fat line round half the earth
}

TEST(EngineConfig, TheModeSaysWhatTheFileDoesNot) {
  const auto session = [](const std::string& yaml) { return agent_config(with_engine(yaml)).session; };
  EXPECT_EQ(session("mode: datacenter\n").streams, 4u);
  EXPECT_EQ(session("mode: datacenter\n").congestion, platform::CongestionControl::cubic);
  EXPECT_EQ(session("mode: internet\n").streams, 8u);
  EXPECT_EQ(session("mode: internet\n").congestion, platform::CongestionControl::bbr);
  const auto said = session("mode: internet\nengine: {streams: 3, streams_min: 2, congestion: auto, window: 32MiB}\n");
  EXPECT_EQ(said.streams, 3u);
  EXPECT_EQ(said.streams_min, 2u);
  EXPECT_EQ(said.congestion, platform::CongestionControl::by_path);
  EXPECT_EQ(said.send_window, MiB(32));
  EXPECT_EQ(said.receive_window, MiB(32));
}

TEST(EngineConfig, WhatTheEngineRefusesIsABadScenario) {
  Scenario s = with_link(BitRate(1'000'000'000), 50ms);
  s.engine.session.send_window = KiB(1);
  try {
    agent_config(s);
    FAIL() << "was accepted";
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), make_error_code(Errc::bad_scenario));
  }
}

TEST(EngineConfig, LinksCarryLessPayloadThanTheirRate) {
  // 9000 bytes of IP packet carry 8948 of payload; 1500 carry 1448.
  EXPECT_EQ(tcp_payload_rate(BitRate(9'000'000), Bytes(9000)), BitRate(8'948'000));
  EXPECT_EQ(tcp_payload_rate(BitRate(1'500'000), Bytes(1500)), BitRate(1'448'000));
  Scenario s = with_link(BitRate(9'000'000), 1ms);
  s.topology.links.push_back(s.topology.links.front());
  EXPECT_EQ(path_capacity(s.topology, "b", "a"), BitRate(2 * 8'948'000));
}

}  // namespace
}  // namespace dwcp::scenarios
