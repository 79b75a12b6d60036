#include "scenarios/checkers/points_kept.hpp"

#include <gtest/gtest.h>

#include "scenarios/checkers/recovered_disks.hpp"

namespace dwcp::scenarios {
namespace {

using std::chrono::seconds;

// Points 1 to 3, listed at 10, 20 and 30 s, and to be kept for a minute.
PointsKept three_points() {
  PointsKept checker;
  checker.on_listing(seconds(10), "web", "b", {1}, seconds(60));
  checker.on_listing(seconds(20), "web", "b", {1, 2}, seconds(60));
  checker.on_listing(seconds(30), "web", "b", {1, 2, 3}, seconds(60));
  return checker;
}

TEST(PointsKept, APointMayGoOnlyOnceItCanBeOldEnough) {
  PointsKept checker = three_points();
  checker.on_listing(seconds(60), "web", "b", {2, 3}, seconds(60));
  EXPECT_TRUE(checker.findings().empty());
  checker.on_listing(seconds(61), "web", "b", {3}, seconds(60));
  EXPECT_EQ(checker.findings().size(), 1U);
}

TEST(PointsKept, AnExcuseCoversOnlyItsPointOrPlace) {
  PointsKept checker = three_points();
  checker.excuse_point("web", "b", 2);
  checker.excuse_place("c");
  checker.on_listing(seconds(31), "web", "b", {1}, seconds(60));
  EXPECT_EQ(checker.findings().size(), 1U);
  checker.excuse_place("b");
  checker.on_listing(seconds(32), "web", "b", {}, seconds(60));
  EXPECT_EQ(checker.findings().size(), 1U);
}

TEST(RecoveredDisks, AFailoverMustNotPassOverANewerPoint) {
  RecoveredDisks checker;
  for (const int state : {1, 2, 3}) checker.on_write("web", seconds(state), static_cast<std::uint64_t>(state));
  checker.on_recovery(seconds(9), {.vm = "web", .what = "the failover", .digest = 2, .not_before = 2});
  checker.on_recovery(seconds(9), {.vm = "web", .what = "the failover", .digest = 3, .not_before = 2});
  EXPECT_TRUE(checker.findings().empty());
  checker.on_recovery(seconds(9), {.vm = "web", .what = "the failover", .digest = 1, .not_before = 2});
  EXPECT_EQ(checker.findings().size(), 1U);
}

}  // namespace
}  // namespace dwcp::scenarios
