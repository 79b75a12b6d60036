// For how many streams a session has a place: by trying, and by what a slow line holds.
#include "tests/unit/engine/amst/rig.hpp"

namespace dwcp::amst::test {
namespace {

Side between(unsigned least, unsigned most, unsigned paths = 1) {
  Side side{.paths = paths};
  side.config.streams_min = least;
  side.config.streams = most;
  return side;
}

unsigned places(Rig& rig) {
  unsigned count = 0;
  for (unsigned index = 0; index < 2 * Limits::streams_max; ++index) count += rig->count.has_place(index) ? 1 : 0;
  return count;
}

TEST(StreamCount, EachPathBeginsWithFourWithinItsShareOfTheBounds) {
  struct Case {
    unsigned least, most, paths, places;
  };
  constexpr unsigned all = Limits::streams_max;  // the dialer keeps those that are configured
  for (const Case& one : {Case{1, 16, 1, 4}, Case{1, 16, 2, 8}, Case{1, 6, 2, 6}, Case{12, 16, 2, 12}, Case{1, 2, 2, 2},
                          Case{0, 16, 1, all}, Case{8, 8, 1, all}, Case{1, 2, 3, all}, Case{1, 16, 0, all}}) {
    Rig rig(between(one.least, one.most, one.paths));
    EXPECT_EQ(places(rig), one.places) << one.least << ".." << one.most << " on " << one.paths;
  }
}

TEST(StreamCount, AStreamWithoutAPlaceLeaves) {
  Rig rig(between(1, 16));
  rig.join(2, 3);
  rig.join(3, 4);
  rig->count.look();
  EXPECT_FALSE(rig.stream(2).leaving);
  EXPECT_TRUE(rig.stream(3).leaving);
}

// Four streams on each path, which have enough to do.
struct Climbing : Rig {
  static constexpr int of_a_measurement = 6;  // looks, with the settling

  explicit Climbing(const Side& side = between(1, 16), bool busy = true) : Rig(side) {
    if (busy) keep_busy();
    for (unsigned index = 0; index < 4 * side.paths; ++index) join(2 + index, index, index % side.paths);
  }
  // Each stream carries as much as any other, but those that are `useless`.
  void step() {
    pass(250ms);
    for (const DataStream& one : (*this)->streams.all())
      if (!useless.contains(one.index)) carry(one.id.value, Bytes(1'000'000));
    look();
  }
  std::string after(int looks = of_a_measurement) {
    for (int i = 0; i < looks; ++i) {
      step();
      (*this)->count.look();
    }
    return told("streams_wanted");
  }

  std::set<unsigned> useless;
};

TEST(StreamCount, EachPathGetsMoreOrFewerByWhatItsOwnStreamsCarry) {
  Climbing rig(between(1, 32, 2));
  EXPECT_EQ(rig.after(Climbing::of_a_measurement - 1), "");
  EXPECT_FALSE(rig.may_dial());
  EXPECT_EQ(rig.after(1), "streams_wanted path=0 streams=6 before=4\nstreams_wanted path=1 streams=6 before=4\n");
  EXPECT_TRUE(rig.may_dial());
  for (unsigned index = 8; index < 12; ++index) rig.join(2 + index, index, index % 2);
  rig.useless = {9, 11};
  EXPECT_EQ(rig.after(), "streams_wanted path=0 streams=9 before=6\nstreams_wanted path=1 streams=3 before=6\n");
  EXPECT_TRUE(rig->count.has_place(16) && rig->count.has_place(5));
  EXPECT_FALSE(rig->count.has_place(18) || rig->count.has_place(7));
}

TEST(StreamCount, NoPathGoesBelowOne) {
  Climbing rig(between(1, 8, 2));
  rig.useless = {2, 3, 4, 5, 6, 7};
  for (const unsigned left : {6u, 4u, 2u, 2u}) {
    rig.after();
    EXPECT_EQ(places(rig), left);
  }
}

TEST(StreamCount, NothingIsLearnedUnlessAllStreamsHaveEnoughToDo) {
  using Reason = std::pair<const char*, void (*)(Rig&)>;
  for (const auto& [what, make] :
       std::initializer_list<Reason>{{"silent", [](Rig& rig) { rig.cut(); }},
                                     {"suspended", [](Rig& rig) { rig->set_state(State::suspended); }},
                                     {"doubtful", [](Rig& rig) { rig.set_doubtful(2); }},
                                     {"a long round trip", [](Rig& rig) { rig.measure_round_trip(100ms); }}}) {
    Climbing rig;
    make(rig);
    EXPECT_EQ(rig.after(), "") << what;
  }
  EXPECT_EQ(Climbing(between(1, 16), false).after(), "") << "nothing to send";
}

TEST(StreamCount, NothingIsLearnedWhileCourtesyHoldsBackOrAnotherControlIsTried) {
  for (const CongestionControl running : {CongestionControl::bbr, CongestionControl::cubic}) {
    Side side = between(1, 16);
    side.config.congestion = CongestionControl::by_path;
    Climbing rig(side);
    for (unsigned looks = 1; looks <= 13; ++looks) {
      for (unsigned id = 2; id < 6; ++id)
        rig.line(id).sample = {.rtt_smoothed = 10ms,
                               .rtt_min = 10ms,
                               .segments_sent = 1000 * looks,
                               .segments_retransmitted = looks,
                               .congestion = running};
      rig.step();
      rig.acknowledge(Bytes(4'000'000));
      rig->pace.look();
      rig->trials.look();
    }
    ASSERT_NE(rig->pace.leaves_room(), rig->trials.trying());
    EXPECT_EQ(rig.after(), "");
  }
}

// Stream 2 moves on a line that holds what three streams have under way; 3 stands still.
struct Crowded : Rig {
  explicit Crowded(const Side& side = {}, BitRate rate = BitRate(7'000'000)) : Rig(side) {
    have_carried(rate);
    usual.unacknowledged = Bytes(1);
    join(2, 0);
    join(3, 1);
    look();
  }
  std::string after(Duration time, bool moves = true) {
    pass(time);
    if (moves) carry(2, Bytes(100));
    look();
    (*this)->count.look();
    return told("streams_fit");
  }
};

TEST(StreamCount, ALineOnWhichSomeStandStillGetsAsManyAsFitAndMoreWhenMoreFit) {
  Crowded rig;
  EXPECT_EQ(rig.after(500ms), "");
  EXPECT_EQ(rig.after(1ns), "streams_fit streams=3\n");
  EXPECT_EQ(places(rig), 3u);
  EXPECT_EQ(rig.after(1ms), "");
  rig.may_dial();
  rig.line(3).sample.unacknowledged = Bytes(0);
  rig.line(2).sample.rtt_smoothed = 90ms;
  for (const auto& [least, streams] : {std::pair<Duration, std::string>(40ms, "6"), {80ms, "8"}}) {
    rig.line(2).sample.rtt_min = least;
    EXPECT_EQ(rig.after(1ms), "streams_fit streams=" + streams + "\n");
    EXPECT_TRUE(rig.may_dial());
  }
}

TEST(StreamCount, HoweverSlowTheLineEachPathKeepsAStream) {
  Crowded rig({.paths = 2}, BitRate(8000));
  EXPECT_EQ(rig.after(1s), "streams_fit streams=1\n");
  EXPECT_EQ(places(rig), 2u);
}

TEST(StreamCount, OneThatIsEndingDoesNotComeBackWhenItHasAPlaceAgain) {
  Crowded rig;
  rig.join(4, 3);
  rig.after(1s);
  rig->streams.finish_spare();
  rig.line(2).sample.rtt_smoothed = rig.line(2).sample.rtt_min = 80ms;
  EXPECT_EQ(rig.after(1ms), "streams_fit streams=8\n");
  EXPECT_TRUE(rig.stream(4).leaving);
}

TEST(StreamCount, ToStandStillForAnotherReasonIsNoCrowding) {
  using Reason = std::pair<const char*, void (*)(Rig&)>;
  for (const auto& [what, make] : std::initializer_list<Reason>{
           {"silent", [](Rig& rig) { rig.cut(); }},
           {"not back from an outage", [](Rig& rig) { rig.outage(1ms); }},
           {"replaced", [](Rig& rig) { rig.join(4, 1).sample.unacknowledged = Bytes(0); }},
           {"a long round trip", [](Rig& rig) { rig.measure_round_trip(1s); }},
           {"the other has nothing to do", [](Rig& rig) { rig.line(2).sample.unacknowledged = Bytes(0); }}}) {
    Crowded rig;
    make(rig);
    EXPECT_EQ(rig.after(1s), "") << what;
  }
  EXPECT_EQ(Crowded().after(1s, false), "") << "the path is cut in one direction";
  EXPECT_EQ(Crowded({.paths = 0}).after(1s), "") << "the dialing side decides";
  Crowded rig;
  rig.after(400ms);
  rig.lose(2);
  EXPECT_EQ(rig.after(200ms, false), "") << "what moved last is lost";
}

}  // namespace
}  // namespace dwcp::amst::test
