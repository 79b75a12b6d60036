// How far a guest's stream is read ahead, and in what pieces the devices' state goes.
#include "engine/migration/source/pipeline/read_ahead.hpp"

#include <gtest/gtest.h>

#include "engine/migration/source/pipeline/send/opaque_cutter.hpp"

namespace dwcp::migration {
namespace {

using namespace std::chrono_literals;

TEST(ReadingAhead, CountsWhatIsNotEncodedYetAsItWillShrink) {
  ReadAhead ahead;
  ahead.allow(MiB(1), Bytes(0), TimePoint{});
  ahead.read(MiB(4));
  EXPECT_FALSE(ahead.has_room(Bytes(0))) << "nothing is known of how it shrinks";
  ahead.encoded(MiB(2), KiB(512));
  EXPECT_EQ(ahead.to_come(), KiB(512));
  EXPECT_TRUE(ahead.has_room(KiB(511)));
  EXPECT_FALSE(ahead.has_room(KiB(512)));
  EXPECT_EQ(ahead.batch(), KiB(256));
}

TEST(ReadingAhead, HasALeastHoweverSlowThePathIs) {
  ReadAhead ahead;
  ahead.allow(Bytes(1), Bytes(0), TimePoint{});
  EXPECT_TRUE(ahead.has_room(ReadAhead::least - Bytes(1)));
  EXPECT_FALSE(ahead.has_room(ReadAhead::least));
  EXPECT_EQ(ahead.batch(), KiB(32));
}

TEST(ReadingAhead, EndsWithTheRoundWhateverAHypervisorStillSaysOfIt) {
  ReadAhead ahead;
  const TimePoint now{1min};
  ahead.allow(MiB(1), MiB(20), now);
  EXPECT_TRUE(ahead.has_room(MiB(20)));
  ahead.round_ended(now);
  EXPECT_FALSE(ahead.has_room(MiB(1)));
  ahead.allow(MiB(1), MiB(20), now + 100ms);
  EXPECT_FALSE(ahead.has_room(MiB(1)));
  ahead.allow(MiB(1), MiB(20), now + 200ms);
  EXPECT_TRUE(ahead.has_room(MiB(20)));
}

// Else a whole round is in line when the hypervisor finds that a guest has fallen quiet, and stops it.
TEST(ReadingAhead, IsLessByWhatIsReadOfTheRoundBetweenTwoLooks) {
  ReadAhead ahead;
  ahead.allow(MiB(1), MiB(20), TimePoint{});
  ahead.read(MiB(10));
  EXPECT_TRUE(ahead.has_room(Bytes(0)));
  ahead.read(MiB(1));
  EXPECT_FALSE(ahead.has_room(Bytes(0))) << "11 MiB are in line, and 9 left of the round";
}

TEST(DeviceState, GoesInPiecesForSeveralStreams) {
  const std::vector<PageCollector::Opaque> state{{qemu_stream::Part::tail, ByteVector(KiB(256).value)}};
  OpaqueCutter cutter(MiB(4));
  EXPECT_EQ(cutter.cut(state, true).size(), 8u);
  const std::vector<OpaquePiece> large = cutter.cut({{qemu_stream::Part::tail, ByteVector(MiB(2).value)}}, true);
  EXPECT_EQ(large.size(), 32u);
  EXPECT_EQ(large.front().offset, KiB(256).value);
  EXPECT_EQ(cutter.size_of(qemu_stream::Part::tail), KiB(2304).value);
}

TEST(ReadingAhead, BatchesOfThePauseDoNotCountOnDeltas) {
  ReadAhead ahead;
  const Bytes without_deltas = ahead.batch();
  ahead.read(MiB(2));
  ahead.encoded(MiB(2), KiB(30));
  EXPECT_GT(ahead.batch(), without_deltas);
  EXPECT_EQ(ahead.batch_during_pause(), without_deltas);
}

}  // namespace
}  // namespace dwcp::migration
