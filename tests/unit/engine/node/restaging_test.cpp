// Which failures of a staged migration are retried, and for how long.
#include "engine/node/staging/restaging.hpp"

#include <gtest/gtest.h>

namespace dwcp::node {
namespace {

using namespace std::chrono_literals;
using migration::Interruption;

// Attempts that take no time, and follow each other after the delays of the rule.
class RestagingRule : public testing::Test {
 protected:
  bool retries(Interruption why, Duration pause = 0s) {
    migration::Report report;
    report.interruption = why;
    report.downtime = pause;
    const std::optional<Duration> delay = rule.delay_after(report, now, now, ordered);
    now += delay.value_or(0s);
    return delay.has_value();
  }
  // A day at most.
  Duration time_until_final(Interruption why) {
    const TimePoint began = now;
    while (now - began < 24h && retries(why)) continue;
    return now - began;
  }

  Restaging rule{{.failing = 5min}};
  TimePoint now = TimePoint(1h);
  std::optional<TimePoint> ordered;
};

TEST_F(RestagingRule, AFirstAttemptThatSendsNothingIsFinal) {
  for (const Interruption why : {Interruption::connection, Interruption::fault, Interruption::destination_closed})
    EXPECT_FALSE(retries(why));
}

TEST_F(RestagingRule, RetriesEveryFaultBeforeTheOrderButNoWantedEnd) {
  rule.note_transfer();
  for (const Interruption why : {Interruption::connection, Interruption::fault, Interruption::destination_closed})
    EXPECT_GE(time_until_final(why), 24h);
  EXPECT_FALSE(retries(Interruption::none));
}

TEST_F(RestagingRule, ADeferredGuestOutlastsOutagesButNoLastingRefusal) {
  rule.note_waiting();
  const Duration refused = time_until_final(Interruption::fault);
  EXPECT_GE(refused, Restaging::refusal_max);
  EXPECT_LT(refused, 3 * Restaging::refusal_max);
  EXPECT_GE(time_until_final(Interruption::connection), 24h);
}

TEST_F(RestagingRule, RetriesQuicklyAndForALimitedTimeAfterTheOrder) {
  rule.note_transfer();
  time_until_final(Interruption::fault);
  ordered = now;
  ASSERT_TRUE(retries(Interruption::fault));
  EXPECT_EQ(now - *ordered, Restaging::delay_first);
  time_until_final(Interruption::fault);
  EXPECT_GE(now - *ordered, 5min);
  EXPECT_LE(now - *ordered, 5min + Restaging::delay_max_when_due);
}

TEST_F(RestagingRule, PausesAGuestInVainThreeTimesAtMost) {
  rule.note_transfer();
  ordered = now;
  EXPECT_TRUE(retries(Interruption::fault, 1s));
  EXPECT_TRUE(retries(Interruption::connection, 1s));
  EXPECT_FALSE(retries(Interruption::fault, 1s));
}

TEST_F(RestagingRule, StartsNoAttemptAfterTheTimeout) {
  rule = Restaging({.failing = 5min, .timeout = 20s});
  rule.note_transfer();
  ordered = now - 20s;
  EXPECT_FALSE(retries(Interruption::fault));
}

}  // namespace
}  // namespace dwcp::node
