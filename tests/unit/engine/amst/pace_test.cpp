// The rate that a session's streams get, and what it knows of what its path carries.
#include "tests/unit/engine/amst/rig.hpp"

namespace dwcp::amst::test {
namespace {

TEST(Pace, TheStreamsGetWhatTheUserWantsAtOnce) {
  Side side;
  side.config.rate_limit = BitRate(5000);
  Rig rig(side);
  EXPECT_EQ(rig->pace.rate(), BitRate(5000));
  for (const BitRate rate : {BitRate(7000), BitRate(0)}) {
    rig->pace.set_rate(rate);
    EXPECT_EQ(rig->pace.rate(), rate);
    EXPECT_EQ(rig->streams.rate(), rate);
  }
}

TEST(Pace, WhileAStreamIsDoubtfulAnEighthOfWhatWasCarriedIsLeftToIt) {
  Rig rig;
  rig.join(2, 0);
  rig.have_carried(BitRate(8000));
  EXPECT_EQ(rig->streams.rate(), BitRate(0));
  rig.set_doubtful(2);
  rig->pace.look();
  EXPECT_EQ(rig->streams.rate(), BitRate(7000));
  for (const auto& [wanted, given] : {std::pair(6000u, 6000u), {9000u, 7000u}}) {
    rig->pace.set_rate(BitRate(wanted));
    EXPECT_EQ(rig->streams.rate(), BitRate(given));
  }
  rig.lose(2);
  rig->pace.look();
  EXPECT_EQ(rig->streams.rate(), BitRate(9000));
}

TEST(Pace, AtFirstThePathCarriesWhatTheOpenStreamsBroughtOverUntilTheLastStoodStill) {
  Rig rig;
  EXPECT_EQ(rig->pace.carries(), BitRate(0));
  for (const unsigned id : {2u, 3u, 4u, 5u, 6u}) {
    rig.join(id, id);
    rig.carry(id, Bytes(1000));
    rig.pass(1s);
  }
  rig.look();
  rig.lose(2);
  EXPECT_EQ(rig->pace.carries(), BitRate(0)) << "streams that have nothing to do say nothing of it";
  for (const unsigned id : {3u, 5u, 4u}) {
    rig.line(id).sample.unacknowledged = Bytes(1);
    rig.carry(id, Bytes(1));
    rig.pass(2s);
    rig.look();
  }
  rig.pass(5s);
  rig.look();
  EXPECT_EQ(rig->pace.carries(), BitRate(8 * 4000 / 10));
}

TEST(Pace, LaterThePathCarriesTheBestOfLate) {
  Rig rig;
  rig.have_carried(BitRate(8000));
  EXPECT_EQ(rig->pace.carries(), BitRate(8000));
}

// Two streams by BBR over a long path, which carries 100 Mbit/s.
struct LongPath : Rig {
  explicit LongPath(const Side& side = {}, bool busy = true) : Rig(side) {
    usual = {.rtt_smoothed = 100ms, .rtt_min = 100ms, .congestion = CongestionControl::bbr};
    if (busy) keep_busy();
    join(2, 0);
    join(3, 1);
  }
  // The rate of the streams after so many looks; the thirteenth ends the first measurement.
  BitRate after(int looks = 13) {
    for (int i = 0; i < looks; ++i) {
      pass(250ms);
      acknowledge(Bytes(3'125'000));
      look();
      (*this)->pace.look();
    }
    return (*this)->streams.rate();
  }
};

TEST(Pace, CourtesyBeginsAtWhatWasCarriedOrDelivered) {
  LongPath path;
  path.join(4, 2, 1).sample.congestion = CongestionControl::cubic;
  path.lose(4);  // and has no say
  EXPECT_EQ(path.after(12), BitRate(0));
  EXPECT_FALSE(path->pace.leaves_room());
  EXPECT_EQ(path.after(1), BitRate(100'000'000));
  EXPECT_TRUE(path->pace.leaves_room());
  LongPath faster;
  for (const unsigned id : {2u, 3u}) faster.line(id).sample.delivery_rate = BitRate(60'000'000);
  EXPECT_EQ(faster.after(), BitRate(120'000'000));
}

TEST(Pace, CourtesyKeepsWithinTheConfiguredRate) {
  for (const auto& [limit, given] : {std::pair(90'000'000u, 90'000'000u), {110'000'000u, 100'000'000u}}) {
    Side side;
    side.config.rate_limit = BitRate(limit);
    EXPECT_EQ(LongPath(side).after(), BitRate(given));
  }
}

TEST(Pace, CourtesyEndsWhereTheStreamsSendMuchAgain) {
  LongPath path;
  path.after();
  path.line(2).sample.segments_retransmitted = 100;
  EXPECT_EQ(path.after(4), BitRate(0));
}

TEST(Pace, CourtesyIsForOneUndisturbedLongPathThatBbrFills) {
  using Reason = std::pair<const char*, void (*)(Rig&)>;
  for (const auto& [what, make] : std::initializer_list<Reason>{
           {"the first by CUBIC", [](Rig& rig) { rig.line(2).sample.congestion = CongestionControl::cubic; }},
           {"the last by CUBIC", [](Rig& rig) { rig.line(3).sample.congestion = CongestionControl::cubic; }},
           {"two paths", [](Rig& rig) { rig.line(3).to = far_end(1); }},
           {"near", [](Rig& rig) { rig.line(3).sample.rtt_min = 1ms; }},
           {"doubtful", [](Rig& rig) { rig.set_doubtful(2); }},
           {"replaced", [](Rig& rig) { rig.join(4, 0); }},
           {"just resumed", [](Rig& rig) { rig->have_been_suspended(); }},
           {"the line is divided", [](Rig& rig) { rig->pace.set_rate(BitRate(900'000'000)); }},
           {"no streams", [](Rig& rig) {
              rig.measure_round_trip(100ms);
              for (const unsigned id : {2u, 3u}) rig.peer_ends(id);
            }}}) {
    LongPath path;
    make(path);
    path.after();
    EXPECT_FALSE(path->pace.leaves_room()) << what;
  }
  EXPECT_EQ(LongPath({}, false).after(), BitRate(0)) << "nothing to send";
  Side rude;
  rude.config.courtesy = false;
  EXPECT_EQ(LongPath(rude).after(), BitRate(0));
}

}  // namespace
}  // namespace dwcp::amst::test
