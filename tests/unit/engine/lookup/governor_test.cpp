// When lookups start and stop.
#include "engine/lookup/governor.hpp"

#include <gtest/gtest.h>

namespace dwcp::lookup {
namespace {

using namespace std::chrono_literals;

constexpr BitRate gigabit(1'000'000'000);

// For two seconds the source waits for answers, which resolve `pages` every 10 ms.
TimePoint wait_for_storage(Governor& governor, std::size_t pages) {
  TimePoint now{};
  for (; now < TimePoint(2s) && governor.is_active(); now += 10ms) {
    governor.resolved(pages, pages, 50ms, now);
    governor.observe(true, gigabit, now);
  }
  return now;
}

TEST(LookupGovernor, StartsOnlyWhenSamplesAreFound) {
  Governor governor;
  for (int sample = 0; sample < 100; ++sample) governor.sampled(32, 1, {});
  EXPECT_FALSE(governor.is_active());
  governor.sampled(32, 24, {});
  EXPECT_TRUE(governor.is_active());
}

TEST(LookupGovernor, StopsWhenAnIndexHasNoHits) {
  Governor governor;
  governor.expect_hits({});
  governor.resolved(256, 0, 1ms, {});
  EXPECT_TRUE(governor.is_active());
  for (int batch = 0; batch < 200; ++batch) governor.resolved(256, 0, 1ms, {});
  EXPECT_FALSE(governor.is_active());
}

TEST(LookupGovernor, WaitsForStorageOnlyIfItIsFasterThanTheLink) {
  Governor fast, slow;
  fast.expect_hits({});
  slow.expect_hits({});
  wait_for_storage(fast, 600);
  const TimePoint stopped = wait_for_storage(slow, 60);
  EXPECT_TRUE(fast.is_active());
  EXPECT_FALSE(slow.is_active());
  slow.sampled(32, 32, stopped + 1s);
  EXPECT_FALSE(slow.is_active());
  slow.sampled(32, 32, stopped + 5s);
  EXPECT_TRUE(slow.is_active());
}

TEST(LookupGovernor, ResumesIfSendingTurnsOutToBeSlower) {
  for (const std::size_t sent : {30u, 120u}) {
    Governor governor;
    governor.expect_hits({});
    TimePoint now = wait_for_storage(governor, 60);
    for (const TimePoint end = now + 3s; now < end; now += 10ms) {
      if (governor.is_active()) governor.resolved(60, 60, 50ms, now);
      governor.sent(sent);
      governor.observe(governor.is_active(), gigabit, now);
    }
    EXPECT_EQ(governor.is_active(), sent < 60);
  }
}

TEST(LookupGovernor, FollowsAShiftWhileItFindsPages) {
  ShiftEstimate shift;
  shift.probed(0);
  EXPECT_FALSE(shift.best());
  for (const unsigned hit : {26u, 3u, 26u}) shift.probed(std::uint64_t{1} << hit);
  shift.tried(256, 200);
  EXPECT_EQ(shift.best(), 26u);
  for (int batch = 0; batch < 60; ++batch) shift.tried(256, 0);
  EXPECT_FALSE(shift.best());
}

}  // namespace
}  // namespace dwcp::lookup
