// A round is judged once, however often the migration is looked at while it lasts.
#include <gtest/gtest.h>

#include "engine/migration/source/convergence/convergence.hpp"

namespace dwcp::migration {
namespace {

using namespace std::chrono_literals;
using Kind = Decision::Kind;

// A guest of which as much is dirty after each round, far more than fits into a downtime.
class Hopeless {
 public:
  explicit Hopeless(const Policy& policy) : convergence_(policy, 15ms, GiB(1)) {}

  // What is decided in so many looks at one round, without those that change nothing.
  std::vector<Kind> decisions_in(unsigned round, int looks) {
    std::vector<Kind> decisions;
    for (int i = 0; i < looks; ++i) {
      now_.time += 100ms;
      now_.wire_bytes_acked += bytes_in(100ms, now_.link);
      now_.wire_bytes_made = now_.guest_bytes_read = now_.wire_bytes_acked;
      now_.rounds = round;
      const Decision decision = convergence_.decide(now_);
      last_ = decision;
      if (decision.kind == Kind::throttle) now_.throttle_percent = decision.throttle_percent;
      if (decision.kind != Kind::go_on) decisions.push_back(decision.kind);
    }
    return decisions;
  }
  unsigned throttle() const { return now_.throttle_percent; }
  double room_for_hot() const { return static_cast<double>(last_.room_for_hot.value); }
  double may_leave() const { return static_cast<double>(last_.switchover_limit.value); }
  void writes(BitRate rate) { now_.dirty_rate = rate; }
  void leaves(Bytes dirty) { now_.remaining = dirty; }

 private:
  Convergence convergence_;
  Decision last_;
  Measurement now_{.time = TimePoint{},
                   .remaining = MiB(512),
                   .dirty_rate = BitRate(900'000'000),
                   .link = BitRate(800'000'000),
                   .rtt = 20ms};
};

TEST(Rounds, SeveralLooksInOneRoundAreOneRound) {
  Hopeless guest(Policy{.throttle_max = 50});
  EXPECT_TRUE(guest.decisions_in(2, 20).empty());
  EXPECT_TRUE(guest.decisions_in(3, 20).empty()) << "one round without progress is no reason yet";
  EXPECT_EQ(guest.decisions_in(4, 20), std::vector{Kind::throttle});
  const unsigned first = guest.throttle();
  EXPECT_TRUE(guest.decisions_in(5, 20).empty());
  EXPECT_EQ(guest.decisions_in(6, 20), std::vector{Kind::throttle});
  EXPECT_GT(guest.throttle(), first);
}

TEST(Rounds, OneThatMakesProgressStartsTheCountAnew) {
  Hopeless guest(Policy{.throttle_max = 50});
  guest.decisions_in(2, 5);
  EXPECT_TRUE(guest.decisions_in(3, 5).empty());
  guest.leaves(MiB(300));
  EXPECT_TRUE(guest.decisions_in(4, 5).empty());
  EXPECT_TRUE(guest.decisions_in(5, 5).empty()) << "the first without progress since";
  EXPECT_EQ(guest.decisions_in(6, 5), std::vector{Kind::throttle});
}

TEST(Rounds, ThoseThatAreLargerAndSmallerByTurnsMakeNoProgress) {
  Hopeless guest(Policy{.throttle_max = 50});
  guest.decisions_in(2, 5);
  guest.leaves(MiB(600));
  EXPECT_TRUE(guest.decisions_in(3, 5).empty());
  guest.leaves(MiB(512));
  EXPECT_EQ(guest.decisions_in(4, 5), std::vector{Kind::throttle});
}

TEST(Rounds, AGuestThatGetsThereSlowlyIsThrottledWhereItMayBeAndNeverGivenUp) {
  for (const unsigned most : {0u, 50u}) {
    Hopeless guest(Policy{.throttle_max = most});
    for (unsigned round = 2, dirty = 512; round < 8; ++round, dirty = dirty * 87 / 100) {
      guest.leaves(MiB(dirty));
      for (const Kind kind : guest.decisions_in(round, 5)) EXPECT_EQ(kind, Kind::throttle);
    }
    EXPECT_EQ(guest.throttle() > 0, most > 0);
  }
}

constexpr double fits = 0.255 * 100e6;

TEST(Rounds, HotPagesHaveRoomOnceOneDoesNotFitAndLessWhenOneDoes) {
  Hopeless guest(Policy{});
  guest.leaves(MiB(20));
  guest.decisions_in(2, 2);
  EXPECT_EQ(guest.room_for_hot(), 0);
  EXPECT_NEAR(guest.may_leave(), fits, 1e3);
  guest.leaves(MiB(120));
  guest.decisions_in(3, 2);
  EXPECT_NEAR(guest.room_for_hot(), 0.7 * fits, 1e3);
  guest.leaves(MiB(5));
  guest.decisions_in(4, 2);
  EXPECT_NEAR(guest.room_for_hot(), 0.3 * fits, 1e3);
  EXPECT_NEAR(guest.may_leave(), 0.5 * fits, 1e3) << "more than waits, or it would never stop";
  guest.writes(BitRate(100'000'000));
  guest.decisions_in(5, 2);
  EXPECT_EQ(guest.room_for_hot(), 0) << "it is soon there, with next to nothing left";
}

TEST(Rounds, AGuestThatMayNotBeThrottledHasAllOfItsDowntimeThoughHotPagesWait) {
  Hopeless guest(Policy{.throttle_max = 0});
  guest.decisions_in(2, 2);
  EXPECT_GT(guest.room_for_hot(), 0);
  EXPECT_NEAR(guest.may_leave(), fits, 1e3);
}

TEST(Rounds, AGuestThatWritesLittleRunsOnUntilTheBulkHasArrived) {
  for (const BitRate writes : {BitRate(8'000'000), BitRate(700'000'000)}) {
    Convergence convergence(Policy{}, 15ms);
    Measurement now{.time = TimePoint{}, .rounds = 2, .dirty_rate = writes, .link = BitRate(800'000'000), .rtt = 100ms};
    now.wire_bytes_acked = MiB(64);
    now.wire_bytes_made = now.guest_bytes_read = MiB(72);  // on its way; nothing of it waits
    EXPECT_EQ(convergence.decide(now).switchover_limit == Bytes(0), writes < now.link / 2);
    now.time += 100ms;
    now.wire_bytes_acked = MiB(72);
    now.wire_bytes_made = now.guest_bytes_read = MiB(76);
    EXPECT_GT(convergence.decide(now).switchover_limit, Bytes(0)) << "nobody waits for what it has written since";
  }
}

// Also where that is between two steps.
TEST(Rounds, AGuestIsThrottledAsFarAsItMayBeAndNoFurther) {
  for (const unsigned most : {15u, 45u, 99u}) {
    Hopeless guest(Policy{.throttle_max = most, .when_not_converging = WhenNotConverging::go_on});
    for (unsigned round = 2; round < 40; ++round) guest.decisions_in(round, 5);
    EXPECT_EQ(guest.throttle(), most);
  }
}

TEST(Rounds, TheyAreGivenUpByTheirNumberAndNotByThatOfLooks) {
  Hopeless guest(Policy{.throttle_max = 0, .when_not_converging = WhenNotConverging::cancel});
  EXPECT_TRUE(guest.decisions_in(2, 50).empty());
  EXPECT_TRUE(guest.decisions_in(3, 50).empty());
  EXPECT_EQ(guest.decisions_in(4, 5), std::vector{Kind::cancel});
}

}  // namespace
}  // namespace dwcp::migration
