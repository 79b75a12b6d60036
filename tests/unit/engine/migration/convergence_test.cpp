#include "engine/migration/source/convergence/convergence.hpp"

#include <gtest/gtest.h>

#include "engine/migration/source/convergence/disk_lag.hpp"

namespace dwcp::migration {
namespace {

using namespace std::chrono_literals;

// A path that acknowledges at `rate`, looked at every 100 ms, with half of each dirty byte on the wire.
class Path {
 public:
  Path(Convergence& convergence, BitRate rate) : convergence_(convergence), rate_(rate) {}

  Decision look(unsigned rounds, Bytes remaining, BitRate dirty_rate, unsigned throttle = 0) {
    m_.time += 100ms;
    m_.wire_bytes_acked += bytes_in(100ms, rate_);
    m_.wire_bytes_made = m_.wire_bytes_acked;
    m_.guest_bytes_read = m_.wire_bytes_made * 2;
    m_.rounds = rounds;
    m_.link = rate_;
    m_.remaining = remaining;
    m_.dirty_rate = dirty_rate;
    m_.throttle_percent = throttle;
    return convergence_.decide(m_);
  }

 private:
  Convergence& convergence_;
  BitRate rate_;
  Measurement m_{.time = TimePoint{}, .rtt = 20ms};
};

TEST(Convergence, RoundsThatPassBetweenTwoLooksCountAsOne) {
  Convergence c(Policy{.when_not_converging = WhenNotConverging::cancel}, 15ms);
  Path path(c, BitRate(25'000'000));
  path.look(1, MiB(8), BitRate(20'000'000));
  path.look(2, MiB(4), BitRate(20'000'000));
  EXPECT_NE(path.look(33, MiB(2), BitRate(20'000'000)).kind, Decision::Kind::cancel);
}

TEST(Convergence, SaysOnceThatPathAndHypervisorsAloneTakeTheDowntime) {
  Convergence c(Policy{.downtime_max = 30ms}, 15ms);  // and 1.5 x 20 ms
  Path path(c, BitRate(1'000'000'000));
  const Decision first = path.look(1, MiB(1), BitRate(0));
  EXPECT_NE(first.reason.find("round trips and the hypervisors alone take 45 ms"), std::string::npos) << first.reason;
  const Decision second = path.look(1, MiB(1), BitRate(0));
  EXPECT_EQ(second.reason, "");
  EXPECT_NEAR(static_cast<double>(second.switchover_limit.value), 0.03 * 250e6, 1e3);  // still moves on
}

TEST(Convergence, DisksThatAreBehindCountAsDowntimeAndGoFirstOnceTheBulkIsOver) {
  Convergence c(Policy{.downtime_max = 300ms}, 10ms);
  Measurement now{
      .time = TimePoint{}, .rounds = 1, .remaining = GiB(1), .link = BitRate(800'000'000), .disks_take = 1s};
  EXPECT_FALSE(c.decide(now).disks_first);
  now.remaining = MiB(1);
  const Decision behind = c.decide(now);
  EXPECT_TRUE(behind.disks_first);
  EXPECT_EQ(behind.switchover_limit, Bytes(0));
  EXPECT_GT(behind.downtime_predicted, 1s);
  now.disks_take = 90ms;
  const Decision near = c.decide(now);
  EXPECT_FALSE(near.disks_first);
  EXPECT_NEAR(static_cast<double>(near.switchover_limit.value), 0.2 * 100e6, 1e3);
}

TEST(Convergence, TheDefaultLimitIsNotExtendedForTheTimeInWhichTheFirstRoundDrains) {
  Convergence c(Policy{}, 150ms);
  const BitRate link(100'000'000);
  const Bytes bulk = bytes_in(1s, link);
  Measurement now{.time = TimePoint{}, .rounds = 2, .remaining = bytes_in(150ms, link), .link = link, .rtt = 50ms};
  now.guest_bytes_read = now.wire_bytes_made = bulk;
  for (; now.wire_bytes_acked < bulk; now.wire_bytes_acked += bytes_in(50ms, link), now.time += 50ms) c.decide(now);
  EXPECT_LT(c.decide(now).switchover_limit, now.remaining);
  for (int look = 0; look < 10; ++look, ++now.rounds, now.time += 50ms) c.decide(now);
  EXPECT_GE(c.decide(now).switchover_limit, now.remaining);
}

TEST(Convergence, NoPagesOfAQuietGuestAreHeldBackFromAnIdlePath) {
  const auto room_at = [](BitRate dirty_rate) {
    Convergence c(Policy{}, 150ms, MiB(64));
    return Path(c, BitRate(100'000'000)).look(2, MiB(4), dirty_rate).room_for_hot;
  };
  EXPECT_EQ(room_at(BitRate(5'000'000)), Bytes(0));
  EXPECT_GT(room_at(BitRate(200'000'000)), Bytes(0));
}

TEST(Convergence, AQuietGuestIsNotPausedWhileItsLastChunksAreStalled) {
  Convergence c(Policy{.downtime_max = 300ms}, 10ms);
  Measurement now{.time = TimePoint{},
                  .rounds = 1,
                  .guest_bytes_read = MiB(100),
                  .wire_bytes_made = MiB(100),
                  .wire_bytes_acked = MiB(98),
                  .link = BitRate(220'000'000),
                  .rtt_min = 30ms};
  for (int look = 0; look < 10; ++look, now.time += 50ms) c.decide(now);
  now.wire_bytes_acked = MiB(100) - KiB(500);  // 19 ms at the link's rate
  EXPECT_EQ(c.decide(now).switchover_limit, Bytes(0));
  now.wire_bytes_acked = MiB(100);
  EXPECT_GT(c.decide(now).switchover_limit, Bytes(0));
}

TEST(DiskLag, DisksThatStandStillAreNotWaitedFor) {
  DiskLag lag;
  const TimePoint begin = TimePoint{} + 10s;
  EXPECT_TRUE(lag.moves(MiB(1), begin));
  EXPECT_TRUE(lag.moves(MiB(1), begin + 100ms));
  EXPECT_FALSE(lag.moves(MiB(1), begin + 300ms));
  EXPECT_TRUE(lag.moves(MiB(2), begin + 400ms));
}

TEST(DiskLag, OnlyTimeInWhichDisksHoldItUpWithoutProgressCounts) {
  DiskLag lag;
  EXPECT_EQ(lag.look(MiB(8), true, TimePoint{} + 1s, true), 0s);
  EXPECT_EQ(lag.look(MiB(9), true, TimePoint{} + 3s, true), 2s);
  EXPECT_EQ(lag.look(MiB(9), false, TimePoint{} + 60s, true), 2s);
  EXPECT_EQ(lag.look(MiB(8), true, TimePoint{} + 61s, true), 3s);
  EXPECT_EQ(lag.look(MiB(7), true, TimePoint{} + 62s, true), 0s);
}

TEST(DiskLag, ALongCatchingUpIsProgressAlthoughTheFirstCopyCameNearer) {
  DiskLag lag;
  EXPECT_EQ(lag.look(KiB(64), true, TimePoint{} + 1s, false), 0s);
  for (int minute = 1; minute <= 5; ++minute)
    EXPECT_EQ(lag.look(GiB(6 - minute), true, TimePoint{} + minute * 60s, true), 0s);
}

TEST(Convergence, SlowHypervisorsLeavePagesAThirdOfWhatTheyTake) {
  Convergence c(Policy{.downtime_max = 300ms}, 600ms);
  Path path(c, BitRate(1'000'000'000));
  path.look(1, MiB(1), BitRate(0));
  EXPECT_NEAR(static_cast<double>(path.look(1, MiB(1), BitRate(0)).switchover_limit.value), 0.2 * 250e6, 1e3);
}

TEST(Convergence, LimitIsWhatFitsIntoTheDowntime) {
  Convergence c(Policy{.downtime_max = 300ms}, 15ms);
  Path path(c, BitRate(800'000'000));  // 100 MB/s on the wire, 200 MB/s of guest memory
  path.look(1, MiB(64), BitRate(0));
  const Decision d = path.look(1, MiB(64), BitRate(0));
  EXPECT_EQ(d.goodput, BitRate(800'000'000));
  // 300 ms - 15 ms - 1.5 x 20 ms = 255 ms at 200 MB/s
  EXPECT_NEAR(static_cast<double>(d.switchover_limit.value), 51e6, 1e3);
  EXPECT_NEAR(to_seconds(d.downtime_predicted), 0.045 + static_cast<double>(MiB(64).value) / 200e6, 1e-3);
  // Until it can begin, the line fills up.
  EXPECT_NEAR(to_seconds(d.downtime_at_limit), 0.34, 1e-3);
}

// A measurement of a path of 100 MB/s and 100 ms, of which `under_way` is unacknowledged.
Measurement wide_area(Bytes under_way) {
  Measurement m{.time = TimePoint{}, .rounds = 2, .link = BitRate(800'000'000), .rtt = 190ms, .rtt_min = 100ms};
  m.wire_bytes_acked = MiB(64);
  m.wire_bytes_made = m.wire_bytes_acked + under_way;
  m.guest_bytes_read = m.wire_bytes_made;
  return m;
}

TEST(Convergence, BesideOtherMigrationsLittleOfTheFirstRoundIsLeftForThePause) {
  const auto limit_in_round = [](unsigned round) {
    Convergence c(Policy{.downtime_max = 300ms}, 20ms);
    const Measurement now{.time = TimePoint{},
                          .rounds = round,
                          .remaining = MiB(100),
                          .link = BitRate(8'000'000'000),
                          .shares_host = true};
    return c.decide(now).switchover_limit;
  };
  EXPECT_GT(limit_in_round(1), Bytes(0));
  EXPECT_LT(limit_in_round(1), MiB(50));
  EXPECT_GT(limit_in_round(2), MiB(100));
}

TEST(Convergence, QueuesThatAreEmptyAtTheStopAreNotForecast) {
  Convergence c(Policy{}, 15ms);
  const Decision d = c.decide(wide_area(KiB(64)));
  EXPECT_NEAR(to_seconds(d.downtime_predicted), 0.165, 1e-3);  // 15 + 1.5 x 100 ms
  EXPECT_EQ(d.way_and_back, Duration(100ms));
  EXPECT_GT(d.switchover_limit, Bytes(0));
}

TEST(Convergence, WaitsForALineThatEmptiesAndForNoOther) {
  Convergence c(Policy{.downtime_max = 1s}, 15ms);
  Measurement m = wide_area(MiB(30));
  c.decide(m);
  Decision d;
  for (int look = 0; look < 4; ++look) {  // 80 MB/s are acknowledged, and nothing is added
    m.time += 50ms;
    m.wire_bytes_acked += Bytes(4'000'000);
    d = c.decide(m);
  }
  EXPECT_EQ(d.switchover_limit, Bytes(0));
  for (int look = 0; look < 10; ++look) {  // as much is added
    m.time += 50ms;
    m.wire_bytes_acked += Bytes(4'000'000);
    m.wire_bytes_made += Bytes(4'000'000);
    d = c.decide(m);
  }
  EXPECT_GT(d.switchover_limit, Bytes(0));
}

TEST(Convergence, LossesCostARoundTripAsFarAsTheyAreLikely) {
  const auto forecast = [](unsigned bad_of_ten, Bytes under_way) {
    Convergence c(Policy{}, 15ms);
    Measurement m = wide_area(under_way);
    Decision d = c.decide(m);
    for (unsigned look = 0; look < 10; ++look) {
      m.time += 50ms;
      m.wire_bytes_acked += Bytes(5'000'000);
      m.wire_bytes_made += Bytes(5'000'000);
      if (look < bad_of_ten) m.retransmits += 5;
      d = c.decide(m);
    }
    return to_seconds(d.downtime_predicted);
  };
  EXPECT_NEAR(forecast(0, MiB(8)), 0.165, 1e-3);
  EXPECT_NEAR(forecast(1, MiB(8)), 0.175, 2e-3);   // a queue that overflowed once
  EXPECT_NEAR(forecast(10, MiB(8)), 0.265, 2e-3);  // losses all the time
  EXPECT_LT(forecast(10, KiB(64)), 0.175);         // ... but little that can be lost
}

TEST(Convergence, ThrottlesStepByStepThenStopsByPolicySayingSo) {
  Convergence c(Policy{.throttle_max = 40}, 15ms);
  Path path(c, BitRate(80'000'000));
  unsigned throttle = 0;
  std::vector<unsigned> steps;
  for (unsigned round = 1; round < 100; ++round) {
    const Decision d = path.look(round, GiB(1), BitRate(800'000'000), throttle);
    if (d.kind == Decision::Kind::throttle) steps.push_back(throttle = d.throttle_percent);
    if (d.kind == Decision::Kind::stop_guest) {
      EXPECT_EQ(steps, (std::vector<unsigned>{20, 30, 40}));
      EXPECT_NE(d.reason.find("pausing it"), std::string::npos) << d.reason;
      EXPECT_EQ(path.look(round, GiB(1), BitRate(1)).switchover_limit, Bytes(~0ull));
      return;
    }
  }
  FAIL() << "never gave up";
}

TEST(Convergence, CancelsWhenPolicySaysSo) {
  Convergence c(Policy{.throttle_max = 0, .when_not_converging = WhenNotConverging::cancel}, 15ms);
  Path path(c, BitRate(80'000'000));
  for (unsigned round = 1; round < 60; ++round) {
    const Decision d = path.look(round, GiB(1), BitRate(800'000'000));
    EXPECT_NE(d.kind, Decision::Kind::throttle);
    if (d.kind == Decision::Kind::cancel) return;
  }
  FAIL() << "never cancelled";
}

TEST(Convergence, ARoundThatShrinksIsLeftAlone) {
  Convergence c(Policy{}, 15ms);
  Path path(c, BitRate(80'000'000));
  Bytes remaining = GiB(1);
  for (unsigned round = 1; round < 12; ++round, remaining = remaining / 2)
    EXPECT_EQ(path.look(round, remaining, BitRate(8'000'000)).kind, Decision::Kind::go_on) << round;
}

TEST(Convergence, WithoutAcknowledgementsNothingIsPredicted) {
  Convergence c(Policy{}, 15ms);
  Path path(c, BitRate(0));
  path.look(1, MiB(1), BitRate(0));
  const Decision d = path.look(1, MiB(1), BitRate(0));
  EXPECT_EQ(d.switchover_limit, Bytes(0));
  EXPECT_EQ(d.kind, Decision::Kind::go_on);
}

TEST(Convergence, AGuestThatKeepsTheLineFullIsThrottledHoweverShortItsRoundsAre) {
  Convergence c(Policy{.downtime_max = 100ms}, 15ms);
  Measurement m{.time = TimePoint{}, .remaining = page_size * 4, .link = BitRate(80'000'000), .rtt = 20ms};
  m.wire_bytes_made = m.guest_bytes_read = MiB(1);
  for (m.rounds = 2; m.rounds < 50; ++m.rounds) {
    m.time += 50ms;
    for (Bytes* bytes : {&m.guest_bytes_read, &m.wire_bytes_made, &m.wire_bytes_acked})
      *bytes += bytes_in(50ms, m.link);
    if (c.decide(m).kind == Decision::Kind::throttle) break;
  }
  EXPECT_GT(m.rounds, 40u) << "a second until the path counts as saturated, and a second without progress";
  EXPECT_LT(m.rounds, 50u);
}

TEST(Convergence, WhenOnlyTheLineHasToEmptyNobodyIsThrottled) {
  Convergence c(Policy{.downtime_max = 100ms}, 15ms);
  Measurement m{.time = TimePoint{}, .link = BitRate(80'000'000), .rtt = 20ms};
  m.wire_bytes_made = m.guest_bytes_read = MiB(64);  // nearly 7 s of the path wait
  for (unsigned round = 1; round < 100; ++round) {
    m.time += 50ms;
    m.rounds = round;
    m.remaining = page_size * 4;
    m.guest_bytes_read += m.remaining;
    m.wire_bytes_made += m.remaining;
    m.wire_bytes_acked += bytes_in(50ms, m.link);
    const Decision d = c.decide(m);
    EXPECT_EQ(d.kind, Decision::Kind::go_on) << "round " << round;
    EXPECT_EQ(d.switchover_limit, Bytes(0)) << "round " << round;
  }
}

}  // namespace
}  // namespace dwcp::migration
