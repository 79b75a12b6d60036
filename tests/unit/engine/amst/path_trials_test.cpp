// What the streams of each path tell its trial of another congestion control, and what becomes of the verdict.
#include "tests/unit/engine/amst/rig.hpp"

namespace dwcp::amst::test {
namespace {

Side by_path() {
  Side side;
  side.config.congestion = CongestionControl::by_path;
  return side;
}

// Streams 2 and 3 by CUBIC, which carry 32 Mbit/s each and lose without a queue.
struct LossyPath : Rig {
  static constexpr int until_it_tries = 13, of_a_trial = 8;  // looks

  explicit LossyPath(const Side& side = by_path(), bool busy = true) : Rig(side) {
    usual = {.rtt_smoothed = 1ms, .rtt_min = 1ms, .congestion = CongestionControl::cubic};
    if (busy) keep_busy();
    join(2, 0);
    join(3, 1);
  }
  // Whether a trial runs after so many looks.
  bool after(int looks) {
    for (int i = 0; i < looks; ++i) {
      pass(250ms);
      for (const DataStream& one : (*this)->streams.all()) {
        PathSample& sample = line(one.id.value).sample;
        const bool bbr = sample.congestion == CongestionControl::bbr;
        carry(one.id.value, bbr ? by_bbr : Bytes(1'000'000));
        sample.segments_sent += 600;
        if (!clean.contains(one.id.value)) sample.segments_retransmitted += bbr ? again_by_bbr : 5;
      }
      look();
      (*this)->trials.look();
      start((*this)->trials.settle());
      run();
    }
    return (*this)->trials.trying();
  }
  // The ids of the streams that run it.
  std::string with_bbr() {
    std::string ids;
    for (const DataStream& one : (*this)->streams.all())
      if (line(one.id.value).sample.congestion == CongestionControl::bbr) ids += std::to_string(one.id.value) + ' ';
    return ids;
  }

  Bytes by_bbr{2'000'000};  // at each look
  unsigned again_by_bbr = 6;
  std::set<std::uint64_t> clean;
};

TEST(PathTrials, WhatPaysIsKeptToldAndGivenToStreamsThatJoinLater) {
  LossyPath path;
  EXPECT_FALSE(path.after(LossyPath::until_it_tries - 1));
  EXPECT_TRUE(path.after(1));
  EXPECT_EQ(path.with_bbr(), "2 3 ");
  EXPECT_FALSE(path.after(LossyPath::of_a_trial));
  EXPECT_EQ(path.told("congestion"),
            "congestion remote='10.0.0.2' from='cubic' to='bbr' why='0.83 % sent again' before_bps=64000000 "
            "during_bps=128000000 again_during='1.00 %' kept=yes verdict='it pays'\n");
  EXPECT_EQ(path.stats().congestion_trials, 1u);
  EXPECT_EQ(path.stats().congestion_kept, 1u);
  path.join(4, 2);
  path.join(5, 3, 0, Carrier::rdma);
  path.join(6, 4);
  path.lose(6);
  path.after(1);
  EXPECT_EQ(path.with_bbr(), "2 3 4 ");
  EXPECT_EQ(path.line(2).congestion_asked, 1u);
}

TEST(PathTrials, WhatDoesNotPayIsTakenBack) {
  LossyPath path;
  path.by_bbr = Bytes(900'000);
  path.again_by_bbr = 75;
  path.after(LossyPath::until_it_tries + LossyPath::of_a_trial);
  EXPECT_EQ(path.told("congestion"),
            "congestion remote='10.0.0.2' from='cubic' to='bbr' why='0.83 % sent again' before_bps=64000000 "
            "during_bps=57600000 again_during='12.50 %' kept=no verdict='it does not pay'\n");
  EXPECT_EQ(path.with_bbr(), "");
  EXPECT_EQ(path.stats().congestion_trials, 1u);
  EXPECT_EQ(path.stats().congestion_kept, 0u);
}

TEST(PathTrials, OneWithPausesCannotTell) {
  LossyPath path;
  path.by_bbr = Bytes(900'000);
  path.after(LossyPath::until_it_tries);
  path.line(2).make_room();
  path.after(LossyPath::of_a_trial);
  EXPECT_TRUE(path.told("congestion").ends_with("kept=no verdict='too little was sent to tell'\n"));
}

TEST(PathTrials, OneWhoseStreamsAreAllGoneEnds) {
  LossyPath path;
  path.after(LossyPath::until_it_tries);
  path.peer_ends(2);
  path.peer_ends(3);
  EXPECT_FALSE(path.after(1));
  EXPECT_TRUE(path.told("congestion").ends_with("kept=no verdict='streams came or went, or the path was away'\n"));
}

TEST(PathTrials, NoneBeginsWhereTheLossesMayHaveAnotherCause) {
  using Reason = std::pair<const char*, void (*)(Rig&)>;
  for (const auto& [what, make] : std::initializer_list<Reason>{
           {"the first is doubtful", [](Rig& rig) { rig.set_doubtful(2); }},
           {"one is replaced", [](Rig& rig) { rig.join(4, 0); }},
           {"just resumed", [](Rig& rig) { rig->have_been_suspended(); }},
           {"no round trip yet", [](Rig& rig) { rig.line(2).sample.rtt_min = 0ms; }},
           {"the first runs another", [](Rig& rig) { rig.line(2).sample.congestion = CongestionControl::bbr; }},
           {"the first has a queue", [](Rig& rig) { rig.line(2).sample.rtt_smoothed = 4ms; }},
           {"the last has a queue", [](Rig& rig) { rig.line(3).sample.rtt_smoothed = 4ms; }},
           {"the first was never without",
            [](Rig& rig) { rig.line(2).sample.rtt_smoothed = rig.line(2).sample.rtt_min = 4ms; }},
           {"the last was never without",
            [](Rig& rig) { rig.line(3).sample.rtt_smoothed = rig.line(3).sample.rtt_min = 4ms; }},
           {"held back", [](Rig& rig) { rig->streams.set_rate(BitRate(70'000'000)); }},
           {"by RDMA", [](Rig& rig) { rig.line(2).by = rig.line(3).by = Carrier::rdma; }}}) {
    LossyPath path;
    make(path);
    EXPECT_FALSE(path.after(LossyPath::until_it_tries)) << what;
  }
  EXPECT_FALSE(LossyPath(by_path(), false).after(LossyPath::until_it_tries)) << "nothing to send";
  EXPECT_FALSE(LossyPath(Side{}).after(LossyPath::until_it_tries)) << "not by_path";
}

TEST(PathTrials, WhatHasPassedDoesNotStandInTheWay) {
  LossyPath path;
  path.line(2).sample.rtt_smoothed = 50ms;
  path.join(4, 2);
  path.set_doubtful(4);
  path.after(1);
  path.line(2).sample.rtt_smoothed = 1ms;
  path.lose(4);
  EXPECT_TRUE(path.after(LossyPath::until_it_tries));
}

TEST(PathTrials, EachPairOfAddressesHasItsOwn) {
  LossyPath path;
  path.join(4, 2, 1);
  path.join(5, 3).from = far_end(9);
  path.clean = {4, 5};
  EXPECT_TRUE(path.after(LossyPath::until_it_tries));
  EXPECT_EQ(path.with_bbr(), "2 3 ");
}

TEST(PathTrials, ARateIsSharedByThePathsThatAreInUse) {
  for (const bool used : {true, false}) {
    LossyPath path;
    path.join(4, 2, 1);
    path.clean = {4};
    path->streams.set_rate(BitRate(140'000'000));
    path.after(1);
    if (!used) path.lose(4);
    EXPECT_EQ(path.after(LossyPath::until_it_tries), !used);
  }
}

TEST(PathTrials, WhatTheHostRefusesIsSaidOnceAndNotAskedForAgain) {
  LossyPath path;
  path.join(4, 2, 1);
  for (const unsigned id : {2u, 3u, 4u}) path.line(id).refuses_congestion = true;
  EXPECT_FALSE(path.after(LossyPath::until_it_tries));
  for (int look = 0; look < 160; ++look) ASSERT_FALSE(path.after(1));
  EXPECT_EQ(path.told("congestion"), "congestion_refused wanted='bbr' reason='bad configuration: not on this host'\n");
  EXPECT_EQ(path.line(2).congestion_asked + path.line(3).congestion_asked + path.line(4).congestion_asked, 1u);
  EXPECT_EQ(path.stats().congestion_trials, 0u);
}

TEST(PathTrials, WhatWasKeptAndIsRefusedToALaterStreamIsNotAskedForAgainEither) {
  LossyPath path;
  path.after(LossyPath::until_it_tries + LossyPath::of_a_trial);
  path.join(4, 2).refuses_congestion = true;
  path.after(3);
  EXPECT_EQ(path.line(4).congestion_asked, 1u);
  EXPECT_EQ(path.with_bbr(), "2 3 ");
}

TEST(PathTrials, ARefusalDoesNotEndAnotherPathsTrialOfTheOtherControl) {
  LossyPath path;
  path.again_by_bbr = 75;
  Line& other = path.join(4, 2, 1);
  other.sample.congestion = CongestionControl::bbr;
  other.refuses_congestion = true;
  EXPECT_TRUE(path.after(LossyPath::until_it_tries));
  EXPECT_EQ(other.congestion_asked, 1u);
  EXPECT_EQ(path.with_bbr(), "2 3 4 ");
}

TEST(PathTrials, CubicIsTriedWhereBbrWastesMuchUnlessTheHostRefusedIt) {
  LossyPath path;
  path.again_by_bbr = 75;
  for (const unsigned id : {2u, 3u}) {
    path.line(id).sample.congestion = CongestionControl::bbr;
    path.line(id).refuses_congestion = true;
  }
  for (int look = 0; look < 160; ++look) ASSERT_FALSE(path.after(1));
  EXPECT_EQ(path.told("congestion"),
            "congestion_refused wanted='cubic' reason='bad configuration: not on this host'\n");
}

TEST(PathTrials, APathBeyondTheMostIsWatchedWhenAnotherIsNoLongerUsed) {
  LossyPath path;
  for (unsigned i = 1; i < Limits::endpoints_max; ++i) {
    Line& line = path.join(10 + i, 10 + i, i / 2);
    line.from = i % 2 == 0 ? Endpoint{} : far_end(99);
    if (i < Limits::endpoints_max - 1) path.clean.insert(10 + i);
  }
  path.join(50, 50, 50);
  path.after(LossyPath::until_it_tries);
  EXPECT_EQ(path.with_bbr(), "2 3 25 ");
  path.lose(15);
  path.join(51, 51, 51);
  path.after(LossyPath::until_it_tries);
  EXPECT_EQ(path.with_bbr(), "2 3 25 50 ");
}

}  // namespace
}  // namespace dwcp::amst::test
