#include "engine/migration/source/convergence/stage_pacer.hpp"

#include <gtest/gtest.h>

#include "engine/migration/source/pipeline/read/drain.hpp"

namespace dwcp::migration {
namespace {

using namespace std::chrono_literals;

// A guest on a link of 10 MB/s. A drain sends what it has written since the last one began, up to its working set.
struct PacedGuest {
  Bytes per_second, working_set = GiB(1);
  StagePacer pacer = {};
  StagePacer::Look now{.time = {}, .link = BitRate(80'000'000), .downtime_max = 300ms};
  TimePoint synced{};
  Duration busy{0};

  void run(Duration time) {
    for (const TimePoint end = now.time + time; now.time < end;) {
      now.is_resting = false;
      pacer.look(now);
      const Duration since = now.time - std::exchange(synced, now.time);
      const Bytes dirty = std::min(working_set, bytes_in(since, BitRate(8 * per_second.value)));
      now.read += dirty;
      now.made += dirty;
      now.time += transfer_time(dirty, now.link);
      busy += transfer_time(dirty, now.link);
      now.is_resting = true;
      do now.time += 10ms;
      while (!pacer.look(now));
    }
  }
};

TEST(StagePacer, AQuietGuestRestsLongestAndIsReady) {
  PacedGuest guest{KiB(100)};
  guest.run(20s);
  EXPECT_EQ(guest.pacer.state(), StagingState::ready);
  EXPECT_EQ(guest.pacer.rest(), StagePacer::rest_max);
  EXPECT_NEAR(static_cast<double>(guest.pacer.remainder().value), 205e3, 10e3);
}

TEST(StagePacer, RestsShrinkUntilADrainIsShort) {
  PacedGuest guest{KiB(100)};
  guest.run(20s);
  guest.per_second = MiB(6);
  guest.run(20s);
  EXPECT_EQ(guest.pacer.state(), StagingState::ready);
  EXPECT_LT(guest.pacer.drain_time(), 250ms);
}

TEST(StagePacer, AGuestThatOutrunsTheLinkIsNotReadyLeavesItMostlyIdleAndRecovers) {
  PacedGuest guest{MiB(50), MiB(20)};
  guest.run(5min);
  EXPECT_EQ(guest.pacer.state(), StagingState::not_ready);
  EXPECT_LT(guest.busy, 90s);
  guest.per_second = KiB(10);
  guest.run(1min);
  EXPECT_EQ(guest.pacer.state(), StagingState::ready);
}

TEST(StagePacer, NothingIsReadyBeforeItHasArrived) {
  StagePacer pacer;
  StagePacer::Look look{.time = {}, .has_sent_all = true, .under_way = KiB(1), .downtime_max = 300ms};
  EXPECT_FALSE(pacer.look(look));
  EXPECT_EQ(pacer.state(), StagingState::catching_up);
  look.under_way = Bytes(0);
  EXPECT_FALSE(pacer.look(look));
  EXPECT_EQ(pacer.state(), StagingState::ready);
}

TEST(Drain, IgnoresTheRoundsThatWaitedInTheSocket) {
  const TimePoint began{};
  Drain drain(began);
  EXPECT_FALSE(drain.is_complete(10, began));
  EXPECT_FALSE(drain.is_complete(300, began + 1ms));
  EXPECT_FALSE(drain.is_complete(301, began + 1s));
  EXPECT_TRUE(drain.is_complete(302, began + 1s));
}

}  // namespace
}  // namespace dwcp::migration
