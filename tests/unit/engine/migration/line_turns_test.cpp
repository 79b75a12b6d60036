#include "engine/migration/path/line_turns.hpp"

#include <gtest/gtest.h>

namespace dwcp::migration::line_turns_test {
namespace {

using namespace std::chrono_literals;

constexpr BitRate megabits(std::uint64_t n) { return BitRate(n * 1'000'000); }
const VmId first("first"), second("second"), third("third");
constexpr Duration rtt = 20ms;

struct Line {
  explicit Line(std::optional<BitRate> carries = {}) : known(carries) {}
  LineTurns turns;
  TimePoint now{};
  std::optional<BitRate> known;
  Bytes arrived{0};  // of the first

  void ask(const VmId& vm, Bytes size = MiB(64), LineTurns::Wish wish = {}) {
    wish.to = "host-b";
    wish.size = size;
    turns.ask(vm, wish, now);
  }
  bool may_go(const VmId& vm) const { return turns.may_go(vm, known, rtt, now); }
  void begin(const VmId& vm) {
    turns.go(vm, now);
    turns.begin(vm, now);
  }
  // What has arrived for 60 ms.
  void see(const VmId& vm, BitRate rate, Duration round_trip) {
    now += 60ms;
    arrived += bytes_in(60ms, rate);
    turns.see(vm, {.arrived = arrived, .rtt = round_trip, .rtt_least = rtt}, now);
  }
};

TEST(LineTurns, OnASlowLineTheyGoOneAfterTheOther) {
  Line line(megabits(8));
  line.ask(first);
  line.ask(second);
  line.ask(third);
  EXPECT_TRUE(line.may_go(first));
  EXPECT_FALSE(line.may_go(second)) << "the first has not gone yet";
  line.begin(first);
  line.now += 30s;
  EXPECT_FALSE(line.may_go(second));
  line.turns.leave(first);
  EXPECT_TRUE(line.may_go(second));
  EXPECT_FALSE(line.may_go(third));
}

TEST(LineTurns, OnAFastLineOnlyTheFirstBurstIsWaitedFor) {
  Line line(megabits(100));
  line.ask(first);
  line.ask(second);
  EXPECT_TRUE(line.may_go(second));
  line.begin(first);
  EXPECT_FALSE(line.may_go(second));
  line.now += 10ms;
  EXPECT_TRUE(line.may_go(second));
}

TEST(LineTurns, AMigrationAtItsOwnLimitHoldsUpNoOther) {
  Line line;
  line.ask(first);
  line.ask(second);
  line.begin(first);
  line.see(first, megabits(3), 3 * rtt);  // as on a busy host
  line.now += 1s;
  for (int look = 0; look < 2; ++look) line.see(first, megabits(3), rtt);
  EXPECT_FALSE(line.may_go(second));
  line.turns.set_limit(first, megabits(6));
  EXPECT_FALSE(line.may_go(second)) << "the link may be what limits it";
  line.turns.set_limit(first, megabits(3));
  EXPECT_TRUE(line.may_go(second));
  line.known = megabits(4);
  EXPECT_FALSE(line.may_go(second)) << "it leaves too little";
  line.known.reset();
  line.see(first, megabits(3), 3 * rtt);
  EXPECT_FALSE(line.may_go(second)) << "the link is full";
}

TEST(LineTurns, OthersHaveTheirOwnLine) {
  Line line(megabits(8));
  line.ask(first);
  line.begin(first);
  line.turns.ask(second, {.to = "host-c", .size = MiB(64)}, line.now);
  EXPECT_TRUE(line.may_go(second));
}

TEST(LineTurns, AFullLineSaysNothingOfTheOthers) {
  Line line;
  line.ask(first);
  line.begin(first);
  for (const VmId& vm : {second, third}) line.turns.ask(vm, {.to = "host-c", .size = MiB(64)}, line.now);
  line.begin(second);
  line.see(first, megabits(3), 3 * rtt);
  line.now += 22 * rtt;
  EXPECT_TRUE(line.may_go(third));
}

TEST(LineTurns, AnUnknownLineIsJudgedByTheFirst) {
  Line line;
  line.ask(first);
  line.ask(second);
  line.begin(first);
  EXPECT_FALSE(line.may_go(second));
  line.see(first, megabits(30), rtt);
  EXPECT_FALSE(line.may_go(second));
  line.now += 10 * rtt;
  EXPECT_TRUE(line.may_go(second)) << "it did not fill the line";
  line.see(first, megabits(30), 3 * rtt);
  EXPECT_FALSE(line.may_go(second)) << "a queue stands";
  line.see(first, megabits(30), rtt);
  EXPECT_FALSE(line.may_go(second)) << "and drains now and then";
  line.see(first, megabits(60), 3 * rtt);
  EXPECT_TRUE(line.may_go(second)) << "it carries more than was thought";
}

TEST(LineTurns, AMomentInWhichNothingArrivesDoesNotMakeAGuestLate) {
  Line line;
  line.ask(first);
  line.ask(second);
  line.begin(first);
  line.now += 20s;
  line.arrived = bytes_in(20s, megabits(8));
  line.see(first, megabits(8), 3 * rtt);
  line.see(first, BitRate(0), 3 * rtt);
  EXPECT_FALSE(line.may_go(second)) << "64 MiB take 67 s";
}

TEST(LineTurns, AnUnknownLineHoldsNobodyUpAgainForEachWhoGoes) {
  Line line;
  for (const VmId& vm : {first, second, third}) line.ask(vm);
  line.begin(first);
  line.now += 23 * rtt;
  EXPECT_TRUE(line.may_go(second));
  line.begin(second);
  EXPECT_TRUE(line.may_go(third));
}

TEST(LineTurns, WhoeverWaitedKnowsTheLineWhenTheNextOneBegins) {
  Line line;
  for (const VmId& vm : {first, second, third}) line.ask(vm);
  line.begin(first);
  line.see(first, megabits(3), 3 * rtt);
  line.now += 30s;
  line.turns.leave(first);
  line.begin(second);
  line.now += 12 * rtt;
  EXPECT_FALSE(line.may_go(third));
}

TEST(LineTurns, WhatDrownsInAShortQueueTellsOfASlowLine) {
  Line line;
  line.ask(first);
  line.ask(second);
  line.begin(first);
  line.now += 12 * rtt;
  line.turns.see(first, {.rtt = rtt, .rtt_least = rtt, .segments = 100, .repeated = 1}, line.now);
  EXPECT_TRUE(line.may_go(second)) << "the path loses some by itself";
  line.turns.see(first, {.rtt = rtt, .rtt_least = rtt, .segments = 100, .repeated = 20}, line.now);
  EXPECT_FALSE(line.may_go(second));
}

TEST(LineTurns, WhoeverIsSlowToBeginHoldsNobodyUp) {
  Line line;
  line.ask(first);
  line.ask(second);
  line.turns.go(first, line.now);
  EXPECT_FALSE(line.may_go(second));
  line.now += 1s;
  EXPECT_TRUE(line.may_go(second));
}

TEST(LineTurns, WhoIsDueFirstGoesFirstThenWhoMattersMost) {
  Line line(megabits(8));
  line.ask(first);
  line.ask(second, MiB(64), {.priority = 3});
  line.ask(third, MiB(64), {.due = TimePoint{} + 60s});
  EXPECT_TRUE(line.may_go(third));
  EXPECT_FALSE(line.may_go(second));
  line.begin(third);
  line.turns.leave(third);
  EXPECT_TRUE(line.may_go(second));
  EXPECT_FALSE(line.may_go(first));
}

TEST(LineTurns, ASmallGuestDoesNotWaitForAHugeOne) {
  Line line(megabits(8));
  line.ask(first, GiB(1));
  line.begin(first);
  line.ask(second, MiB(64));
  line.ask(third, MiB(512));
  EXPECT_TRUE(line.may_go(second));
  EXPECT_FALSE(line.may_go(third));
  line.turns.see(first, {.carried = MiB(960), .rtt = rtt, .rtt_least = rtt}, line.now);
  EXPECT_FALSE(line.may_go(second)) << "it is nearly over";
}

TEST(LineTurns, WhoeverDoesNotArriveHoldsTheOthersUpForAWhileOnly) {
  Line line(megabits(8));
  line.ask(first);
  line.ask(second);
  line.begin(first);
  line.now += 150s;  // 64 MiB take 67 s
  EXPECT_FALSE(line.may_go(second));
  line.now += 100s;
  EXPECT_TRUE(line.may_go(second));
}

TEST(FewStreams, AreForWhoHasSeenAQueueOnANarrowLineAndHasMuchToSend) {
  const auto takes_few = [](Duration rtt_seen, BitRate rate, Bytes size) {
    LineTurns line;
    const VmId ahead("ahead"), behind("behind");
    line.ask(ahead, {.to = "b", .size = MiB(8)}, {});
    line.go(ahead, {});
    line.begin(ahead, {});
    line.ask(behind, {.to = "b", .size = size}, {});
    line.see(ahead, {.rtt = 300ms, .rtt_least = 100ms}, TimePoint{} + 100ms);  // the first burst
    for (const Duration at : {1s, 2s, 3s, 4s, 5s})
      line.see(ahead, {.rtt = rtt_seen, .rtt_least = 100ms}, TimePoint{} + at);
    EXPECT_FALSE(line.takes_few_streams(ahead, rate, 100ms)) << "it has not waited";
    return line.takes_few_streams(behind, rate, 100ms);
  };
  constexpr BitRate slow(2'000'000);
  EXPECT_TRUE(takes_few(200ms, slow, MiB(8)));
  EXPECT_FALSE(takes_few(101ms, slow, MiB(8))) << "losses hold it back";
  EXPECT_FALSE(takes_few(200ms, LineTurns::narrow, MiB(8)));
  EXPECT_FALSE(takes_few(200ms, BitRate(0), MiB(8)));
  EXPECT_FALSE(takes_few(200ms, slow, KiB(512))) << "a new session would take longer than it saves";
}

TEST(LineTurns, ALineIsNoNarrowerThanTheMostThatArrivedWhileOneWaited) {
  LineTurns line;
  const VmId ahead("ahead"), behind("behind");
  line.ask(ahead, {.to = "b", .size = MiB(8)}, {});
  line.go(ahead, {});
  line.begin(ahead, {});
  line.ask(behind, {.to = "b", .size = MiB(8)}, {});
  line.see(ahead, {.arrived = MiB(3), .rtt = 300ms, .rtt_least = 100ms}, TimePoint{} + 1s);
  line.see(ahead, {.arrived = MiB(3), .rtt = 300ms, .rtt_least = 100ms}, TimePoint{} + 2s);
  EXPECT_FALSE(line.takes_few_streams(behind, BitRate(2'000'000), 100ms));
}

TEST(LineTurns, NobodyWaitsForThoseWhoGoElsewhere) {
  for (const BitRate rate : {megabits(8), megabits(100)}) {
    Line line(rate);
    line.turns.ask(first, {.to = "host-c", .size = MiB(64)}, line.now);
    line.ask(second);
    EXPECT_TRUE(line.may_go(second));
    line.begin(first);
    EXPECT_TRUE(line.may_go(second));
  }
}

TEST(LineTurns, TheEarlierDeadlineGoesFirstWhoeverAskedFirst) {
  Line line(megabits(8));
  line.ask(first, MiB(64), {.due = TimePoint{} + 60s, .priority = 9});
  line.ask(second, MiB(64), {.due = TimePoint{} + 50s});
  line.ask(third, MiB(64), {.due = TimePoint{} + 50s});
  EXPECT_FALSE(line.may_go(first));
  EXPECT_TRUE(line.may_go(second));
  EXPECT_FALSE(line.may_go(third));
}

TEST(LineTurns, WhoIsHeldUpHoldsNobodyUpBehindHim) {
  Line line(megabits(8));
  line.ask(first, MiB(256));
  line.begin(first);
  line.ask(second, MiB(64));
  line.ask(third, MiB(63));
  EXPECT_FALSE(line.may_go(second)) << "four times as much is not much larger";
  EXPECT_TRUE(line.may_go(third));
  line.turns.see(first, {.carried = MiB(300)}, line.now);
  for (const VmId& vm : {second, third})
    EXPECT_FALSE(line.may_go(vm)) << "more than its size has travelled, and little is left";
}

TEST(LineTurns, NobodyIsHeldUpForLessThanTenSecondsOrMoreThanThreeDays) {
  for (const auto& [rate, held] : {std::pair(megabits(40), Duration(10s)), std::pair(BitRate(8), Duration(72h))}) {
    Line line(rate);
    line.ask(first, MiB(1));
    line.ask(second);
    line.now += 5s;
    line.begin(first);
    line.now += held;
    EXPECT_FALSE(line.may_go(second));
    line.now += 1ms;
    EXPECT_TRUE(line.may_go(second));
  }
}

TEST(LineTurns, ALineIsWideFromFiftyMegabits) {
  for (const BitRate rate : {megabits(49), megabits(50)}) {
    Line line(rate);
    line.ask(first);
    line.ask(second);
    line.begin(first);
    line.now += 1s;
    EXPECT_EQ(line.may_go(second), rate == megabits(50));
  }
}

TEST(LineTurns, WhatShowsAFullLine) {
  struct Case {
    LineTurns::Look look;
    bool full;
  };
  for (const Case& one : {Case{{.rtt = 27ms, .rtt_least = 20ms}, false}, Case{{.rtt = 28ms, .rtt_least = 20ms}, true},
                          Case{{.rtt = 28ms}, false}, Case{{.segments = 49, .repeated = 40}, false},
                          Case{{.segments = 50, .repeated = 5}, true}, Case{{.segments = 50, .repeated = 4}, false}}) {
    Line line;
    line.ask(first);
    line.begin(first);
    line.turns.see(first, one.look, line.now);
    line.ask(second);
    line.now += 1s;
    EXPECT_EQ(line.may_go(second), !one.full) << to_string(one.look.rtt) << ", " << one.look.segments;
  }
}

TEST(LineTurns, ALineThatWasWideOnceIsNoLongerTakenForFull) {
  Line line;
  line.ask(first);
  line.ask(second);
  line.begin(first);
  line.see(first, megabits(8), 3 * rtt);
  line.see(first, megabits(60), rtt);
  line.see(first, megabits(8), rtt);
  line.now += 1s;
  EXPECT_TRUE(line.may_go(second));
}

TEST(LineTurns, WhoSawTheLineFullWaitsAlsoForOneWhoAskedLater) {
  Line line;
  line.ask(first);
  line.ask(second);
  line.begin(first);
  line.see(first, megabits(3), 3 * rtt);
  line.turns.leave(first);
  line.ask(third);
  line.begin(third);
  line.now += 1s;
  EXPECT_FALSE(line.may_go(second));
}

TEST(LineTurns, AnUnknownLineShowsWithinFourOfItsLeastRoundTripsAndATenthOfASecond) {
  for (const auto& [seen, shows] : {std::pair(0ms, 180ms), std::pair(10ms, 140ms), std::pair(40ms, 180ms)}) {
    Line line;
    line.now += 5s;
    line.ask(first);
    line.ask(second);
    line.begin(first);
    line.turns.see(first, {.rtt_least = seen}, line.now);
    line.now += shows;
    EXPECT_FALSE(line.may_go(second));
    line.now += 1ms;
    EXPECT_TRUE(line.may_go(second));
  }
}

TEST(LineTurns, WhatArrivesIsSummedByHostOverARoundTripAndNoLessThanFiftyMilliseconds) {
  Line line;
  line.now += 5s;
  line.ask(first);
  line.ask(second);
  line.turns.ask(third, {.to = "host-c"}, line.now);
  for (const VmId& vm : {first, second, third}) line.begin(vm);
  const auto arrived = [&](const VmId& vm, std::uint64_t bytes, Duration least, Duration after) {
    line.turns.see(vm, {.arrived = Bytes(bytes), .rtt_least = least}, line.now + after);
    return line.turns.rate_to("host-b");
  };
  EXPECT_EQ(arrived(third, 100'000, 1ms, 50ms), BitRate(0));
  EXPECT_EQ(arrived(first, 50'000, 1ms, 49ms), BitRate(0));
  EXPECT_EQ(arrived(first, 50'000, 1ms, 50ms), megabits(8));
  EXPECT_EQ(arrived(second, 25'000, 100ms, 99ms), megabits(8));
  EXPECT_EQ(arrived(second, 25'000, 100ms, 100ms), megabits(10));
  EXPECT_EQ(arrived(first, 75'000, 1ms, 100ms), megabits(6));
  EXPECT_EQ(arrived(first, 10'000, 1ms, 150ms), megabits(2)) << "a connection has gone, and its count with it";
}

TEST(LineTurns, NothingIsLearnedOfWhoHasLeftOrHasNotBegun) {
  Line line;
  line.turns.begin(third, line.now);
  line.see(third, megabits(8), 3 * rtt);
  line.ask(first);
  line.ask(second);
  line.turns.go(first, line.now);
  line.see(first, megabits(8), 3 * rtt);
  line.now += 1s;
  EXPECT_TRUE(line.may_go(second));
}

TEST(LineTurns, ALineThatIsKnownAsSlowIsWideWhenSoMuchArrives) {
  Line line(megabits(8));
  line.ask(first);
  line.ask(second);
  line.begin(first);
  line.see(first, megabits(60), rtt);
  EXPECT_TRUE(line.may_go(second));
}

}  // namespace
}  // namespace dwcp::migration::line_turns_test
