#include <gtest/gtest.h>

#include "cli/agent/staging.hpp"

namespace dwcp::cli {
namespace {

using namespace std::chrono_literals;

node::Plan plan_with(const std::vector<std::string>& states) {
  node::Plan plan;
  for (const std::string& state : states) {
    node::PlannedMove& move = plan.moves.emplace_back();
    move.uuid = std::to_string(plan.moves.size());
    move.state = node::MoveState::running;
    move.staging = state;
  }
  return plan;
}

TEST(StagingWait, EndsAtOnceWhenAllGuestsHaveSettled) {
  StagingWait wait;
  EXPECT_FALSE(wait.is_over(plan_with({}), 0s));
  EXPECT_TRUE(wait.is_over(plan_with({"ready", "not_ready", "deferred"}), 0s));
}

TEST(StagingWait, EndsAlthoughGuestsAreNeverReadyTogether) {
  StagingWait wait;
  EXPECT_FALSE(wait.is_over(plan_with({"ready", "catching_up"}), 0s));
  EXPECT_FALSE(wait.is_over(plan_with({"catching_up", "ready"}), 1h));
  EXPECT_FALSE(wait.is_over(plan_with({"ready", "catching_up"}), 1h + 59s));
  EXPECT_TRUE(wait.is_over(plan_with({"catching_up", "ready"}), 1h + 60s));
}

TEST(StagingWait, WaitsForAGuestThatHasNeverSettled) {
  StagingWait wait;
  for (const Duration elapsed : {0h, 1h}) EXPECT_FALSE(wait.is_over(plan_with({"ready", "catching_up"}), elapsed));
}

TEST(StagingWait, AnInterruptedGuestMustSettleAgain) {
  StagingWait wait;
  EXPECT_FALSE(wait.is_over(plan_with({"ready", "catching_up"}), 0s));
  EXPECT_FALSE(wait.is_over(plan_with({"catching_up", "ready"}), 1s));
  EXPECT_FALSE(wait.is_over(plan_with({"interrupted", "ready"}), 1h));
  EXPECT_FALSE(wait.is_over(plan_with({"catching_up", "ready"}), 2h));
  EXPECT_FALSE(wait.is_over(plan_with({"catching_up", "ready"}), 3h));
  EXPECT_FALSE(wait.is_over(plan_with({"ready", "catching_up"}), 4h));
}

}  // namespace
}  // namespace dwcp::cli
