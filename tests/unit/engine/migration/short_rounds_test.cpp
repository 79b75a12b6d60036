// A held QEMU sends the same hot pages every 30 ms, and the predicted downtime stays just above 300 ms.
#include <gtest/gtest.h>

#include "engine/migration/source/convergence/convergence.hpp"

namespace dwcp::migration::short_rounds_test {
namespace {

using namespace std::chrono_literals;
using Kind = Decision::Kind;

// 100 Mbit/s and 50 ms. The fixed cost is 225 ms, and a byte of memory takes a fifth of a byte on the wire.
class FileServer {
 public:
  explicit FileServer(const Policy& policy, Duration host_cost = 150ms) : convergence(policy, host_cost, MiB(64)) {
    now.guest_bytes_read = MiB(500);
    now.wire_bytes_acked = MiB(100);
  }

  // Runs until the guest can be paused or the controller gives up.
  Decision run(Duration most) {
    Decision decision;
    for (const TimePoint end = now.time + most; now.time < end;) {
      decision = next_round();
      if (decision.kind == Kind::throttle) ++throttle_requests;
      if (decision.kind == Kind::cancel || decision.switchover_limit >= hot_pages) break;
    }
    return decision;
  }
  Duration elapsed() const { return now.time - TimePoint{}; }

  Convergence convergence;
  Measurement now{.time = {}, .rounds = 1, .dirty_rate = BitRate(631'000'000), .link = BitRate(100'000'000)};
  Bytes hot_pages = KiB(1200);
  Duration queue = 90ms;
  unsigned throttle_requests = 0;

 private:
  Decision next_round() {
    now.time += 30ms;
    now.rtt = now.rtt_min = 50ms;
    now.remaining = ++now.rounds % 3 == 0 ? KiB(32) : hot_pages;  // depends on when QEMU is asked
    now.guest_bytes_read += bytes_in(30ms, now.link) * 5;
    now.wire_bytes_acked += bytes_in(30ms, now.link);
    now.wire_bytes_made = now.wire_bytes_acked + bytes_in(now.rtt + queue, now.link);
    return convergence.decide(now);
  }
};

Policy binding() {
  Policy policy = UsualPolicy();
  policy.downtime_is_set = true;
  return policy;
}

TEST(ShortRounds, TheDefaultLimitYieldsToTheFixedCostBeforeQemuThrottles) {
  FileServer guest{UsualPolicy()};
  const Decision decision = guest.run(60s);
  EXPECT_EQ(decision.kind, Kind::go_on);
  EXPECT_GE(decision.switchover_limit, guest.hot_pages);
  EXPECT_EQ(guest.throttle_requests, 0U);
  EXPECT_GE(guest.elapsed(), 500ms) << "the limit is tried first";
  EXPECT_LT(guest.elapsed(), 1s);
  EXPECT_GT(decision.downtime_predicted, 300ms);
  EXPECT_LE(decision.downtime_predicted, 300ms + decision.downtime_excess);
  EXPECT_LE(decision.downtime_excess, decision.downtime_fixed);
}

TEST(ShortRounds, ALimitThatCanBeMetIsNotExtended) {
  FileServer guest{UsualPolicy()};
  guest.queue = 0ms;
  const Decision decision = guest.run(60s);
  EXPECT_GE(decision.switchover_limit, guest.hot_pages);
  EXPECT_EQ(decision.downtime_excess, 0s);
}

TEST(ShortRounds, ALimitThatWasSetStaysBinding) {
  FileServer configured(binding());
  FileServer tuned{UsualPolicy()};
  tuned.convergence.set_downtime(default_downtime);
  FileServer other(Policy{.downtime_max = 290ms, .when_not_converging = WhenNotConverging::cancel});
  for (FileServer* guest : {&configured, &tuned, &other}) {
    const Decision decision = guest->run(60s);
    EXPECT_EQ(decision.kind, Kind::cancel);
    EXPECT_EQ(decision.downtime_excess, 0s);
    EXPECT_GT(guest->throttle_requests, 0U);
  }
}

TEST(ShortRounds, CountOncePerSecond) {
  Policy policy = binding();
  policy.rounds_max = 10;
  FileServer guest(policy);
  EXPECT_EQ(guest.run(60s).kind, Kind::cancel);
  EXPECT_NEAR(to_seconds(guest.elapsed()), 9.5, 1);
}

TEST(ShortRounds, TheCapOfAnEscalationBoundsTheDefaultLimit) {
  Policy policy = UsualPolicy();
  policy.downtime_cap = 350ms;
  FileServer guest(policy);
  EXPECT_NEAR(to_seconds(guest.run(900ms).downtime_excess), 0.05, 1e-3);
}

TEST(ShortRounds, NoFixedCostMakesADefaultMigrationGiveUp) {
  for (const Duration host_cost : {100ms, 200ms, 250ms, 500ms, 1000ms}) {
    for (const unsigned throttle_max : {0U, 99U}) {
      Policy policy = UsualPolicy();
      policy.throttle_max = throttle_max;
      FileServer guest(policy, host_cost);
      guest.queue = throttle_max == 0 ? 250ms : 140ms;
      EXPECT_GE(guest.run(60s).switchover_limit, guest.hot_pages) << to_string(host_cost);
      EXPECT_EQ(guest.throttle_requests, 0U) << to_string(host_cost);
    }
  }
}

TEST(ShortRounds, ADipOfTheEstimatedRateIsNoReasonToGiveUp) {
  Policy policy = UsualPolicy();
  policy.throttle_max = 0;
  FileServer guest(policy);
  const BitRate link = std::exchange(guest.now.link, BitRate(1'000'000));
  EXPECT_EQ(guest.run(4s).kind, Kind::go_on);
  guest.now.link = link;
  EXPECT_GE(guest.run(2s).switchover_limit, guest.hot_pages);
}

TEST(ShortRounds, TheDefaultLimitDoesNotYieldToPages) {
  FileServer guest{UsualPolicy()};
  guest.queue = 400ms;
  EXPECT_EQ(guest.run(60s).kind, Kind::cancel);
}

TEST(ShortRounds, ArePacedByTheRoundTrip) {
  for (const auto& [rtt, interval] : {std::pair(0ms, 10ms), std::pair(20ms, 40ms), std::pair(300ms, 100ms)})
    EXPECT_EQ(Convergence({}, 10ms).decide({.time = {}, .rtt = rtt}).round_interval, interval);
}

TEST(SharedPort, KeepsAReserveThatShrinksOnceMoreRoundsGainNothing) {
  for (const auto& [throttle_max, steady_share] : {std::pair(99U, 0.8), std::pair(0U, 1.0)}) {
    Convergence convergence(Policy{.downtime_max = 200ms, .throttle_max = throttle_max}, 100ms);
    Measurement now{.time = {}, .rounds = 2, .remaining = MiB(6), .link = BitRate(800'000'000), .rate_may_drop = true};
    const auto share = [&] { return static_cast<double>(convergence.decide(now).switchover_limit.value) / 10e6; };
    EXPECT_NEAR(share(), 0.5, 1e-3);
    now.time += 500ms;
    EXPECT_NEAR(share(), steady_share, 1e-3);
  }
}

}  // namespace
}  // namespace dwcp::migration::short_rounds_test
