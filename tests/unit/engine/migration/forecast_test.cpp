// The figures and the words of a decision, each from a few measurements.
#include <gtest/gtest.h>

#include "engine/migration/source/convergence/convergence.hpp"

namespace dwcp::migration::forecast_test {
namespace {

using namespace std::chrono_literals;
using Kind = Decision::Kind;

constexpr Bytes MB(std::uint64_t n) { return Bytes(n * 1'000'000); }
double megabytes(Bytes size) { return static_cast<double>(size.value) / 1e6; }
double ms(Duration time) { return to_seconds(time) * 1e3; }

// A path of 100 MB/s and 20 ms. With 20 ms of the hypervisors 50 ms of a downtime are fixed, and 250 ms are for pages.
struct Looks {
  explicit Looks(Policy policy = {}, Bytes hot_most = Bytes(0)) : convergence(policy, 20ms, hot_most) {}
  Decision look() { return convergence.decide(now); }
  Decision after(Duration time, Bytes read, Bytes made, Bytes acked) {
    now.time += time;
    now.guest_bytes_read += read;
    now.wire_bytes_made += made;
    now.wire_bytes_acked += acked;
    return look();
  }
  Decision next_round(Bytes remaining) {
    ++now.rounds;
    now.remaining = remaining;
    return after(round_time, MB(1), MB(1), MB(1));
  }
  Duration round_time = 100ms;
  Convergence convergence;
  Measurement now{.time = TimePoint{}, .rounds = 1, .link = BitRate(800'000'000), .rtt = 20ms};
};

TEST(Forecast, JudgesMemoryByWhatWasEncodedInTheLastTwoSeconds) {
  Looks looks;
  looks.now.remaining = MB(100);
  EXPECT_NEAR(ms(looks.look().downtime_predicted), 1050, 0.1) << "nothing was encoded yet";
  EXPECT_NEAR(ms(looks.after(2s, MB(100), MB(10), MB(10)).downtime_predicted), 150, 0.1);
  const Decision later = looks.after(1s, MB(100), MB(50), MB(50));
  EXPECT_NEAR(ms(later.downtime_predicted), 550, 0.1);
  EXPECT_EQ(later.goodput, BitRate(400'000'000));
  EXPECT_NEAR(ms(looks.after(2s, KiB(4), KiB(4), KiB(4)).downtime_predicted), 350, 0.1) << "too little: by all of it";
}

// What is read and not yet encoded counts by a guess.
TEST(Forecast, StaysFiniteWhereLessWasMadeThanWasThought) {
  Looks looks;
  looks.after(0s, MB(10), MB(10), MB(5));
  looks.now.wire_bytes_made = MB(5);
  EXPECT_NEAR(megabytes(looks.after(1s, MB(10), MB(0), MB(0)).switchover_limit), 25 * 4, 1) << "the average";
}

TEST(Forecast, RemembersABoundedNumberOfLooks) {
  Looks looks;
  looks.look();
  looks.after(1ms, MB(1), MB(1), MB(1));
  for (int i = 0; i < 253; ++i) looks.after(1ms, MB(0), MB(0), MB(0));
  EXPECT_GT(looks.after(1ms, MB(0), MB(0), MB(0)).goodput, BitRate(0));
  EXPECT_EQ(looks.after(1ms, MB(0), MB(0), MB(0)).goodput, BitRate(0));
}

TEST(Forecast, TakesTheGoodputForAPathThatWasNeverFull) {
  Looks looks;
  looks.now.link = BitRate(0);
  looks.now.remaining = MB(10);
  EXPECT_EQ(looks.look().downtime_predicted, 0s);
  EXPECT_NEAR(ms(looks.after(1s, MB(10), MB(10), MB(10)).downtime_predicted), 1050, 0.1);
}

TEST(Forecast, HasALineEmptyAsItDidOfLateButNoFasterThanThePathNorFourTimesSlower) {
  for (const auto& [acked, line_ms] : {std::pair(60u, 80), std::pair(15u, 180), std::pair(0u, 380)}) {
    Looks looks;
    looks.after(0s, MB(10), MB(10), MB(0));
    looks.after(1s, MB(100), MB(100), MB(100));
    EXPECT_NEAR(ms(looks.after(300ms, MB(acked), MB(acked), MB(acked)).downtime_predicted), 50 + line_ms, 0.1) << acked;
  }
}

TEST(Forecast, OfTheStopCountsLineDisksAndWhatIsAllowed) {
  struct Case {
    Bytes under_way, remaining;
    Duration disks;
    double limit_mb, at_limit_ms;
  };
  for (const Case& one :
       {Case{MB(0), MB(10), 0ms, 25, 150}, Case{MB(0), MB(10), 50ms, 20, 200}, Case{MB(0), MB(22), 50ms, 20, 340},
        Case{MB(8), MB(10), 0ms, 19, 210}, Case{MB(8), MB(22), 0ms, 19, 300}, Case{MB(0), MB(10), 1s, 0, 215}}) {
    Looks looks;
    looks.now.dirty_rate = looks.now.link;
    looks.now.remaining = one.remaining;
    looks.now.disks_take = one.disks;
    looks.after(0s, one.under_way, one.under_way, MB(0));
    const Decision decision = looks.after(300ms, MB(30), MB(30), MB(30));
    EXPECT_NEAR(megabytes(decision.switchover_limit), one.limit_mb, 0.01) << one.at_limit_ms;
    EXPECT_NEAR(ms(decision.downtime_at_limit), one.at_limit_ms, 0.1);
  }
}

TEST(Forecast, OfTheEndIsByWhatThePathGainsOnTheGuest) {
  Looks looks;
  looks.now.remaining = MB(300);
  looks.now.dirty_rate = BitRate(400'000'000);
  EXPECT_NEAR(ms(looks.after(0s, MB(20), MB(10), MB(10)).eta), 2000, 0.1);
  for (const std::uint64_t times : {2u, 3u}) {
    looks.now.dirty_rate = looks.now.link * times;
    EXPECT_EQ(looks.look().eta, 0s);
  }
}

TEST(Forecast, DoesNotOverflowOnAPathThatCarriesNextToNothing) {
  Looks looks;
  looks.now.link = BitRate(1);
  looks.now.remaining = GiB(64);
  EXPECT_EQ(looks.look().downtime_predicted, 1'000'000'000s);
}

TEST(Forecast, HasMemoryWaitForDisksThatTakeHalfOfTheDowntimeAndATenthOfASecond) {
  for (const auto& [downtime, most] : {std::pair(1000ms, 500ms), std::pair(100ms, 100ms)}) {
    Looks looks(Policy{.downtime_max = downtime});
    looks.now.rounds = 2;
    looks.now.remaining = GiB(1);
    looks.now.disks_take = most;
    EXPECT_FALSE(looks.look().disks_first);
    looks.now.disks_take += 1ms;
    EXPECT_TRUE(looks.look().disks_first);
  }
}

TEST(Forecast, LeavesHotPagesNoMoreRoomThanIsConfiguredAndNoneInTheFirstRound) {
  Looks looks({}, KiB(64));
  looks.now.remaining = GiB(1);
  EXPECT_EQ(looks.look().room_for_hot, Bytes(0));
  EXPECT_EQ(looks.next_round(GiB(1)).room_for_hot, KiB(64));
  looks.now.remaining = MB(1);
  EXPECT_EQ(looks.after(50ms, MB(1), MB(1), MB(0)).room_for_hot, KiB(64)) << "the round goes on";
  EXPECT_EQ(looks.after(50ms, MB(0), MB(0), MB(1)).room_for_hot, Bytes(0)) << "the guest has fallen quiet";
}

TEST(Forecast, GivesHotPagesRoomAtTheBeginningOfARoundThoughTheLineIsBusy) {
  Looks looks({}, KiB(64));
  looks.after(0s, MB(1), MB(1), MB(0));
  EXPECT_EQ(looks.next_round(GiB(1)).room_for_hot, KiB(64));
}

TEST(Forecast, SaysWhyAGuestIsThrottledAndWhyItIsGivenUp) {
  for (const bool stop : {true, false}) {
    Looks looks(Policy{.throttle_max = 20,
                       .when_not_converging = stop ? WhenNotConverging::stop_guest : WhenNotConverging::cancel});
    looks.round_time = 3s;
    looks.now.dirty_rate = BitRate(900'000'000);
    for (int i = 0; i < 2; ++i) EXPECT_EQ(looks.next_round(MiB(512)).reason, "");
    EXPECT_EQ(looks.next_round(MiB(512)).reason,
              "round 4 left 512 MiB dirty, hardly less than earlier rounds; the guest keeps 80 % of its vCPU time");
    looks.now.throttle_percent = 20;
    EXPECT_EQ(looks.next_round(MiB(512)).reason, "");
    const Decision last = looks.next_round(MiB(512));
    EXPECT_EQ(last.kind, stop ? Kind::stop_guest : Kind::cancel);
    EXPECT_EQ(
        last.reason,
        std::string("after 6 rounds the guest still dirties 900 Mbit/s and 512 MiB remain; ") +
            (stop ? "pausing it as configured, with a predicted downtime of 5.42 s"
                  : "it stays at the source, because the downtime would be 5.42 s; see --escalate and --post-copy"));
    EXPECT_EQ(last.switchover_limit > GiB(1), stop);
    EXPECT_EQ(looks.next_round(MB(1)).switchover_limit > GiB(1), stop) << "what was given up stays so";
  }
}

TEST(Forecast, CountsRoundsTowardsTheirLimitUnlessTheyFitOrWaitForDisks) {
  const auto given_up_in = [](Bytes early, Duration disks) {
    Looks looks(Policy{.rounds_max = 5, .when_not_converging = WhenNotConverging::cancel});
    looks.round_time = 1s;
    looks.now.remaining = GiB(4096);
    looks.look();
    looks.now.disks_take = disks;
    for (int i = 0; i < 2; ++i, early = early / 2) looks.next_round(early);
    looks.now.disks_take = 0s;
    for (Bytes left = GiB(512); looks.now.rounds < 12 && looks.next_round(left).kind == Kind::go_on;) left = left / 2;
    return looks.now.rounds;
  };
  EXPECT_EQ(given_up_in(GiB(2048), 0s), 5u);
  EXPECT_EQ(given_up_in(GiB(2048), 1s), 7u);
  EXPECT_EQ(given_up_in(MB(1), 0s), 7u);
}

TEST(Forecast, ThrottlesNobodyWhoMayBeStoppedThoughHeFillsTheLine) {
  Looks looks;
  looks.now.remaining = MB(1);
  for (looks.now.rounds = 2; looks.now.rounds < 40; ++looks.now.rounds)
    EXPECT_EQ(looks.after(100ms, MB(10), MB(10), MB(10)).kind, Kind::go_on) << looks.now.rounds;
}

TEST(Forecast, DoesNotHoldTheLineThatTheFirstRoundFilledAgainstAGuest) {
  Looks looks;
  looks.now.remaining = MB(1);
  looks.after(0s, MB(100), MB(100), MB(0));
  looks.after(1s, MB(100), MB(100), MB(100));
  for (looks.now.rounds = 2; looks.now.rounds < 10; ++looks.now.rounds)
    EXPECT_EQ(looks.after(100ms, MB(10), MB(10), MB(10)).kind, Kind::go_on) << looks.now.rounds;
}

TEST(Forecast, WaitsForTheBulkAsItWasWhenTheRestFirstFitted) {
  Looks looks;
  looks.now.rtt = 100ms;
  looks.now.remaining = MB(20);
  looks.look();
  looks.now.remaining = MB(50);  // a new round
  looks.after(200ms, MB(20), MB(20), MB(20));
  looks.now.remaining = MB(0);
  EXPECT_EQ(looks.after(500ms, MB(50), MB(50), MB(45)).switchover_limit, Bytes(0));
  EXPECT_GT(looks.after(50ms, MB(0), MB(0), MB(4)).switchover_limit, Bytes(0));
}

TEST(Forecast, CountsLossesByTheLooksInWhichSomethingArrived) {
  Looks looks;
  looks.now.remaining = MB(100);
  looks.look();
  for (unsigned look = 0; look < 8; ++look) {
    if (look == 0) looks.now.retransmits = 1000;
    looks.after(50ms, MB(look % 2), MB(look % 2), MB(look % 2));
  }
  EXPECT_NEAR(ms(looks.look().downtime_predicted), 1050 + 20 / 4, 0.1);
  for (unsigned look = 0; look < 8; ++look) {
    ++looks.now.retransmits;
    looks.after(50ms, MB(0), MB(0), MB(0));
  }
  EXPECT_NEAR(ms(looks.look().downtime_predicted), 1050 + 20, 0.1) << "one round trip at most";
}

TEST(Forecast, WaitsForALineThatEmptiesHoweverMuchTheGuestWrites) {
  for (const std::uint64_t added : {14u, 15u}) {
    Looks looks;
    looks.now.dirty_rate = looks.now.link;
    looks.after(0s, MB(25), MB(25), MB(0));
    EXPECT_EQ(looks.after(300ms, MB(added), MB(added), MB(30)).switchover_limit == Bytes(0), added == 14);
  }
}

TEST(Forecast, GivesNobodyUpWhoIsToGoOn) {
  Looks looks(Policy{.throttle_max = 0, .rounds_max = 5, .when_not_converging = WhenNotConverging::go_on});
  looks.round_time = 3s;
  for (int round = 0; round < 10; ++round) EXPECT_EQ(looks.next_round(GiB(1)).kind, Kind::go_on);
}

TEST(Forecast, JudgesARoundBesideTheLastThatMadeProgressOrWasThrottledAndNeverTheFirst) {
  const auto throttled_in = [](std::initializer_list<std::uint64_t> rounds) {
    Looks looks;
    looks.round_time = 500ms;
    looks.now.remaining = MB(100);
    looks.look();
    std::vector<unsigned> all;
    for (const std::uint64_t left : rounds)
      if (looks.next_round(MB(left)).kind == Kind::throttle) all.push_back(looks.now.rounds);
    return all;
  };
  EXPECT_EQ(throttled_in({1000, 800, 640, 512, 410}), std::vector<unsigned>{});
  EXPECT_EQ(throttled_in({1000, 2000, 2000, 1300, 1300}), std::vector<unsigned>{4});
}

}  // namespace
}  // namespace dwcp::migration::forecast_test
