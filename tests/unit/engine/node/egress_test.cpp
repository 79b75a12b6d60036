#include "engine/node/forecasts/egress.hpp"

#include <gtest/gtest.h>

namespace dwcp::node {
namespace {

using namespace std::chrono_literals;

class EgressTest : public testing::Test {
 protected:
  // So many guests share 8 Gbit/s.
  void send(unsigned guests, Duration time) {
    for (Duration passed{0}; passed <= time; passed += 50ms, now_ += 50ms)
      for (unsigned i = 0; i < guests; ++i)
        egress_.add(VmId("vm" + std::to_string(i)),
                    Bytes(static_cast<std::uint64_t>(1e9 * to_seconds(passed) / guests)), now_);
  }
  static double gigabits(BitRate rate) { return static_cast<double>(rate.value) / 1e9; }

  Egress egress_;
  TimePoint now_ = TimePoint() + 1h;
};

TEST_F(EgressTest, DividesTheTotalAmongTheMigrations) {
  EXPECT_FALSE(egress_.share(2, now_));
  send(4, 2s);
  const auto share = egress_.share(4, now_).value();
  EXPECT_NEAR(gigabits(share.p50), 2, 0.05);
  EXPECT_LT(gigabits(share.p95) / gigabits(share.p5), 1.3);
}

TEST_F(EgressTest, AnotherNumberOfMigrationsWidensTheRange) {
  send(4, 2s);
  const auto share = egress_.share(2, now_).value();
  EXPECT_NEAR(gigabits(share.p50), 4, 0.1);
  EXPECT_LT(gigabits(share.p5), 2) << "each may be limited by a thread of its own";
}

TEST_F(EgressTest, IdleTimeDoesNotCountAndOldFiguresExpire) {
  send(2, 1s);
  now_ += 1min;
  send(2, 1s);
  EXPECT_NEAR(gigabits(egress_.share(2, now_).value().p50), 4, 0.1);
  EXPECT_FALSE(egress_.share(2, now_ + 11min));
}

}  // namespace
}  // namespace dwcp::node
