// A cluster that has no majority, is slow, or says no.
#include <gmock/gmock.h>

#include <algorithm>

#include "tests/simulation/migration/verdicts/verdicts.hpp"

namespace dwcp::migration::test {
namespace {

TEST_F(Verdicts, WithoutAMajorityNoMigrationBegins) {
  TwoHosts& hosts = start();
  set_away(true, true);
  hosts.migrate();
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::rolled_back);
  EXPECT_THAT(hosts.report()->reason, testing::HasSubstr("quorum"));
  EXPECT_EQ(hosts.running(), 1u);
}

// It is copied on, and stopped when there is a majority again.
TEST_F(Verdicts, NoGuestIsStoppedForADecisionThatCannotBeMade) {
  Stage stage;
  stage.links = {sim::LinkOptions(sim::WireOptions{.rate = BitRate(20'000'000), .delay = 10ms})};
  TwoHosts& hosts = start(std::move(stage));
  hosts.migrate();
  ASSERT_TRUE(reach("migration.progress"));
  set_away(true, false);
  hosts.run_for(60s);
  EXPECT_EQ(hosts.count("migration.guest_stopped"), 0u);
  EXPECT_EQ(hosts.state(0), GuestState::running);
  EXPECT_GT(hosts.count("migration.policy"), 0u);
  set_away(false, false);
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::completed) << hosts.report()->reason;
  EXPECT_LT(hosts.report()->downtime, 1s);
}

TEST_F(Verdicts, WhatIsWaitedForIsTold) {
  TwoHosts& hosts = start();
  std::string note;
  hosts.agent(0).on_progress([&](const Progress& progress) { note = progress.note; });
  hosts.migrate();
  ASSERT_TRUE(reach("migration.asking"));
  set_away(true, true);
  hosts.run_for(12s);
  EXPECT_EQ(hosts.running(), 0u);
  for (std::size_t host : {0u, 1u}) {
    const auto open = hosts.agent(host).unsettled();
    ASSERT_EQ(open.size(), 1u);
    EXPECT_TRUE(open.front().decided);
    EXPECT_GT(open.front().majority_awaited, 10s);
  }
  EXPECT_THAT(note, testing::HasSubstr("waiting for quorum for 1"));
  set_away(false, false);
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.running(), 1u);
  EXPECT_TRUE(std::ranges::all_of(hosts.agent(0).unsettled(),
                                  [](const HandOver& over) { return over.majority_awaited == Duration(0); }));
  expect_one_life();
}

// The destination's cluster is there: it says how it was decided.
TEST_F(Verdicts, ASourceThatDoesNotReachTheClusterHearsOfTheVerdict) {
  TwoHosts& hosts = start();
  hosts.migrate();
  ASSERT_TRUE(reach("migration.asking"));
  set_away(true, false);
  ASSERT_TRUE(hosts.finish(10s));
  EXPECT_EQ(hosts.report()->outcome, Outcome::completed) << hosts.report()->reason;
  EXPECT_EQ(hosts.state(0), GuestState::absent);
  expect_one_life();
}

TEST_F(Verdicts, TheTimeOfADecisionIsForecast) {
  TwoHosts& near = start();
  near.migrate();
  ASSERT_TRUE(near.finish());
  const Duration quick = near.report()->downtime_predicted;
  hosts_.reset();
  court_ = Court();
  for (const NodeId& host : node) court_.line(host).delay = 60ms;
  TwoHosts& far = start();
  far.migrate();
  ASSERT_TRUE(far.finish());
  EXPECT_EQ(far.report()->outcome, Outcome::completed) << far.report()->reason;
  EXPECT_GE(far.report()->deciding, 120ms);
  EXPECT_GE(far.report()->downtime_predicted - quick, 100ms);
  EXPECT_GE(far.report()->downtime, far.report()->deciding);
}

TEST_F(Verdicts, AGuestThatIsAnothersByTheClustersWordStays) {
  TwoHosts& hosts = start();
  court_.give_to(NodeId("c"));
  hosts.migrate();
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::rolled_back);
  EXPECT_THAT(hosts.report()->reason, testing::HasSubstr("that of c"));
  EXPECT_EQ(hosts.state(0), GuestState::running);
  EXPECT_EQ(hosts.state(1), GuestState::absent);
}

}  // namespace
}  // namespace dwcp::migration::test
