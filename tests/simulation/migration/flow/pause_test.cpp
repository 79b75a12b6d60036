// The bounded pause, and the estimates that keep a switchover within its limit.
#include "engine/migration/source/convergence/convergence.hpp"
#include "engine/migration/source/convergence/pass_counter.hpp"
#include "tests/simulation/migration/flow/moves.hpp"

namespace dwcp::migration::flow_test {
namespace {

TEST(IndexMemory, ThatIsLackingSelectsPassThroughOrRefusesEncoding) {
  for (const Encoding encoding : {Encoding::by_path, Encoding::engine}) {
    Moves moves;
    moves.from.memory = GiB(1024);
    moves.world.machines().front()->set_memory_available(GiB(2));
    moves.request.movement = Movement::pre_copy;
    moves.request.encoding = encoding;
    if (encoding == Encoding::by_path) {
      moves.begin();
      EXPECT_EQ(moves.from.out.back().movement, Movement::carried);
    } else {
      moves.ask();
      EXPECT_THAT(moves.end().reason, testing::HasSubstr("8 GiB"));
    }
  }
}

TEST(BoundedPause, ResumesTheGuestAndRetries) {
  Moves moves;
  moves.request.policy = UsualPolicy();
  moves.begin();
  moves.stop_guest();
  ASSERT_TRUE(moves.until([&] { return moves.from.out.size() == 2; }));
  EXPECT_EQ(moves.from.states[vm], GuestState::running);
  moves.stop_guest();
  moves.to.load();
  const Report& report = moves.end();
  EXPECT_EQ(report.outcome, Outcome::completed);
  EXPECT_EQ(report.switchovers_abandoned, 1U);
  EXPECT_THAT(in_ms(report.downtime), Between(1200, 1250));
}

TEST(BoundedPause, EndsAfterThreeAttemptsAndNamesALimit) {
  Moves moves;
  moves.request.policy = UsualPolicy();
  moves.begin();
  for (std::size_t attempt = 1; attempt <= 3; ++attempt) {
    ASSERT_TRUE(moves.until([&] { return moves.from.out.size() == attempt; }));
    moves.stop_guest();
  }
  const Report& report = moves.end();
  EXPECT_EQ(report.outcome, Outcome::rolled_back);
  EXPECT_EQ(report.switchovers_abandoned, 3U);
  EXPECT_THAT(in_ms(report.downtime), Between(1200, 1250));
  EXPECT_THAT(report.reason, testing::HasSubstr("devices"));
  EXPECT_THAT(report.reason, testing::HasSubstr("--max-downtime 2400ms"));
  EXPECT_EQ(moves.from.states[vm], GuestState::running);
}

TEST(BoundedPause, AllowsForTheRoundTripsOfAPathThatHasCarriedNothing) {
  sim::WireOptions far = slow_line;
  far.delay = 250ms;
  Moves moves(far);
  moves.request.policy = UsualPolicy();
  moves.begin();
  moves.stop_guest();
  moves.pass(1500ms);
  moves.to.load();
  EXPECT_EQ(moves.end().outcome, Outcome::completed);
  EXPECT_EQ(moves.report->switchovers_abandoned, 0U);
}

TEST(BoundedPause, OfTheDefaultLimitYieldsToABusyPathInARetry) {
  for (const bool is_set : {false, true}) {
    Moves moves;
    moves.request.policy = UsualPolicy();
    moves.request.policy.downtime_is_set = is_set;
    moves.begin();
    for (std::size_t attempt = 1; attempt <= 2; ++attempt) {
      ASSERT_TRUE(moves.until([&] { return moves.from.out.size() == attempt; }));
      moves.pours(bytes_in(3s, slow_line.rate));
      moves.stop_guest();
    }
    moves.pass(3s);
    EXPECT_EQ(moves.from.states[vm], is_set ? GuestState::running : GuestState::paused);
    if (is_set) continue;
    moves.to.load();
    EXPECT_EQ(moves.end().outcome, Outcome::completed);
    EXPECT_EQ(moves.report->switchovers_abandoned, 1U);
  }
}

TEST(BoundedPause, OfTheDefaultLimitBeginsOnceTheGuestsDisksHaveDrained) {
  for (const bool is_set : {false, true}) {
    Moves moves;
    moves.request.policy = UsualPolicy();
    moves.request.policy.downtime_is_set = is_set;
    moves.begin();
    moves.pass(2s);
    moves.stop_guest();
    moves.guest().is.stopped_at -= 2s;
    moves.pass(1s);
    EXPECT_EQ(moves.from.states[vm], is_set ? GuestState::running : GuestState::paused);
    moves.pass(1s);
    EXPECT_EQ(moves.from.states[vm], GuestState::running);
  }
}

TEST(BoundedPause, SparesAGuestThatAnOperatorPaused) {
  Moves moves;
  moves.request.policy = UsualPolicy();
  moves.begin().is.held = true;
  moves.stop_guest();
  moves.pass(60s);
  moves.to.load();
  EXPECT_EQ(moves.end().outcome, Outcome::completed);
  EXPECT_EQ(moves.report->downtime, Duration(0));
}

TEST(SwitchoverLimit, DoesNotGrowInARunOfZeroOrIdenticalPages) {
  for (const bool zeros : {true, false}) {
    Convergence convergence(UsualPolicy(), 150ms);
    Measurement now{.time = {}, .rounds = 1, .remaining = GiB(16), .link = BitRate(1'000'000'000), .rtt = 10ms};
    Bytes limit{0};
    for (int look = 0; look < 1260; ++look) {
      const bool in_run = look >= 1200;
      now.time += 50ms;
      now.guest_bytes_read += in_run ? MiB(100) : MiB(6);
      if (in_run && zeros) now.zero_bytes_read += MiB(100);
      now.wire_bytes_acked = now.wire_bytes_made += in_run ? KiB(1) : MiB(6);
      limit = convergence.decide(now).switchover_limit;
    }
    EXPECT_THAT(in_ms(transfer_time(limit, now.link)), Between(100, zeros ? 150 : 300));
  }
}

TEST(Passes, EndWhenTheirPagesAreSent) {
  PassCounter passes;
  OutgoingStatus status{.rounds = 2, .remaining = MiB(100), .sent = GiB(1)};
  TimePoint now{};
  for (unsigned sync = 0; sync <= 10; ++sync) {
    passes.observe(status, now += 5s);
    EXPECT_EQ(passes.of(status), sync < 10 ? 2U : 3U);
    ++status.rounds;
    status.sent += MiB(10);
    status.remaining -= MiB(6);
  }
}

}  // namespace
}  // namespace dwcp::migration::flow_test
