// When a plan is over, by what each of its moves takes.
#include "engine/node/plans/plan_times.hpp"

#include <gmock/gmock.h>

namespace dwcp::node {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using Ends = pba::MigrationForecast::Ends;

PlannedMove moving(std::string guest, std::string from, std::string to, unsigned wave = 1) {
  PlannedMove move;
  move.guest = std::move(guest);
  move.from = std::move(from);
  move.to = std::move(to);
  move.wave = wave;
  return move;
}
Foretold takes(Duration likely, Ends ends = Ends::yes) {
  Foretold said;
  pba::MigrationForecast& forecast = said.said.emplace();
  forecast.ends = ends;
  forecast.total_time = {likely / 2, likely, likely * 2};
  return said;
}
std::vector<Duration> likely(const Plan& plan) {
  std::vector<Duration> all;
  for (const PlannedMove& move : plan.moves) all.push_back(move.over ? move.over->likely : Duration(-1));
  return all;
}

Plan three() {
  Plan plan;
  plan.moves = {moving("one", "a", "b"), moving("two", "a", "b"), moving("three", "a", "c")};
  return plan;
}

TEST(PlanTurns, SpreadOverThePortsUnlessAGuestGoesFirst) {
  Plan plan;
  plan.moves = {moving("1", "a", "x"), moving("2", "a", "y"), moving("3", "b", "x"), moving("4", "b", "y")};
  const auto started = [&](const Turns& turns) {
    std::set<std::size_t> waiting{0, 1, 2, 3};
    std::set<std::size_t> going;
    return take_turns(plan, waiting, going, turns);
  };
  EXPECT_THAT(started({.total_max = 2}), ElementsAre(0, 3));
  EXPECT_THAT(started({.total_max = 2, .first = {"1", "2"}}), ElementsAre(0, 1));
}

TEST(PlanTimes, EachWaitsForItsTurnAndWavesForOneAnother) {
  Plan plan = three();
  plan.moves.push_back(moving("last", "d", "b", 2));
  const Turns turns{.outgoing_max = 2, .incoming_max = 8};
  EXPECT_THAT(moves_beside(plan, turns), ElementsAre(1, 0, 1, 0));
  tell_times(plan, {takes(60s), takes(20s), takes(30s), takes(10s)}, turns, {});
  EXPECT_THAT(likely(plan), ElementsAre(60s, 50s, 30s, 70s));
  ASSERT_TRUE(plan.over);
  EXPECT_EQ(plan.over->least, 35s);
  EXPECT_EQ(plan.over->most, 140s);
  EXPECT_EQ(plan.moves[0].arrives, Fits::yes);
  EXPECT_FALSE(plan.keeps) << "there is no deadline";
  EXPECT_THAT(plan.forecast, HasSubstr("70 s (35 s to 2:20 min)"));
}

TEST(PlanTimes, HostsTakeSoManyAtOnce) {
  Plan plan;
  plan.moves = {moving("one", "a", "c"), moving("two", "b", "c")};
  const Turns turns{.outgoing_max = 4, .incoming_max = 1};
  tell_times(plan, {takes(10s), takes(10s)}, turns, {});
  EXPECT_THAT(likely(plan), ElementsAre(10s, 20s));
}

TEST(PlanTimes, WhoIsLateIsNamedWithWhatWouldHelp) {
  Plan plan = three();
  const Turns turns{.outgoing_max = 1, .incoming_max = 8};
  tell_times(plan, {takes(10s), takes(10s), takes(100s)}, turns, 30s);
  EXPECT_EQ(plan.moves[0].arrives, Fits::yes);
  EXPECT_EQ(plan.moves[1].arrives, Fits::perhaps);
  EXPECT_EQ(plan.moves[2].arrives, Fits::no);
  EXPECT_EQ(plan.keeps, Fits::no);
  EXPECT_THAT(plan.forecast, HasSubstr("three does not meet the deadline"));
  EXPECT_THAT(plan.forecast, HasSubstr("--within 240s"));

  tell_times(plan, {takes(10s), takes(10s), takes(100s)}, turns, 10min);
  EXPECT_EQ(plan.keeps, Fits::yes);
  EXPECT_THAT(plan.forecast, HasSubstr("which is enough"));
  plan.stay.push_back({"large", "u", "no host has room for it", "a"});
  tell_times(plan, {takes(10s), takes(10s), takes(100s)}, turns, 10min);
  EXPECT_EQ(plan.keeps, Fits::no) << "the host is not empty then";
}

TEST(PlanTimes, WhoNeverArrivesIsToldHow) {
  Plan plan = three();
  Foretold never = takes(60s, Ends::no);
  Remedy remedy;
  remedy.option = "--post-copy";
  never.remedies.push_back(remedy);
  tell_times(plan, {takes(10s), never, takes(10s)}, {}, {});
  EXPECT_EQ(plan.moves[1].arrives, Fits::no);
  EXPECT_THAT(plan.moves[1].doubt, HasSubstr("dwcp migrate two --to b --post-copy"));
  EXPECT_THAT(plan.forecast, HasSubstr("two does not arrive"));
}

TEST(PlanTimes, WhatIsNotKnownIsNotTold) {
  Plan plan = three();
  plan.moves.push_back(moving("last", "d", "b", 2));
  Foretold unknown;
  unknown.unknown = {"what the path to 'b' carries: nothing was sent there"};
  tell_times(plan, {takes(10s), unknown, takes(10s), takes(10s)}, {.outgoing_max = 2, .incoming_max = 8}, 60s);
  EXPECT_THAT(likely(plan), ElementsAre(10s, Duration(-1), 10s, Duration(-1)));
  EXPECT_FALSE(plan.over);
  EXPECT_FALSE(plan.moves[1].arrives);
  EXPECT_FALSE(plan.keeps);
  EXPECT_THAT(plan.forecast, HasSubstr("nothing was sent there"));
}

}  // namespace
}  // namespace dwcp::node
