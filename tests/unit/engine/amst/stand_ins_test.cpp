// Which streams that do not move keep their chunks, and which are given up.
#include "tests/unit/engine/amst/rig.hpp"

namespace dwcp::amst::test {
namespace {

// The peer takes 8000 bytes of the background.
Side narrow(unsigned paths = 1) {
  Side side{.paths = paths, .peer_window = Bytes(9142)};
  side.config.chunk_max = Bytes(4000);
  side.config.send_window = Bytes(16000);
  return side;
}

struct Stalling : Rig {
  explicit Stalling(const Side& side = narrow()) : Rig(side) {}

  // A stream that holds one chunk and takes no more.
  Line& moving(unsigned id, std::uint64_t bytes, Priority priority = Priority::background) {
    Line& one = join(id, id - 2);
    one.room = 0;
    if (bytes > 0) send(Bytes(bytes), priority);
    return one;
  }
  void stuck(unsigned id, std::uint64_t bytes, Priority priority = Priority::background) {
    moving(id, bytes, priority).sample.unacknowledged = Bytes(1);
    look();
  }
  // Who is given up at a look so much later, and why.
  std::string after(Duration time) {
    pass(time);
    look();
    (*this)->stand_ins.look();
    run();
    std::string lost;
    for (const platform::Record& record : platform.records)
      if (record.name == "amst.stream_lost")
        lost += std::to_string(std::get<std::uint64_t>(record.fields.at(2).value)) + " " +
                std::get<std::string>(record.fields.at(3).value) + "\n";
    told();
    return lost;
  }
  std::string after_an_outage() {
    outage(5s);
    return after(501ms);
  }
};

const std::string all_that_is_left = " timed out: it holds the only remaining data\n";
const std::string takes_room = " timed out: its data fills the window and blocks other streams\n";

TEST(StandIns, NothingIsJudgedWhileThePathIsSilent) {
  Stalling rig;
  rig.stuck(2, 1000);
  rig.cut();
  EXPECT_EQ(rig.after(1min), "");
}

TEST(StandIns, OneThatDoesNotComeBackIsDoubtfulUntilItMovesWhichSpeaksForItsPath) {
  Stalling rig(narrow(2));
  rig.stuck(2, 1000);
  rig.line(2).to = far_end(1);
  rig.moving(3, 1000);
  EXPECT_EQ(rig.after_an_outage(), "");
  EXPECT_TRUE(rig.stream(2).doubtful);
  EXPECT_FALSE(rig.stream(3).doubtful);
  rig->paths.failed(1);
  rig.line(3).to = far_end(1);
  rig.outage(1ms);
  EXPECT_EQ(rig.after(1ms), "");
  EXPECT_TRUE(rig.stream(2).doubtful) << "another grace is not to move";
  EXPECT_EQ(rig->paths.choose(1, 0), 0u);
  rig.carry(2, Bytes(100));
  EXPECT_EQ(rig.after(1ms), "");
  EXPECT_FALSE(rig.stream(2).doubtful);
  EXPECT_EQ(rig->paths.choose(1, 0), 1u);
}

TEST(StandIns, DoubtBeginsAfterTheGraceAndSaysNothingForThePath) {
  for (const unsigned paths : {2u, 0u}) {
    Stalling rig(narrow(paths));
    rig.stuck(2, 1000);
    rig.moving(3, 1000);
    rig.stuck(4, 1000);
    rig.lose(4);
    rig.outage(1s);
    rig.after(500ms);
    EXPECT_FALSE(rig.stream(2).doubtful);
    rig.after(1ms);
    EXPECT_TRUE(rig.stream(2).doubtful);
    EXPECT_FALSE(rig.stream(4).doubtful) << "it is lost already";
    if (paths > 0) {
      EXPECT_EQ(rig->paths.choose(0, 0), 1u);
    }
    rig.carry(2, Bytes(100));
    rig.after(1ms);
    EXPECT_FALSE(rig.stream(2).doubtful);
  }
}

TEST(StandIns, OneThatStandsStillForTheWholeTimeoutIsLost) {
  Stalling rig;
  rig.stuck(2, 1000);
  rig.moving(3, 1000);
  EXPECT_EQ(rig.after(10s), "");
  EXPECT_EQ(rig.after(1ns), "2 timed out: no progress while the path works\n");
}

TEST(StandIns, WhatIsUrgentDoesNotWait) {
  Stalling rig;
  rig.stuck(2, 1000, Priority::requested);
  rig.stuck(3, 1000);
  rig.moving(4, 1000, Priority::requested);
  EXPECT_EQ(rig.after_an_outage(), "2 timed out: stalled with urgent data while the path works\n");
}

TEST(StandIns, TheDialingSideGivesUpOneForWhichNoStandInIsLeft) {
  const auto lost = [](unsigned paths, bool replaced) {
    Side side = narrow(paths);
    side.config.streams = Limits::streams_max - 1;
    Stalling rig(side);
    rig.stuck(2, 1000);
    rig.stuck(3, 1000);
    rig.moving(4, 1000);
    if (replaced) rig.join(5, 1);
    return rig.after_an_outage();
  };
  EXPECT_EQ(lost(1, false), "3 timed out: stalled while the path works, and no spare stream is left\n");
  EXPECT_EQ(lost(1, true), "");
  EXPECT_EQ(lost(0, false), "");
}

TEST(StandIns, TheAcceptingSideGetsANewStreamByGivingUpTheOneThatHoldsLeast) {
  const auto lost = [](unsigned paths, bool one_moves) {
    Stalling rig(narrow(paths));
    if (one_moves) rig.moving(2, 100);
    rig.stuck(3, 2000);
    rig.stuck(4, 1000);
    rig.stuck(5, 3000);
    rig.send(Bytes(100));
    return rig.after_an_outage();
  };
  EXPECT_EQ(lost(0, false), "4 timed out: no stream has made progress since the path recovered\n");
  EXPECT_EQ(lost(0, true), "");
  EXPECT_EQ(lost(1, false), "") << "stand-ins will take what waits";
}

TEST(StandIns, AllAreGivenUpThatHoldTheLastChunksBeforeAPause) {
  Stalling rig;
  rig.have_carried(BitRate(80));  // however slow the path is
  rig.stuck(2, 3000);
  rig.stuck(3, 3000);
  rig.moving(4, 100);
  EXPECT_EQ(rig.after_an_outage(), "") << "another chunk is still on its way";
  rig.peer_releases({3, 3});
  EXPECT_EQ(rig.after(1ms), "2" + all_that_is_left + "3" + all_that_is_left);
}

TEST(StandIns, OneThatHoldsNothingStays) {
  Stalling rig;
  rig.stuck(2, 0);
  EXPECT_EQ(rig.after_an_outage(), "");
  EXPECT_TRUE(rig.stream(2).doubtful);
}

TEST(StandIns, AllAreGivenUpWhereTheReceiverDoesNothingWithTheRest) {
  Stalling rig;
  rig.stuck(2, 2000);
  rig.stuck(3, 1000);
  rig.moving(4, 4000);
  rig.send(Bytes(4000));
  EXPECT_EQ(rig.after_an_outage(), "");
  rig.peer_has({3, 3});
  EXPECT_EQ(rig.after(1ms), "2" + all_that_is_left + "3" + all_that_is_left);
}

TEST(StandIns, TheOneWithLeastGoesWhereTheyTakeMoreThanThreeQuartersOfAFullWindow) {
  for (const auto& [others, lost] :
       {std::pair<unsigned, std::string>(2000, ""), {1998, "3" + takes_room}, {0, "3" + takes_room}}) {
    Stalling rig;
    rig.stuck(2, 4000);
    rig.stuck(3, 2000);
    rig.moving(4, others);
    rig.send(Bytes(4000));
    EXPECT_EQ(rig.after_an_outage(), lost) << others;
  }
}

TEST(StandIns, ASenderWhoseOwnWindowIsFullDoesNotPause) {
  Side side = narrow();
  side.config.send_window = Bytes(8000);
  Stalling rig(side);
  rig.stuck(2, 3000);
  rig.stuck(3, 1000);
  EXPECT_EQ(rig.after(1s), "") << "to stand still counts only before a pause";
  EXPECT_EQ(rig.after_an_outage(), "3" + takes_room);
}

TEST(StandIns, BeforeAPauseToStandStillForTheGraceAndTwoRoundTripsIsEnough) {
  for (const auto& [round_trip, patience] : {std::pair<Duration, Duration>(1ms, 500ms), {400ms, 800ms}}) {
    Stalling rig;
    rig.measure_round_trip(round_trip);
    rig.stuck(2, 1000, Priority::requested);
    EXPECT_EQ(rig.after(patience), "");
    EXPECT_EQ(rig.after(1ns), "2 timed out: stalled with urgent data while the path works\n");
  }
}

TEST(StandIns, OnASlowLineWhatStandsStillIsWaitedForAsLongAsItTakesToSendAgain) {
  Stalling rig;
  rig.have_carried(BitRate(8000));
  rig.stuck(2, 3000);
  rig.stuck(3, 2000);
  EXPECT_EQ(rig.after(2s - 1ns), "");
  EXPECT_EQ(rig.after(1ns), "3" + all_that_is_left);
}

TEST(StandIns, WhatWasLostBeforeIsWaitedForTwiceAsLongEachTime) {
  Stalling rig;
  rig.send(Bytes(1000));
  unsigned id = 2;
  for (const Duration patience : std::initializer_list<Duration>{500ms + 1ns, 1s, 2s, 4s}) {
    rig.stuck(id, 0);
    EXPECT_EQ(rig.after(patience - 1ns), "");
    EXPECT_EQ(rig.after(1ns), std::to_string(id) + all_that_is_left);
    rig.peer_ends(id++);
  }
}

}  // namespace
}  // namespace dwcp::amst::test
