#include "engine/mode/detector.hpp"

#include <gtest/gtest.h>

#include "engine/mode/loss.hpp"

namespace dwcp::mode {
namespace {

using namespace std::chrono_literals;

constexpr Duration step = 50ms;
constexpr BitRate Mbit(std::uint64_t n) { return BitRate(n * 1'000'000); }

Sample sample(Duration rtt, BitRate rate, bool limited = false) {
  Sample s;
  s.rtt = rtt;
  s.rate = rate;
  s.limited = limited;
  s.segments = std::max<std::uint64_t>(1, rate.value / 20 / 11584);
  s.streams = 8;
  return s;
}

class DetectorTest : public testing::Test {
 protected:
  // The same again and again, for so long.
  void see(Sample one, Duration time) {
    for (const TimePoint end = now_ + time; now_ < end;) {
      one.time = now_ += step;
      detector_.add(one);
    }
  }
  Detector detector_;
  TimePoint now_{};
};

TEST_F(DetectorTest, KnowsTheThreeKindsOfPath) {
  EXPECT_EQ(detector_.mode(), std::nullopt);
  see(sample(200us, Mbit(9400)), 2s);
  EXPECT_EQ(detector_.mode(), Mode::datacenter);
  see(sample(20ms, Mbit(500)), 3s);
  EXPECT_EQ(detector_.mode(), Mode::hybrid);
  see(sample(80ms, Mbit(200)), 1s);  // with the windows of a shorter way
  see(sample(80ms, Mbit(500)), 2s);
  EXPECT_EQ(detector_.mode(), Mode::internet);
  EXPECT_EQ(detector_.epoch(), 3U);
}

TEST_F(DetectorTest, ALineOfOneGigabitIsADatacentersBesideItsHeaders) {
  see(sample(300us, Mbit(941)), 2s);
  EXPECT_EQ(detector_.mode(), Mode::datacenter);
}

TEST_F(DetectorTest, LossThatCostsCubicMoreThanHalfIsTheInternets) {
  Sample lossy = sample(30ms, Mbit(1000));
  lossy.repeated = lossy.segments / 100;
  see(lossy, 3s);
  EXPECT_EQ(detector_.mode(), Mode::internet);
  EXPECT_NE(detector_.reason(now_).find("limits CUBIC"), std::string::npos) << detector_.reason(now_);
}

TEST_F(DetectorTest, OneBurstOfLossIsNoKindOfPath) {
  see(sample(30ms, Mbit(1000)), 2s);
  Sample burst = sample(30ms, Mbit(1000));
  burst.repeated = burst.segments / 4;
  see(burst, 200ms);
  see(sample(30ms, Mbit(1000)), 4s);
  EXPECT_EQ(detector_.mode(), Mode::hybrid);
  EXPECT_EQ(detector_.epoch(), 1U);
}

TEST_F(DetectorTest, WhatTheApplicationLimitsMakesNoPathSlower) {
  see(sample(200us, Mbit(9400)), 2s);
  see(sample(200us, Mbit(80), true), 60s);
  EXPECT_EQ(detector_.mode(), Mode::datacenter);
  EXPECT_EQ(detector_.epoch(), 1U);
  EXPECT_GT(detector_.rate(), Mbit(9000));
}

TEST_F(DetectorTest, WhatTheApplicationLimitsMayShowThatAPathIsFaster) {
  see(sample(200us, Mbit(400), true), 2s);
  EXPECT_EQ(detector_.mode(), Mode::hybrid);
  EXPECT_TRUE(detector_.rate_is_least());
  EXPECT_EQ(detector_.reason(now_), "hybrid: 200 us, at least 400 Mbit/s, no loss");
  see(sample(200us, Mbit(2000), true), 2s);
  EXPECT_EQ(detector_.mode(), Mode::datacenter);
}

TEST_F(DetectorTest, WhatWasHeldBackAndComesAtOnceIsNotWhatThePathCarries) {
  Sample nothing = sample(2ms, BitRate(0), true);
  nothing.under_way = true;
  see(sample(2ms, Mbit(20), true), 1s);
  for (int i = 0; i < 10; ++i) {
    see(nothing, 200ms);
    see(sample(2ms, Mbit(200), true), step);
    see(sample(2ms, Mbit(45), true), 1s);
  }
  EXPECT_EQ(detector_.rate(), Mbit(45));
  see(sample(2ms, Mbit(50)), 2s);
  see(nothing, 200ms);
  see(sample(2ms, Mbit(200), true), step);
  EXPECT_NEAR(static_cast<double>(detector_.rate().value), 50e6, 1e6);
  EXPECT_FALSE(detector_.rate_is_least());
}

TEST_F(DetectorTest, TheQueueOfOurOwnTrafficIsNotThePaths) {
  see(sample(300us, Mbit(941)), 2s);
  see(sample(25ms, Mbit(941)), 60s);  // 2.9 MB in a switch
  EXPECT_EQ(detector_.mode(), Mode::datacenter);
  EXPECT_EQ(detector_.rtt(), 300us);
}

TEST_F(DetectorTest, ALongerRouteIsNoQueue) {
  see(sample(2ms, Mbit(2000)), 2s);
  see(sample(80ms, Mbit(200)), 2 * Detector::dwell);
  EXPECT_EQ(detector_.mode(), Mode::internet);
  EXPECT_EQ(detector_.rtt(), 80ms);
  EXPECT_EQ(detector_.epoch(), 2U);
}

TEST_F(DetectorTest, APathThatFlapsHasOneMode) {
  see(sample(1ms, Mbit(940)), 2s);
  for (int i = 0; i < 10; ++i) {
    see(sample(60ms, Mbit(100)), 1s);
    see(sample(1ms, Mbit(940)), 1s);
  }
  EXPECT_EQ(detector_.mode(), Mode::datacenter);
  EXPECT_EQ(detector_.epoch(), 1U);
}

TEST_F(DetectorTest, AProbeDecidesTheFirstModeAtOnceAndNoOther) {
  Sample probe = sample(200us, Mbit(5000));
  probe.decides = true;
  probe.time = now_ += step;
  detector_.add(probe);
  EXPECT_EQ(detector_.mode(), Mode::datacenter);
  probe.rtt = 100ms;
  probe.time = now_ += step;
  detector_.add(probe);
  EXPECT_EQ(detector_.mode(), Mode::datacenter);
}

TEST_F(DetectorTest, WhatIsInsistedOnStays) {
  see(sample(200us, Mbit(9400)), 2s);
  detector_.insist_on(Mode::internet);
  EXPECT_EQ(detector_.epoch(), 2U);
  see(sample(20ms, Mbit(100)), 10s);
  EXPECT_EQ(detector_.mode(), Mode::internet);
  EXPECT_EQ(detector_.epoch(), 2U);
  EXPECT_EQ(detector_.reason(now_), "internet: as configured; measured 20 ms, 100 Mbit/s, no loss");
  detector_.insist_on({});
  EXPECT_EQ(detector_.mode(), Mode::hybrid);
  EXPECT_EQ(detector_.epoch(), 3U);
}

TEST_F(DetectorTest, SaysSinceWhenNothingIsLost) {
  Sample lossy = sample(200us, Mbit(9400));
  lossy.repeated = 1;
  see(lossy, step);
  see(sample(200us, Mbit(9400)), 2min);
  EXPECT_EQ(detector_.reason(now_), "datacenter: 200 us, 9.40 Gbit/s, no loss for 2 min");
  const WallTime calendar = std::chrono::sys_days(std::chrono::year(2026) / 3 / 1) + 14h + 4min;
  EXPECT_EQ(detector_.reason(now_, calendar), "datacenter: 200 us, 9.40 Gbit/s, no loss since 14:02 UTC");
}

TEST(CubicShare, FollowsTheLossAndTheRoundTrip) {
  EXPECT_EQ(cubic_share(0, 50ms, 1, Mbit(100)), 1);
  // RFC 8312, table 2 (round trips of 100 ms): windows of 12 segments at 1 %, of 187 at 0.01 %.
  EXPECT_NEAR(cubic_share(0.01, 100ms, 1, Mbit(100)) * 1e8 * 0.1 / 11584, 12, 1);
  EXPECT_NEAR(cubic_share(0.0001, 100ms, 1, Mbit(100)) * 1e8 * 0.1 / 11584, 187, 3);
  EXPECT_NEAR(cubic_share(0.01, 100ms, 4, Mbit(100)), 4 * cubic_share(0.01, 100ms, 1, Mbit(100)), 1e-9);
}

}  // namespace
}  // namespace dwcp::mode
