// Courtesy look by look: each of its rates and thresholds. What they come to on a bottleneck: courtesy_test.cpp.
#include <gtest/gtest.h>

#include <cmath>

#include "engine/amst/courtesy.hpp"

namespace dwcp::amst {
namespace {

using namespace std::chrono_literals;

constexpr double exact = 1e-5;  // Mbit/s

// A path of 100 ms that carries 100 Mbit/s, whatever the limit is.
struct Stepped {
  static constexpr int of_a_measurement = 13;  // looks

  explicit Stepped(int looks = of_a_measurement, Duration rtt = 100ms) {
    look.bbr = look.busy = true;
    after(looks, rtt);
  }
  // The limit in Mbit/s after so many looks, a quarter of a second apart.
  double after(int looks, Duration rtt = 100ms) {
    look.rtt = rtt;
    for (int i = 0; i < looks; ++i) {
      look.carried += each;
      look.sent_again += again;
      courtesy.look(look, now += 250ms);
    }
    return static_cast<double>(courtesy.limit().value) / 1e6;
  }
  double after_idle(int looks) {
    look.busy = false;
    const double limit = after(looks);
    look.busy = true;
    return limit;
  }

  Courtesy courtesy;
  Courtesy::Look look;
  TimePoint now{1h};
  Bytes each{3'125'000}, again{0};  // from look to look
};

TEST(CourtesySteps, MeasuresForThreeSecondsFromWhenThereIsEnoughToSend) {
  Stepped path(0);
  path.after_idle(1);
  EXPECT_EQ(path.after(12), 0);
  EXPECT_EQ(path.after(1), 100);
}

TEST(CourtesySteps, APauseOfMoreThanFourLooksEndsTheMeasurement) {
  Stepped path(1);
  path.after_idle(5);
  for (int i = 0; i < 2; ++i) {
    path.after(1);
    path.after_idle(4);
  }
  EXPECT_EQ(path.after(2), 0);
  EXPECT_EQ(path.after(1), 100);
}

TEST(CourtesySteps, TheMeanRateOfASenderThatIsMostlyIdleBecomesNoLimit) {
  for (const int looks_at_full_rate : {0, Stepped::of_a_measurement}) {
    Stepped path(looks_at_full_rate);
    for (int second = 0; second < 10; ++second) {
      path.each = Bytes(3'125'000);
      const double limit = path.after(1, 150ms);
      EXPECT_TRUE(limit == 0 || limit > 80) << limit << " Mbit/s in second " << second;
      path.each = Bytes(10'000);
      path.after_idle(3);
    }
  }
}

TEST(CourtesySteps, BeginsAtTwoMillisecondsAndTwoMegabits) {
  EXPECT_EQ(Stepped(0).after(13, 2ms), 100);
  EXPECT_EQ(Stepped(0).after(13, 2ms - 1ns), 0);
  for (const auto& [each, limit] : {std::pair(62'500u, 2), {62'499u, 0}}) {
    Stepped path(0);
    path.each = Bytes(each);
    path.look.rtt_min = 2ms;
    EXPECT_EQ(path.after(13), limit);
  }
}

TEST(CourtesySteps, WhatCannotBeToldEndsItAndIsNotRemembered) {
  for (const bool disturbed : {true, false}) {
    Stepped path;
    path.look.disturbed = disturbed;
    EXPECT_EQ(path.after(1, disturbed ? 100ms : 0ms), 0);
    path.look.disturbed = false;
    EXPECT_EQ(path.after(13), 100);
  }
  Stepped measuring(1);
  measuring.after(1, 0ms);
  EXPECT_EQ(measuring.after(12), 0);
}

TEST(CourtesySteps, APathOfLessThanHalfTheRoundTripIsAnother) {
  EXPECT_GT(Stepped().after(1, 50ms), 0);
  EXPECT_EQ(Stepped().after(1, 50ms - 1ns), 0);
}

TEST(CourtesySteps, GrowsFasterAndFasterUpToTwiceTheBest) {
  Stepped path;
  EXPECT_NEAR(path.after(1), 100.5, exact);
  EXPECT_NEAR(path.after(1), 100.5 * 1.00625, exact);
  const double before = path.after(12);
  EXPECT_NEAR(path.after(1), before * 1.08, exact) << "a third in a second, at most";
  EXPECT_EQ(path.after(20), 200);
  path.each = Bytes(4'687'500);
  EXPECT_EQ(path.after(30), 300);
  path.each = Bytes(3'125'000);
  EXPECT_EQ(path.after(30), 300);
}

TEST(CourtesySteps, StaysAsItIsWhileThereIsNothingToSend) {
  Stepped path;
  path.each = Bytes(0);
  EXPECT_EQ(path.after_idle(20), 100);
}

TEST(CourtesySteps, AreARoundTripAndAQuarterOfASecondApart) {
  Stepped far(13, 400ms);
  EXPECT_EQ(far.after(1, 400ms), 100);
  EXPECT_NEAR(far.after(1, 400ms), 101, exact);
  Stepped near;
  near.courtesy.look(near.look, near.now + 249ms);
  EXPECT_EQ(near.after(0), 100);
}

TEST(CourtesySteps, AQueueIsLongBeyondAQuarterOfTheRoundTripAndTwoMilliseconds) {
  for (const auto& [base, longest] : {std::pair<Duration, Duration>(100ms, 125ms), {4ms, 6ms}}) {
    EXPECT_NEAR(Stepped(13, base).after(1, longest), 100.5, exact);
    EXPECT_NEAR(Stepped(13, base).after(1, longest + 1us), 85, exact);
  }
}

TEST(CourtesySteps, AloneItDrainsTheQueueAndGoesSlowlyPastWhatWasTooMuch) {
  Stepped path;
  path.after(8);
  EXPECT_NEAR(path.after(1, 130ms), 85, exact);
  EXPECT_NEAR(path.after(1), 97 * 1.005, exact);
  EXPECT_NEAR(path.after(17), 97 * std::pow(1.005, 18), exact);
  const double beyond = path.after(4);
  EXPECT_GT(path.after(1), beyond * 1.01);
}

TEST(CourtesySteps, GivesWayWhenTheQueueDoesNotDrainAndGrowsFromThere) {
  Stepped path;
  for (const double limit : {85.0, 85.0, 80.75, 76.7125, 72.876875, 70.0, 70.0})
    EXPECT_NEAR(path.after(1, 130ms), limit, exact);
  EXPECT_NEAR(path.after(1), 70.35, exact);
  EXPECT_NEAR(path.after(1, 130ms), 97 * 0.85, exact) << "what it had is forgotten slowly";
}

TEST(CourtesySteps, HoweverOftenTheQueueStandsHalfOfTheBestIsKept) {
  Stepped path;
  path.after(1, 130ms);
  path.after(1);
  EXPECT_NEAR(path.after(1, 130ms), 97 * 1.005 * 0.85, exact) << "of the rate, where more was carried";
  for (int i = 0; i < 20; ++i) {
    path.after_idle(1);
    path.after(1, 130ms);
  }
  EXPECT_NEAR(path.after(10, 130ms), 50, exact);
}

TEST(CourtesySteps, ALargeQueueThatIsGoneAtOnceMakesItMeasureAnewAndForgetTheOld) {
  Stepped path;
  EXPECT_NEAR(path.after(5, 200ms), 85, exact);
  EXPECT_NEAR(path.after(1, 200ms), 80.75, exact);
  EXPECT_NEAR(path.after(3), 80.75, exact);
  EXPECT_EQ(path.after(1), 0);
  path.each = Bytes(312'500);
  EXPECT_EQ(path.after(13), 10);
  EXPECT_NEAR(path.after(1, 130ms), 8.5, exact);
  EXPECT_NEAR(path.after(1), 9.7 * 1.005, exact);
}

TEST(CourtesySteps, EachMeasurementIsFollowedBySlowGrowth) {
  Stepped path;
  path.after(10);
  path.after(1, 0ms);
  path.after(13);
  EXPECT_NEAR(path.after(1), 100.5, exact);
}

TEST(CourtesySteps, LossWithoutAQueueForASecondMeansAMinutesRest) {
  Stepped path;
  path.again = Bytes(3126);
  EXPECT_GT(path.after(3), 0);
  EXPECT_EQ(path.after(1), 0);
  EXPECT_EQ(path.after(240 + 12), 0);
  EXPECT_EQ(path.after(1), 100);
  path.again = Bytes(3125);
  EXPECT_GT(path.after(20), 0) << "a thousandth is borne, and what was before does not count";
}

TEST(CourtesySteps, LossCountsFromWhenTheQueueWasLastLong) {
  for (const bool afterwards : {false, true}) {
    Stepped path;
    path.again = Bytes(100'000);
    path.after(8, 130ms);
    path.again = Bytes(afterwards ? 4000 : 0);
    EXPECT_GT(path.after(3), 0);
    EXPECT_EQ(path.after(1) == 0, afterwards);
  }
}

TEST(CourtesySteps, LongQueuesWithoutALossForHalfAMinuteAreNobodysToGiveWayTo) {
  Stepped path;
  EXPECT_GT(path.after(119, 130ms), 0);
  EXPECT_EQ(path.after(1, 130ms), 0);
  for (const bool by_a_loss : {true, false}) {
    Stepped reminded;
    reminded.after(by_a_loss ? 40 : 1, 130ms);
    if (by_a_loss) reminded.look.sent_again += Bytes(1);
    if (!by_a_loss) reminded.after(39);
    EXPECT_GT(reminded.after(120, 130ms), 0) << by_a_loss;
    EXPECT_EQ(reminded.after(1, 130ms), 0) << by_a_loss;
  }
}

TEST(CourtesySteps, TheLeastRoundTripIsForgottenWithinAMinute) {
  Stepped path;
  path.again = Bytes(1);
  EXPECT_NEAR(path.after(240 - 13, 130ms), 70, exact);
  EXPECT_NEAR(path.after(1, 130ms), 70.35, exact);
}

}  // namespace
}  // namespace dwcp::amst
