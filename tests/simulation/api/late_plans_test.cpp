// Plans that take longer than forecast, among whole agents in a simulated network.
#include <gmock/gmock.h>

#include <set>

#include "tests/simulation/api/agents.hpp"

namespace dwcp::api {
namespace {

using namespace std::chrono_literals;
using test::Agents;
using test::Json;
using testing::HasSubstr;

class LatePlan : public testing::Test {
 protected:
  LatePlan(const std::vector<Agents::HostWanted>& hosts, const std::map<std::string, std::string>& guests)
      : agents(hosts, guests, MiB(64)) {
    agents.decide_together();
  }
  void try_paths(const std::string& guest) {
    const std::string from = agents.host_of(guest);
    for (const std::string to : {"near", "wide"})
      if (to != from) agents.ask(from, "POST", "/v1/guests/" + guest + "/forecast?to=" + to);
    agents.run_for(3s);
  }
  void plan(const Json& order) {
    planned = agents.ask("full", "POST", "/v1/plans", order);
    at = "/v1/plans/" + planned["id"].get<std::string>();
  }
  Json run() {
    agents.ask("full", "POST", at + "/run");
    return to_its_end();
  }
  // As another host has heard of it.
  Json to_its_end() {
    for (int i = 0; i < 600 && agents.ask("full", "GET", at)["took_s"].is_null(); ++i) agents.run_for(1s);
    agents.run_for(3s);
    const Json heard = agents.ask("wide", "GET", "/v1/plans")["plans"].at(0);
    EXPECT_EQ(heard["earlier"].size(), agents.ask("full", "GET", at)["earlier"].size());
    return heard;
  }
  void expect_all_at(const std::string& host, const Json& plan) const {
    ASSERT_EQ(plan["moves"].size(), 4u) << plan;
    for (const Json& move : plan["moves"]) {
      EXPECT_EQ(move["state"], "completed") << plan;
      EXPECT_EQ(agents.host_of(move["guest"]), host);
      EXPECT_EQ(agents.moves_of(move["guest"]), 1u);
    }
  }

  Agents agents;
  Json planned;
  std::string at;
};

// A host with four guests, which would go to `near` and `wide` in turns. Both paths were tried.
class LatePlans : public LatePlan {
 protected:
  LatePlans()
      : LatePlan({{"full", "r1"}, {"near", "r1"}, {"wide", "r1"}},
                 {{"vm-1", "full"}, {"vm-2", "full"}, {"vm-3", "full"}, {"vm-4", "full"}}) {
    try_paths("vm-1");
    plan({{"evacuate", "full"}});
  }
};

TEST_F(LatePlans, OneThatKeepsToItsForecastIsDoneAsPlanned) {
  const Json ended = run();
  EXPECT_EQ(ended["earlier"].size(), 0u) << ended;
  EXPECT_EQ(ended["over_s"], planned["over_s"]);
  EXPECT_GE(ended["took_s"], planned["over_s"]["least"]);
  EXPECT_LE(ended["took_s"], planned["over_s"]["most"]);
  for (std::size_t i = 0; i < 4; ++i) {
    EXPECT_EQ(ended["moves"][i]["to"], planned["moves"][i]["to"]);
    EXPECT_LE(ended["moves"][i]["took_s"], ended["took_s"]);
  }
}

TEST_F(LatePlans, GuestsGoElsewhereWhenAPathHasBecomeSlow) {
  ASSERT_EQ(planned["moves"][0]["to"], "near");
  agents.set_rate("near", BitRate(2'000'000));  // each would take minutes
  const Json ended = run();
  expect_all_at("wide", ended);
  EXPECT_LT(ended["took_s"], 60);
  ASSERT_GE(ended["earlier"].size(), 1u);
  const Json& first = ended["earlier"][0];
  EXPECT_THAT(first["reason"], HasSubstr("vm-1 was expected at near after"));
  EXPECT_GT(first["until_s"], planned["moves"][0]["over_s"]["most"]);
  EXPECT_EQ(first["forecast"], planned["forecast"]);
  EXPECT_EQ(first["moves"][0]["to"], "near");
  EXPECT_THAT(ended["forecast"], HasSubstr("the rest takes"));
  EXPECT_LE(ended["took_s"], ended["over_s"]["most"]) << "the new forecast holds";
  EXPECT_THAT(ended["moves"].dump(), HasSubstr("migrating to near would take longer"));
}

TEST_F(LatePlans, AGuestDoesNotWaitForAHostThatIsCutOff) {
  agents.ask("full", "POST", at + "/run");
  agents.run_for(500ms);
  agents.cut("near");
  const Json ended = to_its_end();
  expect_all_at("wide", ended);
  EXPECT_LT(ended["took_s"], 60);
}

TEST_F(LatePlans, NothingIsCalledOffWhenAllPathsAreSlower) {
  agents.set_rate("full", BitRate(20'000'000));
  const Json ended = run();
  EXPECT_GE(ended["earlier"].size(), 1u);
  EXPECT_LE(ended["earlier"].size(), 3u);
  const Json migrations = agents.ask("full", "GET", "/v1/migrations")["migrations"];
  EXPECT_EQ(migrations.size(), 4u) << ended;
  for (const Json& move : ended["moves"]) EXPECT_EQ(move["state"], "completed") << ended;
}

TEST_F(LatePlans, OneThatWasPlannedAgainIsCalledOffLikeAnyOther) {
  agents.set_rate("full", BitRate(10'000'000));
  agents.ask("full", "POST", at + "/run");
  ASSERT_TRUE(agents.until([&] { return !agents.told("plans.planned_again").empty(); }, 1min));
  agents.ask("full", "DELETE", at);
  const Json ended = to_its_end();
  EXPECT_EQ(ended["state"], "cancelled");
  for (const Json& move : ended["moves"]) {
    EXPECT_EQ(move["state"], "cancelled") << ended;
    EXPECT_EQ(agents.host_of(move["guest"]), "full");
  }
}

// Two guests on each host of a rack.
class LatePlansOfRacks : public LatePlan {
 protected:
  LatePlansOfRacks()
      : LatePlan({{"full", "r1"}, {"next", "r1"}, {"near", "r2"}, {"wide", "r2"}},
                 {{"vm-1", "full"}, {"vm-2", "full"}, {"vm-3", "next"}, {"vm-4", "next"}}) {
    try_paths("vm-1");
    try_paths("vm-3");
  }
};

TEST_F(LatePlansOfRacks, GuestsOfAllItsHostsGoElsewhere) {
  plan({{"evacuate_rack", "r1"}});
  agents.set_rate("near", BitRate(2'000'000));
  const Json ended = run();
  expect_all_at("wide", ended);
  EXPECT_GE(ended["earlier"].size(), 1u);
  EXPECT_LT(ended["took_s"], 90);
}

TEST(Evacuations, DoNotCountAHostAsDrainedThatHasDiedMeanwhile) {
  Agents agents({{"full", "r1", GiB(2), true}, {"empty", "r1", GiB(2), true}, {"wide", "r2", GiB(2), true}},
                {{"vm", "full"}}, MiB(16));
  agents.decide_together();
  const Json order = {{"evacuate_rack", "r1"}, {"migration", {{"stage", true}}}};
  const Json planned = agents.ask("full", "POST", "/v1/plans", order);
  const std::string plan = "/v1/plans/" + planned["id"].get<std::string>();
  agents.ask("full", "POST", plan + "/run");
  agents.run_for(3s);
  agents.kill("empty");
  agents.run_for(2min);
  agents.ask("full", "POST", plan + "/switchover", Json::object());
  ASSERT_TRUE(agents.until([&] { return agents.host_of("vm") == "wide"; }, 10min));
  agents.run_for(15s);
  const Json ended = agents.ask("full", "GET", plan);
  EXPECT_EQ(ended["silent_hosts"], Json::array({"empty"})) << ended;
}

TEST_F(LatePlansOfRacks, ALaterWaveStillWaitsForThoseThatMakeRoom) {
  for (const std::string rule : {"keep vm-1 in next", "apart vm-1 vm-3"})
    agents.ask("full", "POST", "/v1/rules", {{"rule", rule}});
  plan({{"evacuate", "full"}});
  ASSERT_EQ(planned["moves"].back()["guest"], "vm-1");
  ASSERT_EQ(planned["moves"].back()["wave"], 2);
  agents.set_rate("next", BitRate(20'000'000));
  agents.ask("full", "POST", at + "/run");
  ASSERT_TRUE(agents.until([&] { return agents.host_of("vm-1") == "next"; }, 5min))
      << agents.ask("full", "GET", at)["stay"];
  EXPECT_THAT(agents.host_of("vm-3"), testing::AnyOf("near", "wide"));
  const Json ended = to_its_end();
  EXPECT_GE(ended["earlier"].size(), 1u);
  EXPECT_EQ(ended["moves"].size(), 3u);
  for (const Json& move : ended["moves"]) EXPECT_EQ(agents.moves_of(move["guest"]), 1u) << move["guest"];
}

TEST_F(LatePlansOfRacks, RebalancingMendsItsRuleHoweverLate) {
  agents.ask("full", "POST", "/v1/rules", {{"rule", "apart vm-*"}});
  plan({{"rebalance", true}});
  ASSERT_EQ(planned["moves"].size(), 2u);
  agents.set_rate("near", BitRate(10'000'000));
  const Json ended = run();
  EXPECT_GE(ended["earlier"].size(), 1u);
  std::set<std::string> hosts;
  for (const std::string guest : {"vm-1", "vm-2", "vm-3", "vm-4"}) {
    hosts.insert(agents.host_of(guest));
    EXPECT_LE(agents.moves_of(guest), 1u);
  }
  EXPECT_THAT(hosts, testing::ElementsAre("full", "near", "next", "wide"));
}

}  // namespace
}  // namespace dwcp::api
