#include "engine/node/view/guest_loads.hpp"

#include <gtest/gtest.h>

namespace dwcp::node {
namespace {

struct GuestLoadsTest : testing::Test {
  void run(int minutes, double cpus) {
    for (int i = 0; i < 6 * minutes; ++i) {
      now += std::chrono::seconds(10);
      cpu_time += from_seconds(10 * cpus);
      loads.observe(now, {{"db", cpu_time}});
    }
  }
  double likely(unsigned vcpus = 8) const { return loads.forecast("db", vcpus).value().likely; }

  GuestLoads loads;
  TimePoint now{};
  Duration cpu_time = std::chrono::hours(5);
};

TEST_F(GuestLoadsTest, NeedsTwoSamplesAndStaysWithinTheVcpus) {
  run(1, 2.5);
  EXPECT_FALSE(loads.forecast("db", 8));
  run(1, 2.5);
  EXPECT_NEAR(likely(), 2.5, 0.01);
  EXPECT_EQ(likely(2), 2);
}

TEST_F(GuestLoadsTest, DiscountsSpikesAndFollowsALastingChange) {
  for (int i = 0; i < 10; ++i) {
    run(19, 1);
    run(1, 8);
  }
  run(1, 1);  // samples the spike
  EXPECT_LT(likely(), 3);
  run(30, 6);
  EXPECT_NEAR(likely(), 6, 1);
}

TEST_F(GuestLoadsTest, ForgetsAGuestThatRestartsOrLeaves) {
  run(5, 4);
  cpu_time = Duration(0);
  run(2, 1);
  EXPECT_NEAR(likely(), 1, 0.01);
  loads.observe(now, {});
  EXPECT_FALSE(loads.forecast("db", 8));
}

}  // namespace
}  // namespace dwcp::node
