// A copy that may miss writes of the guest never runs.
#include "tests/simulation/migration/flow/moves.hpp"

namespace dwcp::migration::flow_test {
namespace {

void await_attempt(Moves& moves, std::size_t number, Duration limit = 10s) {
  ASSERT_TRUE(moves.until([&] { return moves.from.out.size() == number; }, limit));
  moves.pass(1ms);
}

void fail_to_converge(Moves& moves) {
  const auto guest = moves.from.out.back().guest;
  const std::size_t attempts = moves.from.out.size();
  moves.pours(KiB(64));
  for (guest->is.remaining = MiB(16); moves.from.out.size() == attempts; ++guest->is.rounds) {
    ASSERT_LT(guest->is.rounds, 20U);
    moves.pass(3s);
  }
}

TEST(MissedWrites, RestartTheMigrationWithoutThrottling) {
  Moves moves(quick_line);
  moves.begin().is.may_miss_writes = true;
  await_attempt(moves, 2);
  EXPECT_GT(moves.from.out[0].throttle_max, 0U);
  EXPECT_EQ(moves.from.out[1].throttle_max, 0U);
  moves.stop_guest();
  moves.to.load();
  EXPECT_EQ(moves.end().outcome, Outcome::completed);
  EXPECT_THAT(moves.end().warnings, ElementsAre(HasSubstr("--throttle-max 0")));
}

TEST(MissedWrites, PreventTheHandOverOfACopyThatIsComplete) {
  for (const Duration lead : {1ms, 10ms, 20ms, 30ms, 40ms}) {  // also between two polls
    Moves moves(quick_line);
    moves.begin();
    moves.stop_guest();
    moves.pass(50ms + lead);
    moves.guest().is.may_miss_writes = true;
    moves.to.load();
    await_attempt(moves, 2);
    EXPECT_EQ(moves.from.states[vm], GuestState::running);
    EXPECT_THAT(moves.said("migration.decided"), IsEmpty());
  }
}

TEST(MissedWrites, KeepTheGuestRunningAndRestartOnlyAfterAnOutage) {
  Moves moves;
  moves.request.movement = Movement::post_copy;
  moves.request.policy.post_copy_on_demand = true;
  Leaving& guest = moves.begin();
  moves.pours(without_end);
  moves.pass(1s);
  moves.link->cut();
  moves.pass(5s);
  guest.is.may_miss_writes = true;
  moves.source->tuners.at(vm)({.post_copy = true});
  moves.pass(60s);
  EXPECT_EQ(moves.from.out.size(), 1U);
  EXPECT_FALSE(moves.report);
  moves.link->restore();
  await_attempt(moves, 2, 60s);
  EXPECT_EQ(guest.switched, 0U);
  EXPECT_EQ(guest.allowed.back(), Bytes(0));
}

TEST(MissedWrites, DoNotRollBackPostCopyOnceItHasBegun) {
  Moves moves(quick_line);
  moves.request.movement = Movement::post_copy;
  Leaving& guest = moves.begin();
  guest.is.rounds = 2;
  ASSERT_TRUE(moves.until([&] { return guest.switched == 1; }));
  guest.is.may_miss_writes = true;
  moves.pass(1s);
  EXPECT_EQ(moves.from.out.size(), 1U);
  EXPECT_FALSE(moves.report);
}

TEST(MissedWrites, LeaveTheRestartOnlyTheRestOfTheTimeout) {
  Moves moves;
  moves.request.policy.timeout = 10s;
  Leaving& guest = moves.begin();
  moves.pass(6s);
  guest.is.may_miss_writes = true;
  await_attempt(moves, 2);
  EXPECT_EQ(moves.end(6s).outcome, Outcome::rolled_back);
  EXPECT_EQ(moves.from.states[vm], GuestState::running);
}

TEST(MissedWrites, RollBackAfterTheTimeoutEvenIfTheGuestMayBePaused) {
  Moves moves;
  moves.request.policy = {.timeout = 1s, .on_timeout = OnTimeout::stop_guest};
  Leaving& guest = moves.begin();
  moves.pours(KiB(16));
  ASSERT_TRUE(moves.until([&] { return !guest.allowed.empty() && guest.allowed.back() == without_end; }));
  guest.is.may_miss_writes = true;
  EXPECT_EQ(moves.end().outcome, Outcome::rolled_back);
  EXPECT_THAT(moves.end().reason, HasSubstr("--throttle-max 0"));
  EXPECT_EQ(moves.from.out.size(), 1U);
  EXPECT_EQ(moves.from.states[vm], GuestState::running);
}

TEST(MissedWrites, AGuestThatNeedsThrottlingGetsItAndIsRolledBackIfTheyRecur) {
  Moves moves;
  moves.begin();
  for (std::size_t attempt = 1; attempt < 7; attempt += 2) {
    moves.guest().is.may_miss_writes = true;
    await_attempt(moves, attempt + 1);
    fail_to_converge(moves);
    ASSERT_EQ(moves.from.out.size(), attempt + 2);
    EXPECT_GT(moves.from.out.back().throttle_max, 0U);
  }
  moves.guest().is.may_miss_writes = true;
  EXPECT_EQ(moves.end().outcome, Outcome::rolled_back);
  EXPECT_THAT(moves.end().reason, HasSubstr("--throttle-max 0"));
  EXPECT_EQ(moves.from.states[vm], GuestState::running);
}

}  // namespace
}  // namespace dwcp::migration::flow_test
