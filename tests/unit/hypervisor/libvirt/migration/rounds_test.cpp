// What QEMU calls remaining is not all that a stop would leave to send.
#include "hypervisor/libvirt/migration/rounds.hpp"

#include <gtest/gtest.h>

namespace dwcp::libvirt {
namespace {

using namespace std::chrono_literals;

class QemusRounds : public ::testing::Test {
 protected:
  // A round that begins with `size` and lasts so long, looked at each 100 ms. What is left at its last look.
  Bytes round_of(Bytes size, Duration lasts) {
    ++round_;
    const auto looks = static_cast<std::uint64_t>(lasts / 100ms);
    for (std::uint64_t look = 0; look < looks; ++look) {
      now_ += 100ms;
      const Bytes gone = size * look / looks;
      rounds_.see(round_, sent_ + gone, size - gone, now_);
    }
    sent_ += size;
    return rounds_.left_at(now_);
  }
  Rounds rounds_;
  unsigned round_ = 0;
  Bytes sent_{0};
  TimePoint now_{1h};
};

TEST_F(QemusRounds, AtTheEndOfTheFirstAnythingMayHaveBeenWritten) { EXPECT_EQ(round_of(GiB(1), 20s), GiB(1)); }

TEST_F(QemusRounds, AtTheEndOfAnotherAsMuchAsItBeganWith) {
  round_of(GiB(1), 20s);
  EXPECT_EQ(round_of(MiB(200), 4s), MiB(200));
  EXPECT_EQ(round_of(MiB(40), 800ms), MiB(40));
}

TEST_F(QemusRounds, OneThatStandsStillLeavesMoreAndMore) {
  round_of(GiB(1), 20s);
  round_of(MiB(200), 4s);
  EXPECT_GT(round_of(MiB(40), 12s), MiB(110));
}

TEST_F(QemusRounds, SeveralBetweenTwoLooksShareWhatWasFound) {
  round_of(GiB(1), 20s);
  round_ += 4;
  const Bytes left = round_of(MiB(5), 100ms);
  EXPECT_GE(left, MiB(5)) << "as much remains";
  EXPECT_LT(left, MiB(6));
}

TEST(DowntimeAim, IsLowerOnlyInTheFirstRoundsOfAShortLimit) {
  EXPECT_LT(downtime_aim(200ms, 2), 50ms);
  EXPECT_EQ(downtime_aim(200ms, 4), 200ms);
  EXPECT_EQ(downtime_aim(20s, 1), 20s);
}

}  // namespace
}  // namespace dwcp::libvirt
