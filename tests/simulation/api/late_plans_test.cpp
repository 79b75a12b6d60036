// Plans that take longer than forecast, among whole agents in a simulated network.
#include <gmock/gmock.h>

#include "tests/simulation/api/agents.hpp"

namespace dwcp::api {
namespace {

using namespace std::chrono_literals;
using test::Agents;
using test::Json;
using testing::HasSubstr;

// A host with four guests, which would go to `near` and `wide` in turns. Both paths were tried.
class LatePlans : public testing::Test {
 protected:
  LatePlans()
      : agents({{"full", "r1"}, {"near", "r1"}, {"wide", "r1"}},
               {{"vm-1", "full"}, {"vm-2", "full"}, {"vm-3", "full"}, {"vm-4", "full"}}, MiB(64)) {
    agents.decide_together();
    for (const std::string to : {"near", "wide"}) agents.ask("full", "POST", "/v1/guests/vm-1/forecast?to=" + to);
    planned = agents.ask("full", "POST", "/v1/plans", {{"evacuate", "full"}});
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
  EXPECT_THAT(first["reason"], HasSubstr("vm-1 was to be at near after"));
  EXPECT_GT(first["until_s"], planned["moves"][0]["over_s"]["most"]);
  EXPECT_EQ(first["forecast"], planned["forecast"]);
  EXPECT_EQ(first["moves"][0]["to"], "near");
  EXPECT_THAT(ended["forecast"], HasSubstr("the rest takes"));
  EXPECT_LE(ended["took_s"], ended["over_s"]["most"]) << "the new forecast holds";
  EXPECT_THAT(ended["moves"].dump(), HasSubstr("the way to near would take longer"));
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

}  // namespace
}  // namespace dwcp::api
