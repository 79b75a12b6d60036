// What the source does about a guest that takes too long, does not converge, or whose disks fall behind.
#include "tests/simulation/migration/flow/moves.hpp"

namespace dwcp::migration::flow_test {
namespace {

TEST(Deadlines, CallAMigrationOffUnlessTheGuestHasStopped) {
  for (const bool stopped : {false, true}) {
    Moves moves;
    moves.request.policy.timeout = 2s;
    moves.begin();
    if (stopped) moves.stop_guest();
    moves.pass(3s);
    ASSERT_EQ(moves.report.has_value(), !stopped);
    if (stopped) continue;
    EXPECT_EQ(moves.report->reason, "timed out: the migration has taken longer than 2 s");
    EXPECT_THAT(in_ms(moves.report->total_time), Between(2000, 2120));
  }
}

TEST(Deadlines, StopAGuestOnceThereIsAForecastAndAllowItTwiceThatOrTheUsual) {
  for (const Duration usual : {100ms, 20'000ms}) {
    Moves moves;
    moves.request.policy = {.timeout = 1s, .on_timeout = OnTimeout::stop_guest, .switchover_timeout = usual};
    Leaving& guest = moves.begin();
    guest.is.remaining = KiB(32);
    moves.pass(2s);
    EXPECT_THAT(moves.notes(), IsEmpty()) << "nothing is known of the path";
    moves.pours(KiB(16));
    ASSERT_TRUE(moves.until([&] { return !moves.told.back().note.empty(); }));
    const Duration forecast = moves.told.back().downtime_predicted;
    EXPECT_EQ(guest.allowed.back(), without_end);
    moves.pass(1s);
    EXPECT_THAT(moves.notes(),
                ElementsAre("the migration has taken longer than 1 s; pausing the guest as configured, for about " +
                            to_string(forecast)));
    EXPECT_EQ(moves.told.back().note, moves.notes().back());
    moves.stop_guest();
    const Report& report = moves.end(60s);
    EXPECT_EQ(report.reason, "timed out: the guest has been paused for " + to_string(std::max(usual, 2 * forecast)) +
                                 " and the destination is not prepared");
    EXPECT_TRUE(report.forced_stop);
    EXPECT_EQ(report.downtime_predicted, forecast);
  }
}

TEST(Deadlines, ForecastByThePaceOfTheDisksUntilMemoryIsMeasured) {
  struct Case {
    unsigned rounds;
    Bytes poured, copied;
    bool by_disks;
  };
  for (const Case& one : {Case{0, KiB(16), MiB(8), true}, Case{1, Bytes(0), MiB(8), true},
                          Case{1, KiB(16), MiB(8), false}, Case{0, KiB(16), MiB(40), false}}) {
    Moves moves;
    moves.request.policy = {.timeout = 1s, .on_timeout = OnTimeout::stop_guest};
    moves.from.at_first = {.remaining = MiB(1), .disk_total = MiB(40)};
    Leaving& guest = moves.begin();
    moves.pours(one.poured);
    moves.pass(2s);
    EXPECT_THAT(moves.notes(), IsEmpty()) << "nothing of the disks has arrived";
    guest.is.rounds = one.rounds;
    guest.is.disk_copied = one.copied;
    ASSERT_TRUE(moves.until([&] { return !moves.told.back().note.empty(); }));
    // 32 MiB of disks and as much memory are eight times what was copied.
    const Duration expected =
        one.by_disks ? 8 * (moves.world.now() - guest.began) : moves.told.back().downtime_predicted;
    EXPECT_NEAR(in_ms(moves.call_off().downtime_predicted), in_ms(expected), 1);
  }
}

TEST(Deadlines, StopAGuestWhateverIsUnderWayOrWasAskedFor) {
  for (const Movement movement : {Movement::pre_copy, Movement::post_copy}) {
    Moves moves;
    moves.request.movement = movement;
    moves.request.policy = {.timeout = 1s, .on_timeout = OnTimeout::stop_guest};
    Leaving& guest = moves.begin();
    movement == Movement::pre_copy ? guest.endless({Fill::noise}) : moves.pours(without_end);
    ASSERT_TRUE(moves.until([&] { return !moves.told.back().note.empty(); }));
    guest.allowed.clear();
    moves.pass(2s);
    EXPECT_THAT(guest.allowed, testing::AllOf(testing::SizeIs(Between(39u, 41u)), testing::Each(without_end)));
  }
}

TEST(PostCopies, BeginOnceAfterTheFirstRoundWhenTheDisksHaveCaughtUp) {
  Moves moves;
  moves.request.movement = Movement::post_copy;
  moves.request.policy.on_timeout = OnTimeout::post_copy;  // says nothing without a time
  Leaving& guest = moves.begin();
  moves.pours(KiB(64));
  moves.pass(1s);
  guest.is = {.rounds = 2, .remaining = MiB(1), .disk_total = MiB(8)};
  moves.pass(1s);
  EXPECT_EQ(guest.switched, 0u);
  guest.is.disk_copied = MiB(8);
  moves.pass(1s);
  EXPECT_EQ(guest.switched, 1u);
  EXPECT_THAT(guest.allowed, IsEmpty());
  EXPECT_FALSE(moves.source->outgoing.at(vm)()) << "too late to call it off";
  moves.stop_guest();
  moves.to.load();
  moves.pass(1s);
  EXPECT_EQ(moves.told.back().phase, Phase::fetching);
  guest.ends();
  EXPECT_EQ(moves.end().outcome, Outcome::completed);
}

TEST(PostCopies, EndWhenTheHypervisorFailsBeforeTheFirstRound) {
  Moves moves;
  moves.request.movement = Movement::post_copy;
  Leaving& guest = moves.begin();
  guest.start_failure = "the daemon has restarted";
  moves.pass(1s);
  const auto report = moves.end();
  EXPECT_EQ(report.outcome, Outcome::rolled_back);
  EXPECT_EQ(guest.switched, 0u);
}

TEST(PostCopies, WithATimeAreForGuestsThatHaveNotMadeItByThen) {
  Moves moves;
  moves.request.movement = Movement::post_copy;
  moves.request.policy = {.timeout = 2s, .on_timeout = OnTimeout::post_copy};
  Leaving& guest = moves.begin();
  guest.is.rounds = 3;
  moves.pours(KiB(64));
  moves.pass(1s);
  EXPECT_EQ(guest.switched, 0u);
  EXPECT_GT(guest.allowed.back(), Bytes(0));
  moves.pass(2s);
  EXPECT_EQ(guest.switched, 1u);
  EXPECT_THAT(moves.notes(),
              ElementsAre("the migration has taken longer than 2 s; switching to post-copy as configured"));
}

TEST(PostCopies, WaitForAPathThatBreaksWhileThePagesFollow) {
  Moves moves(slow_line, {.node = {}, .session = {.resume_timeout = 5s}, .encoding = {}});
  moves.request.movement = Movement::post_copy;
  moves.begin().is.rounds = 2;
  moves.pass(100ms);
  moves.link->cut();
  moves.pass(15s);
  EXPECT_EQ(moves.session().state(), amst::State::suspended);
}

TEST(WithoutAMajority, AGuestIsNotStoppedUntilThereIsOneAndThenWithinWhatFittedBefore) {
  Agreeing cluster;
  Moves moves(slow_line, {.node = {}, .session = {}, .encoding = {}, .arbiter = &cluster});
  Leaving& guest = moves.begin();
  cluster.majority = false;
  moves.pass(200ms);
  EXPECT_THAT(moves.notes(), IsEmpty()) << "it could not be stopped anyway";
  moves.pours(KiB(64));
  moves.pass(1s);
  EXPECT_THAT(guest.allowed, testing::Each(Bytes(0)));
  EXPECT_THAT(moves.notes(), ElementsAre("the guest keeps running here until the cluster has a quorum"));
  guest.is.disk_total = MiB(1);  // nothing fits any more
  moves.pass(200ms);
  cluster.majority = true;
  ASSERT_TRUE(moves.until([&] { return guest.allowed.back() > Bytes(0); }));
  EXPECT_THAT(in_ms(moves.call_off().downtime_predicted), Between(200, 245)) << "pass-through aims at half the budget";
}

TEST(WithoutAMajority, PostCopyDoesNotBegin) {
  Agreeing cluster;
  Moves moves(slow_line, {.node = {}, .session = {}, .encoding = {}, .arbiter = &cluster});
  moves.request.movement = Movement::post_copy;
  Leaving& guest = moves.begin();
  guest.is.rounds = 2;
  for (const bool majority : {false, true}) {
    cluster.majority = majority;
    moves.pass(200ms);
    EXPECT_EQ(guest.switched, majority ? 1u : 0u);
  }
}

TEST(HopelessGuests, AreThrottledAndThenStoppedOrLeft) {
  for (const bool stop : {true, false}) {
    Moves moves;
    moves.request.policy = {.throttle_max = 30,
                            .when_not_converging = stop ? WhenNotConverging::stop_guest : WhenNotConverging::cancel};
    Leaving& guest = moves.begin();
    moves.pours(KiB(64));
    for (guest.is.remaining = MiB(16); guest.is.rounds < 10; ++guest.is.rounds) moves.pass(3s);
    EXPECT_THAT(guest.throttled, ElementsAre(20, 30));
    ASSERT_THAT(moves.notes(), ElementsAre(HasSubstr("keeps 80 %"), HasSubstr("keeps 70 %"), HasSubstr("remain;")));
    EXPECT_EQ(guest.allowed.back() == without_end, stop);
    const Report& report = stop ? moves.call_off() : moves.end();
    EXPECT_EQ(std::tuple(report.forced_stop, report.throttle_percent_max), std::tuple(stop, 30u));
    if (stop)
      EXPECT_THAT(moves.notes().back(), testing::EndsWith(to_string(report.downtime_predicted)));
    else
      EXPECT_EQ(report.reason, "does not converge: " + moves.notes().back());
  }
}

TEST(Throttling, IsReportedAsTheHypervisorAppliesIt) {
  Moves moves;
  moves.begin().is.throttle_percent = 50;
  moves.pass(200ms);
  EXPECT_EQ(moves.call_off().throttle_percent_max, 50U);
}

TEST(DefaultDowntime, IsExtendedByTheFixedCostUnlessItWasTunedAndTheReportSaysSo) {
  for (const bool tuned : {false, true}) {
    Moves moves;
    moves.source->switchover = SwitchoverCost(200ms);
    moves.begin().is = {.rounds = 2};
    if (tuned) moves.source->tuners.at(vm)({.downtime_max = default_downtime});
    moves.pours(KiB(64));
    moves.pass(2s);
    const std::string note = moves.call_off().downtime_note;
    EXPECT_EQ(note.starts_with("the default downtime limit of 300 ms was extended"), !tuned) << note;
    EXPECT_EQ(note.empty(), tuned) << note;
  }
}

const std::string disks_lag =
    "the copy of the guest's disks does not catch up, and is 48 MiB behind; with --sync-writes its writes wait for the "
    "copy";
const AgentConfig quiet{.node = {}, .session = {.streams = 1, .heartbeat = 1s, .silence_limit = 3s}, .encoding = {}};

TEST(LaggingDisks, AreToldOfAfterTwentySecondsAndThePolicyAppliesAfterTwoMinutesOfMemory) {
  using enum WhenNotConverging;
  for (const auto& [policy, rounds] :
       {std::pair(cancel, 1u), std::pair(stop_guest, 1u), std::pair(go_on, 1u), std::pair(cancel, 0u)}) {
    Moves moves(slow_line, quiet);
    moves.request.policy.when_not_converging = policy;
    moves.from.at_first = {.rounds = rounds, .remaining = MiB(1), .disk_total = MiB(64), .disk_copied = MiB(16)};
    Leaving& guest = moves.begin();
    moves.pours(KiB(64));
    moves.pass(19s);
    EXPECT_THAT(moves.notes(), IsEmpty());
    moves.pass(2s);
    EXPECT_THAT(moves.notes(), ElementsAre(disks_lag));
    moves.pass(98s);
    EXPECT_FALSE(moves.report);
    EXPECT_EQ(guest.allowed.back(), Bytes(0));
    moves.pass(2s);
    const bool cancelled = policy == cancel && rounds > 0, stopped = policy == stop_guest;
    ASSERT_EQ(moves.report.has_value(), cancelled);
    EXPECT_EQ(guest.allowed.back() == without_end, stopped);
    const Report& report = cancelled ? moves.end() : moves.call_off();
    EXPECT_EQ(report.reason, cancelled ? "does not converge: " + disks_lag : "cancelled: requested by the user");
    std::vector<std::string> notes{disks_lag};
    if (stopped)
      notes.push_back(disks_lag + "; pausing the guest as configured, for about " +
                      to_string(report.downtime_predicted));
    EXPECT_EQ(moves.notes(), notes);
  }
}

TEST(LaggingDisks, DoNotAdviseWhatWasAskedFor) {
  Moves moves(slow_line, quiet);
  moves.request.disks.sync_writes = true;
  moves.from.at_first = {.rounds = 1, .remaining = MiB(1), .disk_total = MiB(64), .disk_copied = MiB(16)};
  moves.begin();
  moves.pours(KiB(64));
  moves.pass(21s);
  EXPECT_THAT(moves.notes(), ElementsAre("the copy of the guest's disks does not catch up, and is 48 MiB behind"));
  moves.call_off();
}

TEST(LaggingDisks, AreNotBlamedForMemoryAPathThatIsGoneOrAGuestThatStands) {
  enum Case { memory_is_more, memory_waits, path_is_gone, guest_stands };
  for (const Case one : {memory_is_more, memory_waits, path_is_gone, guest_stands}) {
    Moves moves(slow_line, quiet);
    Leaving& guest = moves.begin();
    guest.is = {.rounds = one == memory_waits ? 2u : 1u,
                .remaining = one <= memory_waits ? MiB(48) : MiB(1),
                .disk_total = MiB(48)};
    moves.pours(KiB(64));
    moves.pass(1s);
    if (one == path_is_gone) moves.link->cut();
    if (one == guest_stands) moves.stop_guest();
    moves.pass(22s);
    EXPECT_EQ(moves.notes().size(), one == memory_waits ? 1u : 0u) << one;
  }
}

TEST(LaggingDisks, HaveMemoryWaitAsLongAsTheyMoveAndTheGuestRuns) {
  enum Then { disks_stand, disks_catch_up, guest_stops, guest_is_to_stop };
  for (const Movement movement : {Movement::carried, Movement::pre_copy})
    for (const Then then : {disks_stand, disks_catch_up, guest_stops, guest_is_to_stop}) {
      Moves moves({.rate = Mbit(32), .delay = 5ms});
      moves.request.movement = movement;
      if (then == guest_is_to_stop) moves.request.policy = {.timeout = 2s, .on_timeout = OnTimeout::stop_guest};
      Leaving& guest = moves.begin();
      guest.is = {.rounds = 2, .remaining = KiB(64), .disk_total = MiB(64)};
      movement == Movement::pre_copy ? guest.endless({Fill::noise}) : moves.pours(without_end);
      const auto memory_in = [&](Duration time, Bytes step) {
        const Bytes before = moves.told.back().sent;
        for (; time > 0s; time -= 50ms, moves.pass(50ms)) guest.is.disk_copied += step;
        return moves.told.back().sent - before;
      };
      memory_in(1s, KiB(4));
      EXPECT_EQ(memory_in(700ms, KiB(4)), Bytes(0));
      if (then == disks_catch_up) guest.is.disk_copied = MiB(64);
      if (then == guest_stops) moves.stop_guest();
      EXPECT_GT(memory_in(500ms, then == disks_stand ? KiB(0) : KiB(4)), KiB(64)) << then;
    }
}

// A hypervisor that is to give a migration up may have to be rid of its pages first.
TEST(LaggingDisks, HoldNoPipeBackOnceTheMigrationIsCalledOff) {
  Moves moves;
  Leaving& guest = moves.begin();
  guest.is = {.rounds = 2, .remaining = KiB(64), .disk_total = MiB(64)};
  moves.pours(KiB(64));
  for (int look = 0; look < 10; ++look, moves.pass(50ms)) guest.is.disk_copied += KiB(4);
  const auto rest = moves.start(Ends::a, pour(moves.from.out.back().pipes->open({}), KiB(16)));
  moves.pass(10ms);
  EXPECT_FALSE(rest->over);
  moves.call_off();
  EXPECT_EQ(std::tuple(rest->over, rest->error), std::tuple(true, ""));
}

TEST(PostCopies, DoNotWaitForATimeAtWhichSomethingElseIsToHappen) {
  Moves moves;
  moves.request.movement = Movement::post_copy;
  moves.request.policy.timeout = 60s;
  Leaving& guest = moves.begin();
  guest.is.rounds = 2;
  moves.pass(100ms);
  EXPECT_EQ(guest.switched, 1u);
}

}  // namespace
}  // namespace dwcp::migration::flow_test
