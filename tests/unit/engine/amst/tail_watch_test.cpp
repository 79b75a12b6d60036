// What follows the last bytes while somebody waits for them, and how often.
#include "tests/unit/engine/amst/rig.hpp"

namespace dwcp::amst::test {
namespace {

using Times = std::vector<Duration>;

TEST(TailWatch, HeartbeatsGoTwiceInARoundTripForTheLongestTimeThatWasAskedFor) {
  Rig rig;
  rig.answers = true;
  rig.join(2, 0).sample.rtt_smoothed = 100ms;
  rig.look();
  rig->tail_watch.keep_for(60ms);
  rig.pass(10ms);
  rig->tail_watch.keep_for(140ms);
  rig->tail_watch.keep_for(1ms);
  rig.pass(990ms);
  rig->tail_watch.keep_for(1ms);
  rig.pass(1s);
  EXPECT_EQ(rig.heartbeats, (Times{50ms, 100ms, 150ms, 1050ms}));
}

TEST(TailWatch, LooksAreFiveMillisecondsApartAndASixteenthOfALongWait) {
  Rig rig;
  rig.answers = true;
  rig->tail_watch.keep_for(90ms);
  rig.pass(1s);
  ASSERT_EQ(rig.heartbeats.size(), 18u);
  EXPECT_EQ(rig.heartbeats[0], 5ms);
  EXPECT_EQ(rig.heartbeats[16], 85ms);
  EXPECT_EQ(rig.heartbeats[17], 85ms + Duration(85ms) / 16);
}

TEST(TailWatch, NothingIsWrittenWhileThePathIsGoneOrAfterTheEnd) {
  Rig rig;
  rig->tail_watch.keep_for(1s);
  rig->set_state(State::suspended);
  rig.pass(10ms);
  rig->set_state(State::connected);
  rig.pass(1s);
  EXPECT_EQ(rig.heartbeats, (Times{15ms, 20ms, 25ms, 30ms, 35ms})) << "none of them was answered";
  Rig ended;
  ended->tail_watch.keep_for(1s);
  ended.pass(1ms);
  ended->end(by_the_test, Farewell::none);
  ended.pass(1s);
  EXPECT_LE(ended.heartbeats.size(), 1u);
}

TEST(TailWatch, WhatComesOnADataStreamMeanwhileIsASignOfLife) {
  for (const bool comes : {true, false}) {
    Side side;
    side.config.silence_limit = 8ms;
    Rig rig(side);
    Line& line = rig.join(2, 0);
    if (comes) line.bring(as_bytes("x"));
    rig->tail_watch.keep_for(1ms);
    rig.pass(10ms);
    EXPECT_EQ(rig->control.silent(), !comes);
  }
}

// Chunk 1 has left by stream 2, and has not arrived.
struct Tail : Rig {
  explicit Tail(const Side& side = {}, Duration round_trip = 0ms) : Rig(side) {
    answers = true;
    usual.rtt_smoothed = round_trip;
    hold(2);
  }
  void hold(unsigned id) {
    Line& one = join(id, id);
    for (const DataStream& other : (*this)->streams.all()) (*this)->streams.set_leaving(other.id, other.id.value != id);
    send(Bytes(100));
    for (const DataStream& other : (*this)->streams.all()) (*this)->streams.set_leaving(other.id, false);
    one.take();
    one.sample.unacknowledged = KiB(1);
    look();
  }
  void watch(Duration time) {
    (*this)->tail_watch.keep_for(time);
    pass(time);
  }
};

TEST(TailWatch, AProbeFollowsAtEachLookWhatHasLeftAndHasNotArrived) {
  Tail rig;
  rig.join(3, 3).sample.unacknowledged = Bytes(1);
  rig.watch(10ms);
  EXPECT_EQ(rig.line(2).take(), "probe probe");
  EXPECT_EQ(rig.line(3).take(), "") << "it holds no chunk";
}

TEST(TailWatch, NoProbeFollowsWhereItWouldNotHelp) {
  using Reason = std::pair<const char*, void (*)(Rig&)>;
  for (const auto& [what, make] : std::initializer_list<Reason>{
           {"the peer's transport has all", [](Rig& rig) { rig.line(2).sample.unacknowledged = Bytes(0); }},
           {"more is to follow anyway", [](Rig& rig) { rig.line(2).sample.unsent = Bytes(1); }},
           {"by RDMA", [](Rig& rig) { rig.line(2).by = Carrier::rdma; }}}) {
    Tail rig;
    make(rig);
    rig.watch(10ms);
    EXPECT_EQ(rig.line(2).take(), "") << what;
  }
  Tail old({.features = wire::feature_chunk_checksums});
  old.watch(10ms);
  EXPECT_EQ(old.line(2).take(), "") << "the peer does not know probes";
  Tail busy;
  busy->streams.set_rate(BitRate(8));
  busy.send(Bytes(1));
  busy.send(Bytes(1));
  busy.watch(10ms);
  EXPECT_FALSE(busy.stream(2).help.probe) << "chunks wait";
}

TEST(TailWatch, AnIdleStreamSendsAgainWhatHasNotMovedForTwoRoundTripsAndADelayedAcknowledgement) {
  for (const auto& [round_trip, patience] : {std::pair<Duration, Duration>(10ms, 40ms), {100ms, 200ms}}) {
    Tail rig({}, round_trip);
    Line& idle = rig.join(3, 3);
    rig.watch(patience);
    EXPECT_EQ(idle.take(), "");
    rig.watch(round_trip / 2);
    EXPECT_EQ(idle.take(), "1");
  }
}

TEST(TailWatch, TheIdleStreamsWithTheLargestWindowsHelpOneEach) {
  Tail rig;
  rig.hold(3);
  rig.hold(4);
  rig.hold(5);
  rig.line(5).sample = {.congestion_window = Bytes(9)};  // its chunk is out, though its transport is done
  rig.join(6, 6).sample.congestion_window = Bytes(2);
  rig.join(7, 7).sample.congestion_window = Bytes(1);
  rig.join(8, 8).sample = {.congestion_window = Bytes(9), .unacknowledged = Bytes(1)};
  rig.join(9, 9).sample.congestion_window = Bytes(9);
  rig.set_doubtful(9);
  rig.pass(40ms);
  rig.watch(5ms);
  std::string written;
  for (unsigned id = 2; id <= 9; ++id) written += rig.line(id).take() + ",";
  EXPECT_EQ(written, ",,probe,,1,2,,,");
}

TEST(TailWatch, WhatALostStreamHoldsWaitsForThePeersWord) {
  Tail rig;
  Line& idle = rig.join(3, 3);
  rig.lose(2);
  rig.watch(60ms);
  EXPECT_EQ(idle.take(), "");
}

}  // namespace
}  // namespace dwcp::amst::test
