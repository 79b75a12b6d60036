#include "engine/amst/stream_climber.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>

namespace dwcp::amst {
namespace {

using namespace std::chrono_literals;

// A path that carries `rate(streams)` bytes per second, and opens what is asked for at once.
class Climb {
 public:
  explicit Climb(StreamClimber::Bounds bounds, std::function<double(unsigned)> rate)
      : climber_(bounds, TimePoint{}), rate_(std::move(rate)) {}

  void run(Duration time, bool busy = true) {
    for (const TimePoint end = now_ + time; now_ < end; now_ += 250ms) {
      const unsigned open = climber_.target();
      ++seen[open];
      carried_ += rate_(open) / 4;
      if (open != before_) {
        ++changes;
        course += std::to_string(now_.time_since_epoch() / 1ms) + ":" + std::to_string(open) + " ";
      }
      before_ = open;
      climber_.look(Bytes(static_cast<std::uint64_t>(carried_)), open, busy, 50ms, now_ + 250ms);
    }
  }
  void becomes(std::function<double(unsigned)> rate) { rate_ = std::move(rate); }
  unsigned target() const { return climber_.target(); }

  // What there was for most of the time.
  unsigned usual() const {
    return std::ranges::max_element(seen, {}, [](const auto& of) { return of.second; })->first;
  }

  std::map<unsigned, unsigned> seen;  // how often
  unsigned changes = 0;
  std::string course;  // "milliseconds:streams " of each

 private:
  StreamClimber climber_;
  std::function<double(unsigned)> rate_;
  TimePoint now_{};
  double carried_ = 0;
  unsigned before_ = 0;
};

double each_adds(unsigned streams) { return 1e6 * streams; }
double one_fills_it(unsigned) { return 12e6; }

TEST(StreamClimber, TakesAllWhereEachAddsItsShare) {
  Climb climb({1, 16}, each_adds);
  climb.run(30s);
  EXPECT_EQ(climb.target(), 16u);
}

TEST(StreamClimber, GoesDownToOneWhereOneFillsThePath) {
  Climb climb({1, 16}, one_fills_it);
  climb.run(30s);
  EXPECT_EQ(climb.target(), 1u);
}

TEST(StreamClimber, StopsWhereMoreBringNothing) {
  Climb climb({1, 64}, [](unsigned streams) { return std::min(9e6, 1e6 * streams); });
  climb.run(100s);
  EXPECT_EQ(climb.usual(), 9u);
}

TEST(StreamClimber, RestsLongerAndLonger) {
  Climb climb({1, 16}, each_adds);
  climb.run(60s);
  climb.changes = 0;
  climb.run(600s);
  EXPECT_LE(climb.changes, 20u);
  EXPECT_EQ(climb.target(), 16u);
}

TEST(StreamClimber, NoticesThatThePathBecameAnother) {
  Climb climb({1, 16}, one_fills_it);
  climb.run(60s);
  climb.becomes(each_adds);
  climb.run(300s);
  EXPECT_EQ(climb.target(), 16u);
}

TEST(StreamClimber, KeepsItsBounds) {
  Climb climb({2, 6}, each_adds);
  climb.run(100s);
  climb.becomes(one_fills_it);
  climb.run(400s);
  EXPECT_GE(climb.seen.begin()->first, 2u);
  EXPECT_LE(climb.seen.rbegin()->first, 6u);
}

TEST(StreamClimber, LearnsNothingFromPauses) {
  Climb climb({1, 16}, each_adds);
  climb.run(30s, false);
  EXPECT_EQ(climb.target(), 4u);
}

TEST(StreamClimber, TriesNothingWithinOneNumber) {
  Climb climb({8, 8}, each_adds);
  climb.run(60s);
  EXPECT_EQ(climb.seen.size(), 1u);
  EXPECT_EQ(climb.target(), 8u);
}

TEST(StreamClimber, EachTryHasASettlingAndAMeasurementAndRestsDoubleUpToTheirBound) {
  Climb climb({1, 16}, each_adds);
  climb.run(400s);
  EXPECT_EQ(climb.course,
            "0:4 1750:6 3500:9 5250:13 7000:16 8750:11 10500:16 19250:11 21000:16 37750:11 39500:16 72250:11 74000:16 "
            "138750:11 140500:16 269250:11 271000:16 399750:11 ");
}

TEST(StreamClimber, AtTheLeastItRestsAtOnceAndShortlyAgainWhenMoreHaveHelped) {
  Climb climb({4, 6}, one_fills_it);
  climb.run(16s);
  climb.becomes(each_adds);
  climb.run(30s);
  EXPECT_EQ(climb.course, "0:4 1750:6 3500:4 12250:6 14000:4 30750:6 32500:4 34250:6 43000:4 44750:6 ");
}

TEST(StreamClimber, MoreHaveToCarryATwentiethMoreThanThoseBefore) {
  Climb climb({1, 16}, [](unsigned streams) { return streams <= 4 ? 1e6 : streams == 6 ? 1.06e6 : 1.11e6; });
  climb.run(8s);
  EXPECT_EQ(climb.course, "0:4 1750:6 3500:9 5250:4 7000:6 ");
}

TEST(StreamClimber, SmallLossesOfFewerDoNotAddUp) {
  Climb climb({1, 16}, [](unsigned streams) { return 1e6 - 15e3 * (4 - std::min(streams, 4U)); });
  climb.run(8s);
  EXPECT_EQ(climb.course, "0:4 1750:6 3500:3 5250:2 7000:3 ");
}

TEST(StreamClimber, MeasuresOnlyWhileAllAreOpenAndBusyAndForTwelveRoundTrips) {
  for (const bool busy : {true, false}) {
    StreamClimber climber({1, 16}, TimePoint{});
    const auto target_at = [&climber](Duration time) {
      climber.look(MiB(1), 4, true, 1s, TimePoint(time));
      return climber.target();
    };
    target_at(12s);
    climber.look(MiB(1), busy ? 3 : 4, busy, 1s, TimePoint(20s));
    for (const Duration time : {31s, 32s, 43s}) EXPECT_EQ(target_at(time), 4u);
    EXPECT_EQ(target_at(44s), 6u);
  }
}

}  // namespace
}  // namespace dwcp::amst
