// When a data stream takes chunks, and how fast it writes them.
#include "tests/unit/engine/amst/rig.hpp"

namespace dwcp::amst::test {
namespace {

TEST(StreamsWrite, NothingWhileTheyAreDoubtfulOrLeavingAndAtOnceAfterwards) {
  Rig rig;
  Line& line = rig.join(2, 0);
  rig.set_doubtful(2);
  rig.send(Bytes(10));
  EXPECT_EQ(line.take(), "");
  rig.set_doubtful(2, false);
  EXPECT_EQ(line.take(), "1");
  rig->streams.set_leaving(ConnectionId(2), true);
  rig.send(Bytes(10));
  EXPECT_EQ(line.take(), "");
  rig->streams.set_leaving(ConnectionId(2), false);
  rig.run();
  EXPECT_EQ(line.take(), "2");
}

TEST(StreamsWrite, OneThatIsWokenForAChunkAndCannotTakeItWakesTheNext) {
  using Hindrance = std::pair<const char*, void (*)(Rig&)>;
  for (const auto& [what, hinder] : std::initializer_list<Hindrance>{
           {"doubtful", [](Rig& rig) { rig->streams.set_doubtful(ConnectionId(2), true); }},
           {"lost", [](Rig& rig) { rig->streams.lose(ConnectionId(2), by_the_test); }},
           {"probing", [](Rig& rig) { rig->streams.probe(ConnectionId(2)); }}}) {
    Rig rig;
    rig.join(2, 0).room = 0;
    rig.join(3, 1);
    rig.start_sending(Bytes(10));
    hinder(rig);
    rig.run();
    EXPECT_EQ(rig.line(3).take(), "1") << what;
  }
}

TEST(StreamsWrite, OneWhoseTransportIsFullLeavesChunksToOthersAndLooksAgainWhenItMayHaveDrained) {
  Rig rig;
  Line& full = rig.join(2, 0);
  rig.join(3, 1);
  full.sample.delivery_rate = BitRate(80'000'000);
  full.sample.unsent = Bytes(500'000);  // 10 ms too much
  rig.look();
  rig.send(Bytes(10));
  EXPECT_EQ(rig.line(3).take(), "1");
  rig.set_doubtful(3);
  rig.send(Bytes(10));
  full.sample.unsent = Bytes(0);
  rig.pass(10ms - 1ns);
  EXPECT_EQ(full.take(), "");
  rig.pass(1ns);
  EXPECT_EQ(full.take(), "2");
}

TEST(StreamsWrite, WhatAWriteLeavesInTheTransportHoldsBackTheNextBatch) {
  for (const BitRate rate : {BitRate(0), BitRate(8'000'000'000)}) {
    Rig rig;
    rig->streams.set_rate(rate);
    Line& line = rig.join(2, 0);
    line.sample.unsent = MiB(1);
    rig.send_together(2, KiB(128));
    rig.pass(1s);
    EXPECT_EQ(line.take(), "1") << rate.value;
  }
}

TEST(StreamsWrite, AtARateAChunkLeavesInPiecesOfTenMilliseconds) {
  Side side;
  side.config.rate_limit = BitRate(8'000'000);
  Rig rig(side);
  Line& line = rig.join(2, 0);
  rig.send(Bytes(100'000));
  rig.pass(10'020us);
  EXPECT_EQ(line.written, 10'024u) << "the header counts, too";
  rig.pass(10us);
  EXPECT_EQ(line.written, 20'024u);
  rig->streams.set_rate(BitRate(0));
  rig.pass(10ms);
  EXPECT_EQ(line.take(), "1") << "the rest leaves at once when the rate is lifted";
}

TEST(StreamsWrite, AWaitForAVeryLowRateEndsWhenTheRateRises) {
  for (const Bytes size : {Bytes(100), KiB(16)})  // the stream waits between two chunks, or inside one
    for (const BitRate raised : {BitRate(0), BitRate(80'000'000)}) {
      Rig rig;
      rig->streams.set_rate(BitRate(4));
      Line& line = rig.join(2, 0);
      rig.send(size);
      rig.send(size);
      rig.pass(1s);
      EXPECT_LT(line.written, 2 * size.value);
      rig->streams.set_rate(raised);
      rig.pass(30ms);
      EXPECT_GT(line.written, 2 * size.value) << raised.value;
    }
}

TEST(StreamsWrite, AtARateASmallChunkCostsItsSizeAndWhatWaitsCanBeOvertaken) {
  Rig rig;
  rig->streams.set_rate(BitRate(8'000'000));
  Line& line = rig.join(2, 0);
  rig.send(Bytes(972));
  rig.send(Bytes(10));
  rig.send(Bytes(10), Priority::requested);
  rig.pass(999us);
  EXPECT_EQ(line.take(), "1");
  rig.pass(2us);
  EXPECT_EQ(line.take(), "3 2");
}

TEST(StreamsWrite, OneThatCannotBeWrittenIsLost) {
  Rig rig;
  rig.join(2, 0).write_failure = std::make_exception_ptr(Error(by_the_test));
  rig.send(Bytes(10));
  EXPECT_EQ(rig.told("stream_lost"), "stream_lost index=0 connection=2 reason='cancelled: by the test'\n");
}

TEST(StreamsWrite, TheSimulatorMayLoseOneBehindABatch) {
  Rig rig;
  rig.platform.rare_path = "amst.lose_stream";
  rig.join(2, 0);
  rig.send(Bytes(10));
  EXPECT_EQ(rig.line(2).take(), "1");
  EXPECT_EQ(rig.told("stream_lost"),
            "stream_lost index=0 connection=2 reason='unreachable: given up by a rare path'\n");
}

// A stream of 4 Gbit/s has taken the first of so many chunks; its lane has not begun.
Line& begin_fast(Rig& rig, unsigned chunks, Bytes size = KiB(256)) {
  rig.usual.delivery_rate = BitRate(4'000'000'000);
  Line& line = rig.join(2, 0);
  rig.look();
  line.room = 0;
  for (unsigned i = 0; i < chunks; ++i) rig.start_sending(size);
  rig.platform.run_control();
  return line;
}

TEST(StreamsWriteAhead, AFastOneIsGivenTheNextBatchDuringItsLastPieceAndGoesOnWithoutControl) {
  Rig rig;
  Line& line = begin_fast(rig, 3, KiB(512));
  rig.run();
  EXPECT_EQ(rig.stream(2).batches, 1u);
  line.make_room(KiB(300).value);
  rig.run();
  EXPECT_EQ(rig.stream(2).batches, 2u);
  line.make_room();
  rig.platform.run_lane();
  EXPECT_EQ(line.take(), "1 2");
  rig.run();
  EXPECT_EQ(line.take(), "3") << "it was given when the lane had just ended";
  EXPECT_EQ(rig.stream(2).batches, 3u);
}

TEST(StreamsWriteAhead, NothingIsGivenThatHadBetterWait) {
  using Reason = std::pair<const char*, void (*)(Rig&)>;
  for (const auto& [what, make] : std::initializer_list<Reason>{
           {"slower", [](Rig& rig) { rig.line(2).sample.delivery_rate = BitRate(3'999'999'999); }},
           {"its transport is full", [](Rig& rig) { rig.line(2).sample.unsent = MiB(20); }},
           {"paced", [](Rig& rig) { rig->streams.set_rate(BitRate(9'000'000'000)); }},
           {"doubtful", [](Rig& rig) { rig->streams.set_doubtful(ConnectionId(2), true); }},
           {"ended", [](Rig& rig) { rig->end(by_the_test, Farewell::none); }}}) {
    Rig rig;
    begin_fast(rig, 2);
    make(rig);
    rig.run();
    EXPECT_EQ(rig.stream(2).batches, 1u) << what;
  }
}

TEST(StreamsWriteAhead, ABatchIsAsLargeAsTheLanesLookAllows) {
  Rig rig;
  Line& line = rig.join(2, 0);
  line.room = 0;
  line.sample.delivery_rate = BitRate(4'000'000'000);
  rig.send_together(4, KiB(128));
  EXPECT_EQ(rig.stats().chunks_sent, 1u + 2u);
}

TEST(StreamsWriteAhead, NothingIsGivenWhileOthersAreIdle) {
  Rig rig;
  rig.usual.delivery_rate = BitRate(4'000'000'000);
  for (unsigned index = 0; index < 3; ++index) rig.join(2 + index, index).room = 0;
  rig.start_sending(Bytes(10));
  rig.platform.run_control();
  rig.start_sending(Bytes(10));
  rig.platform.run_lane();
  rig.run();
  EXPECT_EQ(rig.stream(2).batches, 1u);
  EXPECT_EQ(rig.stream(3).batches, 1u);
}

}  // namespace
}  // namespace dwcp::amst::test
