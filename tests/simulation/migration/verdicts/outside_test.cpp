// Hosts that ask a cluster, beside others that do not, or no longer do.
#include <gmock/gmock.h>

#include "tests/simulation/migration/verdicts/verdicts.hpp"

namespace dwcp::migration::test {
namespace {

// The cluster forgets a guest before it can run where nobody answers for it, and hears of one that comes.
TEST_F(Verdicts, AGuestThatLeavesTheClusterIsForgottenAndOneThatComesIsClaimed) {
  without_ = {node[1]};
  TwoHosts& hosts = start();
  hosts.migrate();
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::completed) << hosts.report()->reason;
  EXPECT_EQ(hosts.count("migration.asking"), 0u);
  EXPECT_EQ(court_.owner().text, "");
  hosts.migrate({}, 1);
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::completed) << hosts.report()->reason;
  hosts.run_for(1s);
  EXPECT_EQ(court_.owner(), node[0]);
  expect_one_life();
  expect_settled();
}

// It was forgotten, and stays all the same.
TEST_F(Verdicts, AGuestThatDoesNotLeaveTheClusterAfterAllIsClaimedAgain) {
  without_ = {node[1]};
  TwoHosts& hosts = start();
  court_.give_to(node[0]);
  hosts.migrate();
  ASSERT_TRUE(reach("migration.prepared"));
  court_.line(node[0]).deaf = true;
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::rolled_back);
  EXPECT_EQ(hosts.state(0), GuestState::running);
  EXPECT_TRUE(court_.was_forgotten());
  court_.line(node[0]).deaf = false;
  hosts.run_for(10s);
  EXPECT_EQ(court_.owner(), node[0]);
  expect_one_life();
  expect_settled();
}

// The agent was told of a cluster when it asked, and is not any more: the two journals settle it.
class ClusterIsGone : public Verdicts, public ::testing::WithParamInterface<const char*> {};
INSTANTIATE_TEST_SUITE_P(Moments, ClusterIsGone,
                         ::testing::Values("migration.prepared", "migration.asking", "migration.asked",
                                           "migration.decided", "migration.owner"),
                         [](const auto& test) { return std::string(test.param).substr(10); });

TEST_P(ClusterIsGone, BothHostsSettleItByThemselves) {
  TwoHosts& hosts = start();
  hosts.migrate();
  ASSERT_TRUE(reach(GetParam()));
  for (std::size_t host : {0u, 1u}) hosts.kill(host);
  without_ = {node[0], node[1]};
  for (std::size_t host : {0u, 1u}) hosts.restart(host);
  hosts.run_for(60s);
  EXPECT_EQ(hosts.running(), 1u);
  EXPECT_LE(hosts.running_max(), 1u);
  EXPECT_EQ(hosts.differences_at_hand_over(), 0u);
  expect_settled();
  if (std::string_view(GetParam()) == "migration.asking") {
    EXPECT_GT(hosts.count("migration.without_cluster"), 0u);
  }
}

// Both write to its disk: what the dead host may have written belongs to no memory that is left.
TEST_F(Verdicts, AGuestThatMayHaveRunOnADeadHostIsNotContinuedOverSharedDisks) {
  Stage stage;
  stage.shared_disks = std::make_shared<model::Storage>();
  stage.guest.disks = {{.name = "vda", .size = MiB(16), .shared = true}};
  TwoHosts& hosts = start(std::move(stage));
  hosts.migrate();
  ASSERT_TRUE(reach("migration.owner"));
  hosts.power_off(1);
  hosts.run_for(5s);
  EXPECT_EQ(hosts.state(0), GuestState::paused);
  court_.bury(node[1]);
  ASSERT_TRUE(hosts.finish(2min));
  EXPECT_EQ(hosts.report()->outcome, Outcome::guest_ended);
  EXPECT_THAT(hosts.report()->reason, testing::HasSubstr("restarted"));
  EXPECT_EQ(hosts.state(0), GuestState::absent);
  EXPECT_EQ(court_.owner(), node[1]);  // whose guests the cluster may start elsewhere
  expect_settled();
}

// Nor what a dead source had sent without having asked for more: the guest may have run on there, and have written.
TEST_F(Verdicts, AGuestThatItsDeadSourceDidNotGiveAwayIsNotContinuedOverSharedDisks) {
  Stage stage;
  stage.shared_disks = std::make_shared<model::Storage>();
  stage.guest.disks = {{.name = "vda", .size = MiB(16), .shared = true}};
  TwoHosts& hosts = start(std::move(stage));
  hosts.migrate();
  ASSERT_TRUE(reach("migration.prepared"));
  hosts.power_off(0);
  hosts.run_for(5s);
  EXPECT_EQ(hosts.state(1), GuestState::paused);
  court_.bury(node[0]);
  hosts.run_for(30s);
  EXPECT_EQ(hosts.state(1), GuestState::absent);
  EXPECT_EQ(court_.owner(), node[0]);  // as above
  expect_one_life();
  expect_settled();
}

TEST_F(Verdicts, AGuestThatMayHaveRunOnADeadHostGoesOnWhereItsCopyIsWhole) {
  TwoHosts& hosts = start();
  hosts.migrate();
  ASSERT_TRUE(reach("migration.owner"));
  hosts.power_off(1);
  hosts.run_for(5s);
  court_.bury(node[1]);
  ASSERT_TRUE(hosts.finish(2min));
  EXPECT_EQ(hosts.report()->outcome, Outcome::rolled_back);
  EXPECT_THAT(hosts.report()->reason, testing::HasSubstr("resumes here"));
  EXPECT_EQ(hosts.state(0), GuestState::running);
  EXPECT_EQ(court_.owner(), node[0]);
  expect_settled();
}

}  // namespace
}  // namespace dwcp::migration::test
