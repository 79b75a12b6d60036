#include "scenarios/runner/fault_plan.hpp"

#include <gtest/gtest.h>

#include <set>

namespace dwcp::scenarios {
namespace {

using namespace std::chrono_literals;

Scenario two_hosts() {
  Scenario s;
  s.topology.hosts = {{"a", {}}, {"b", {}}};
  s.topology.links = {{.name = "one", .between = {"a", "b"}, .rate = BitRate(1)},
                      {.name = "two", .between = {"a", "b"}, .rate = BitRate(1)}};
  return s;
}

std::vector<std::string> lines(const Scenario& s, std::uint64_t seed) {
  std::vector<std::string> all;
  for (const FaultAction& action : plan_faults(s, seed))
    all.push_back(to_string(action.at) + " " + describe(action, s.topology));
  return all;
}

TEST(FaultPlan, UnrollsCutsAndFlapsInOrderOfTime) {
  Scenario s = two_hosts();
  Fault cut, flap, kill;
  cut.at = 5s;
  cut.what = CutFault{"all", 10s};
  flap.at = 1s;
  flap.what = FlapFault{.link = "two", .times = 2, .down = 100ms, .up = 200ms};
  kill.at = 2s;
  kill.what = KillFault{{"b", 1s}};
  s.faults = {cut, flap, kill};
  EXPECT_EQ(lines(s, 1), (std::vector<std::string>{"1 s cut link two", "1.10 s restore link two", "1.30 s cut link two",
                                                   "1.40 s restore link two", "2 s kill the agent of b",
                                                   "3 s start the agent of b", "5 s cut link one", "5 s cut link two",
                                                   "15 s restore link one", "15 s restore link two"}));
}

TEST(FaultPlan, AnAdapterFailsForAWhileOrForGood) {
  Scenario s = two_hosts();
  Fault a_while, for_good;
  a_while.at = 5s;
  a_while.what = RdmaFault{"a", 10s};
  for_good.at = 6s;
  for_good.what = RdmaFault{"b", {}};
  s.faults = {a_while, for_good};
  EXPECT_EQ(lines(s, 1), (std::vector<std::string>{"5 s fail the RDMA adapter of a", "6 s fail the RDMA adapter of b",
                                                   "15 s restore the RDMA adapter of a"}));
}

TEST(FaultPlan, EveryHostThatMatchesIsLostAndThatIsConfirmed) {
  Scenario s = two_hosts();
  s.topology.hosts["north-1"] = s.topology.hosts["north-2"] = {};
  Fault some;
  some.at = 5s;
  some.what = LoseFault{"north-*", 2s};
  s.faults = {some};
  EXPECT_EQ(lines(s, 1),
            (std::vector<std::string>{"5 s lose north-1 for good", "5 s lose north-2 for good",
                                      "7 s confirm that north-1 is lost", "7 s confirm that north-2 is lost"}));
}

TEST(FaultPlan, SitesAndPatternsSelectHostsAndLinks) {
  Scenario s = two_hosts();
  s.topology.hosts["north-1"].site = "north";
  s.topology.links.push_back({.name = "port-1", .between = {"north-1", "a"}});
  s.faults = {{1s, CutFault{"port-*", {}}}, {2s, PartitionFault{{"north-*"}, {}}}, {3s, LoseFault{"", 1s, "north"}}};
  EXPECT_EQ(lines(s, 1), (std::vector<std::string>{"1 s cut link port-1", "2 s cut link port-1",
                                                   "3 s lose north-1 for good", "4 s confirm that north-1 is lost"}));
}

TEST(FaultPlan, AHostIsShortOfMemoryForAWhileOrForGood) {
  Scenario s = two_hosts();
  Fault a_while, for_good;
  a_while.at = 5s;
  a_while.what = MemoryFault{"a", MiB(8), 10s};
  for_good.at = 6s;
  for_good.what = MemoryFault{"b", Bytes(0), {}};
  s.faults = {a_while, for_good};
  EXPECT_EQ(lines(s, 1), (std::vector<std::string>{"5 s leave 8 MiB of memory to the agent of a",
                                                   "6 s leave 0 B of memory to the agent of b",
                                                   "15 s give memory back to the agent of a"}));
}

TEST(FaultPlan, AHostLiesForAWhileOrForGood) {
  Scenario s = two_hosts();
  Fault a_while, for_good;
  a_while.at = 5s;
  a_while.what = ByzantineFault{"a", {0.1}, {Word::control}, 10s};
  for_good.at = 6s;
  for_good.what = ByzantineFault{.host = "b", .about = {}, .lasting = {}};
  s.faults = {a_while, for_good};
  EXPECT_EQ(lines(s, 1), (std::vector<std::string>{"5 s a lies", "6 s b lies", "15 s a is honest again"}));
}

TEST(FaultPlan, MemoryThatASeedDrawsIsBetweenNoneAndMuch) {
  Scenario s = two_hosts();
  Fault random;
  random.what = RandomFaults{
      .from = 1s, .until = 2s, .count_min = 1, .count_max = 4, .kinds = {RandomKind::memory}, .outage_max = 500ms};
  s.faults = {random};
  std::set<std::uint64_t> left;
  std::set<std::string> hosts;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const auto drawn = explicit_faults(s, seed);
    for (const Fault& fault : drawn.front()) {
      ASSERT_TRUE(fault.as<MemoryFault>());
      left.insert(fault.as<MemoryFault>()->left.value);
      hosts.insert(fault.as<MemoryFault>()->host);
      EXPECT_LE(*fault.as<MemoryFault>()->lasting, 500ms);
    }
  }
  EXPECT_EQ(*left.begin(), 0u);
  EXPECT_EQ(*left.rbegin(), MiB(256).value);
  EXPECT_EQ(left.size(), 14u);
  EXPECT_EQ(hosts.size(), 2u);
}

TEST(FaultPlan, RandomFaultsFollowTheSeedAndTheirBounds) {
  Scenario s = two_hosts();
  Fault random;
  random.what = RandomFaults{.from = 1s, .until = 2s, .count_min = 2, .count_max = 5, .kinds = {}, .outage_max = 500ms};
  s.faults = {random};
  std::set<std::vector<std::string>> different;
  std::set<std::string> kinds;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    EXPECT_EQ(lines(s, seed), lines(s, seed));
    different.insert(lines(s, seed));
    const auto plan = plan_faults(s, seed);
    EXPECT_GE(plan.size(), 4u);  // each has a begin and an end
    for (const FaultAction& action : plan) {
      EXPECT_GE(action.at, 1s);
      EXPECT_LE(action.at, 2500ms + 1ms);
      kinds.insert(describe(action, s.topology).substr(0, 4));
    }
  }
  EXPECT_GT(different.size(), 45u);
  EXPECT_EQ(kinds, (std::set<std::string>{"cras", "cut ", "kill", "rest", "star"}));
}

// What is cut comes back, and who is killed is started: a run with random faults can settle.
TEST(FaultPlan, RandomFaultsEnd) {
  Scenario s = two_hosts();
  Fault random;
  random.what = RandomFaults{.from = 0s, .until = 2s, .count_min = 5, .count_max = 5, .kinds = {}, .outage_max = 1s};
  s.faults = {random};
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    int cut = 0, dead = 0;
    for (const FaultAction& fault : plan_faults(s, seed)) {
      cut += std::holds_alternative<CutLink>(fault.action) - std::holds_alternative<RestoreLink>(fault.action);
      dead += std::holds_alternative<EndProcess>(fault.action) - std::holds_alternative<StartProcess>(fault.action);
    }
    EXPECT_EQ(cut, 0);
    EXPECT_EQ(dead, 0);
  }
}

// A failure can be told without the seed that drew it.
TEST(FaultPlan, ExplicitFaultsHaveTheSamePlanAsTheRandomOnesThatTheyStandFor) {
  Scenario s = two_hosts();
  Fault random, kill;
  random.what = RandomFaults{.from = 0s, .until = 2s, .count_min = 3, .count_max = 6, .kinds = {}, .outage_max = 1s};
  kill.at = 1s;
  kill.what = KillFault{{"a", 100ms}};
  s.faults = {random, kill, random};
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const auto faults = explicit_faults(s, seed);
    ASSERT_EQ(faults.size(), 3u);
    EXPECT_EQ(faults[1].size(), 1u);
    Scenario told = two_hosts();
    for (const auto& some : faults)
      for (const Fault& fault : some) {
        EXPECT_FALSE(fault.as<RandomFaults>());
        told.faults.push_back(fault);
      }
    EXPECT_EQ(lines(told, 99), lines(s, seed)) << seed;
  }
}

}  // namespace
}  // namespace dwcp::scenarios
