// What the source measures of a migration under way, and what it tells of that.
#include "tests/simulation/migration/flow/moves.hpp"

namespace dwcp::migration::flow_test {
namespace {

TEST(Watching, TellsWhatTheGuestSaysAndWhatThePathDoes) {
  Moves moves;
  moves.begin().is = {.rounds = 3,
                      .remaining = MiB(7),
                      .dirty_rate = Mbit(2),
                      .throttle_percent = 30,
                      .disk_total = KiB(12),
                      .disk_copied = KiB(8)};
  moves.pours(without_end);
  ASSERT_TRUE(moves.until([&] { return moves.told.size() == 61; }));
  const Progress now = moves.told.back();
  const amst::Stats session = moves.session().stats();
  EXPECT_EQ(std::tuple(now.vm.text, now.phase, now.round, now.throttle_percent, now.note),
            std::tuple("guest", Phase::copying, 3u, 30u, ""));
  EXPECT_EQ(std::tuple(now.remaining, now.dirty_rate, now.disk_total, now.disk_copied),
            std::tuple(MiB(7), Mbit(2), KiB(12), KiB(8)));
  EXPECT_EQ(now.wire, session.payload_acknowledged);
  EXPECT_NEAR(number(now.sent), number(now.wire + session.window), 40e3);
  EXPECT_NEAR(number(now.link), 8e6, 1e6);
  EXPECT_NEAR(number(now.goodput), 8e6, 1e6);
  EXPECT_EQ(now.rtt, moves.session().path().rtt_smoothed);
  EXPECT_EQ(now.streams.size(), 2u);
  EXPECT_NEAR(to_seconds(now.eta), number(MiB(7)) * 8 / number(now.link - Mbit(2)), 0.3);
  EXPECT_NEAR(to_seconds(now.downtime_predicted), number(MiB(7) + session.window) * 8 / number(now.link), 0.4);

  const auto text = [](const char* key, auto value) { return ' ' + (key + ('=' + std::to_string(value))); };
  const std::vector<std::string> recorded = moves.said("migration.progress");
  EXPECT_EQ(recorded.size(), 7u) << "at every tenth look";
  EXPECT_EQ(recorded.back(), "vm=guest round=3" + text("guest_bytes", now.sent.value) +
                                 text("wire_bytes", now.wire.value) + text("under_way_bytes", session.window.value) +
                                 " remaining_bytes=7340032 dirty_bps=2000000" + text("goodput_bps", now.goodput.value) +
                                 text("link_bps", now.link.value) + text("rtt_ns", now.rtt.count()) +
                                 text("downtime_predicted_ns", now.downtime_predicted.count()) +
                                 " switchover_limit_bytes=0");
  EXPECT_NEAR(number(moves.source->paths.rate(node_b)), 8e6, 1e6);
  EXPECT_FALSE(moves.source->paths.find(node_b)->rate_is_least());
}

TEST(Watching, IsNoCloserBeforeTheFirstRound) {
  Moves moves;
  moves.from.at_first = {};
  moves.begin();
  moves.pass(1s);
  EXPECT_THAT(moves.told.size(), Between(20u, 22u));
}

TEST(Watching, IsTenTimesAsCloseWhileAGuestWithNothingLeftMayNotStop) {
  Moves moves;
  Leaving& guest = moves.begin();
  const auto looks_in_a_second = [&] {
    moves.pass(200ms);
    moves.told.clear();
    moves.pass(1s);
    return moves.told.size();
  };
  EXPECT_EQ(looks_in_a_second(), 20u);
  guest.is.remaining = Bytes(0);
  EXPECT_EQ(looks_in_a_second(), 200u);
  moves.pours(KiB(32));
  EXPECT_EQ(looks_in_a_second(), 20u);
  EXPECT_GT(guest.allowed.back(), Bytes(0));
}

TEST(Watching, JudgesAPathThatWasNeverFullByWhatArrivedSinceTheBeginning) {
  Moves moves;
  Leaving& guest = moves.begin();
  moves.pours(KiB(64));
  moves.pass(2s);
  EXPECT_NEAR(number(moves.told.back().link), 64 * 1024 * 8 / 2, 8e3);
  const Report& report = moves.call_off();
  EXPECT_NEAR(number(report.window_peak), number(KiB(32)), number(KiB(33)));
  EXPECT_NEAR(in_ms(report.transfer_time), 2000, 50);
  EXPECT_EQ(report.bytes_acknowledged, moves.told.back().wire);
  EXPECT_THAT(guest.throttled, IsEmpty());
}

TEST(Watching, CountsDisksThatAreBehindAsTheyShrinkOnTheWire) {
  Moves moves;
  moves.know_path(Mbit(8), 20ms);
  Leaving& guest = moves.begin();
  moves.pours(KiB(64));
  const auto downtime_with = [&](Bytes total, Bytes copied) {
    guest.is = {.rounds = 1, .disk_total = total, .disk_copied = copied};
    moves.pass(200ms);
    return in_ms(moves.told.back().downtime_predicted);
  };
  const double without = downtime_with(MiB(1), MiB(2));
  EXPECT_THAT(without, Between(50, 80));
  EXPECT_NEAR(downtime_with(Bytes(10'000), Bytes(0)), without, 1) << "that much is on its way";
  EXPECT_NEAR(downtime_with(Bytes(3'000'000), Bytes(1'000'000)), without + 2000 - 20, 3);
  moves.pours(MiB(4), {.compress = true, .disk = true});
  moves.pass(1s);
  EXPECT_LT(downtime_with(Bytes(3'000'000), Bytes(1'000'000)), 1200);
}

TEST(Watching, NoticesTheStopOnceAndAsksNothingMoreOfTheGuest) {
  Moves moves;
  Leaving& guest = moves.begin();
  moves.pours(KiB(64));
  guest.is.rounds = 4;
  moves.pass(1s);
  moves.stop_guest();
  moves.pass(50ms);
  guest.allowed.clear();
  guest.is.rounds = 0;  // as of a job that has ended
  moves.pours(KiB(64));
  moves.pass(950ms);
  EXPECT_THAT(moves.said("migration.guest_stopped"), ElementsAre("vm=guest round=4"));
  EXPECT_EQ(moves.told.back().phase, Phase::switching_over);
  EXPECT_THAT(guest.allowed, IsEmpty());
  moves.to.load();
  const Report& report = moves.end();
  EXPECT_EQ(std::tuple(report.outcome, report.movement, report.rounds, report.forced_stop, report.security),
            std::tuple(Outcome::completed, Movement::carried, 4u, false, "none: plain text"));
  EXPECT_THAT(in_ms(report.downtime), Between(1030, 1060));
  EXPECT_THAT(in_ms(report.transfer_time), Between(1000, 1051));
  EXPECT_THAT(report.bytes_acknowledged, Between(KiB(64), KiB(65)));
  EXPECT_THAT(report.bytes_wire, Between(KiB(128), KiB(160)));
  EXPECT_THAT(in_ms(report.downtime_predicted), Between(200, 245)) << "pass-through aims at half the budget";
}

TEST(Watching, TakesTheTimeBeforeAnythingOfTheGuestTravelsForTheHypervisors) {
  struct Case {
    OutgoingStatus status;
    Bytes poured;
    bool setup;
  };
  for (const Case& one : {Case{{.remaining = MiB(1)}, KiB(240), true}, Case{{.remaining = MiB(1)}, KiB(256), false},
                          Case{{.rounds = 1, .remaining = MiB(1)}, KiB(16), false},
                          Case{{.remaining = MiB(1), .disk_total = MiB(1)}, KiB(16), false}}) {
    Moves moves;
    moves.from.at_first = one.status;
    Leaving& guest = moves.begin();
    moves.pours(one.poured);
    moves.pass(2s);
    guest.is.rounds = 1;
    moves.pass(1s);
    moves.stop_guest();
    moves.to.load();
    EXPECT_NEAR(in_ms(moves.end().transfer_time), one.setup ? 1000 : 3000, 60);
    EXPECT_NEAR(in_ms(moves.source->setup_takes), one.setup ? 1000 : 0, 60) << "half of it is learned";
  }
}

TEST(Watching, TellsForHowLongTheDestinationHasBeenSilent) {
  Moves moves;
  moves.begin();
  for (int time = 0; time < 2; ++time) {
    moves.link->cut();
    ASSERT_TRUE(moves.until([&] { return moves.session().state() != amst::State::connected; }));
    moves.pass(3s);
    EXPECT_NEAR(in_ms(moves.told.back().silent_for), 2950, 50);
    moves.link->restore();
    moves.pass(5s);
    EXPECT_EQ(moves.told.back().silent_for, 0s);
  }
}

TEST(Watching, EndsWhenTheClusterConfirmsTheDestinationDead) {
  Agreeing cluster;
  Moves moves(slow_line, {.node = {}, .session = {}, .encoding = {}, .arbiter = &cluster});
  moves.begin();
  cluster.dead = node_b;
  EXPECT_EQ(moves.end().reason, "session lost: node 'b' is confirmed dead");
}

TEST(Watching, DoesNotTakeAGuestThatSendsNothingForADestinationThatTakesNothing) {
  Moves moves(slow_line, {.node = {}, .session = {.streams = 1, .heartbeat = 1s, .silence_limit = 5s}, .encoding = {}});
  moves.source->on_progress = {};
  Leaving& guest = moves.begin();
  moves.pours(KiB(16));
  guest.is.remaining = Bytes(0);
  moves.pass(305s);
  EXPECT_FALSE(moves.report) << moves.report->reason;
}

// The copy of a disk waits for answers, and may never fill its line.
TEST(Watching, HasPipesCompressUnlessThePathMayBeADatacenters) {
  struct Case {
    BitRate rate;
    bool at_least, compressed;
  };
  for (const Case& one : {Case{Mbit(60), false, true}, Case{Mbit(60), true, true}, Case{Mbit(300), false, true},
                          Case{Mbit(300), true, false}}) {
    Moves moves(quick_line);
    moves.know_path(one.rate, 2ms, one.at_least);
    moves.begin();
    moves.pours(KiB(64), {.compress = true, .disk = true}, Fill::text);
    moves.pass(200ms);
    EXPECT_NEAR(number(moves.told.back().wire), number(one.compressed ? KiB(33) : KiB(64)), 2e3)
        << to_string(one.rate) << (one.at_least ? " at least" : "");
  }
}

TEST(Watching, LetsTheLineOfPipesRunDownWithTheRoundOnASlowPath) {
  Moves moves;
  Leaving& guest = moves.begin();
  moves.pours(without_end);
  const auto line_with = [&](Bytes remaining, Bytes disks) {
    guest.is = {.rounds = 1, .remaining = remaining, .disk_total = disks};
    moves.pass(1500ms);
    return number(moves.session().stats().window);
  };
  moves.pass(20ms);
  EXPECT_NEAR(number(moves.session().stats().window), number(KiB(1032)), 9e3) << "nothing is known of it";
  EXPECT_NEAR(line_with(MiB(64), Bytes(0)), number(KiB(1032)), 9e3);
  EXPECT_NEAR(line_with(KiB(512), KiB(512)), 100e3 + number(KiB(520)), 30e3);
  EXPECT_NEAR(line_with(KiB(4), Bytes(0)), number(KiB(136)), 9e3);
}

TEST(Watching, LetsPipesFillAPathThatHoldsMoreThanTheUsualLine) {
  Moves moves({.rate = Mbit(400), .delay = 10ms});
  moves.begin();
  moves.pours(without_end);
  moves.pass(2s);
  const double line = number(moves.session().stats().window);
  EXPECT_GT(line, 1.2e6);
  EXPECT_NEAR(line, number(bytes_in(40ms, moves.told.back().link)), 150e3);
}

TEST(Watching, GivesPipesTheLineOfAKnownPathUntilTheyHaveARate) {
  Moves moves({.rate = Mbit(2000), .delay = 100us});
  moves.know_path(Mbit(2000), 200us);
  moves.begin();
  moves.pass(1s);  // the hypervisors begin
  moves.pours(without_end);
  moves.pass(20ms);
  EXPECT_LT(number(moves.session().stats().window), 1.3e6) << "it may have become slow";
  moves.pass(100ms);
  EXPECT_NEAR(number(moves.session().stats().window), 5e6, 0.3e6);
  moves.pass(350ms);
  EXPECT_NEAR(number(moves.told.back().link), 2e9, 0.4e9);
}

TEST(Watching, ReadsAStreamAheadByAThirdOfTheDowntimeAndWhatIsLeftOfTheRound) {
  struct Case {
    Duration downtime;
    Bytes remaining;
    bool stopped;
    Duration ahead;
  };
  for (const Case& one : {Case{1500ms, KiB(4), false, 520ms}, Case{30ms, KiB(4), false, 100ms},
                          Case{400ms, KiB(4), true, 420ms}, Case{30ms, Bytes(800'000), false, 250ms}}) {
    Moves moves({.rate = Mbit(16), .delay = 10ms});
    moves.request.movement = Movement::pre_copy;
    moves.request.policy.downtime_max = one.downtime;
    moves.from.switchover = 0s;
    Leaving& guest = moves.begin();
    guest.is.remaining = one.remaining;
    guest.stream().pages(9, 1, Fill::noise);  // the order turns, and no more is read for a path that may grow
    guest.endless({Fill::noise, Fill::zeros});
    moves.pass(1500ms);
    if (one.stopped) moves.stop_guest();
    moves.pass(1500ms);
    const double expected = number(bytes_in(one.ahead, moves.told.back().link));
    EXPECT_NEAR(number(moves.told.back().link), 16e6, 3e6);
    EXPECT_NEAR(static_cast<double>(moves.last("migration.progress", "under_way_bytes")), expected, 0.3 * expected)
        << to_string(one.ahead);
  }
}

TEST(Watching, KeepsTheLineShortNearTheEndOfARoundAndShorterNearTheSwitchover) {
  struct Case {
    Duration hypervisors;
    unsigned rounds;
    Bytes remaining, least, most;
  };
  for (const Case& one : {Case{0s, 1, KiB(4), KiB(1), KiB(256)}, Case{1s, 1, KiB(4), KiB(300), KiB(800)},
                          Case{1s, 0, KiB(4), MiB(1), MiB(3)}, Case{1s, 1, MiB(64), MiB(2), MiB(3)}}) {
    Moves moves({.rate = Mbit(40), .delay = 10ms});
    moves.source->switchover = SwitchoverCost(one.hypervisors);
    moves.request.movement = Movement::pre_copy;
    moves.request.policy.downtime_max = 1800ms;
    Leaving& guest = moves.begin();
    guest.is = {.rounds = one.rounds, .remaining = one.remaining};
    guest.stream().pages(9, 1, Fill::noise);
    guest.endless({Fill::noise});
    moves.pass(1500ms);
    Bytes queued{0};
    for (int look = 0; look < 30; ++look, moves.pass(10ms)) queued = std::max(queued, moves.session().stats().queued);
    EXPECT_THAT(queued, Between(one.least, one.most));
  }
}

TEST(Watching, LetsHotPagesWaitCountsThemAsRemainingAndTellsWhatThatSpared) {
  Moves moves;
  moves.request.movement = Movement::pre_copy;
  Leaving& guest = moves.begin();
  guest.stream().pages(0, 64, Fill::noise);
  guest.is = {.rounds = 2, .remaining = MiB(64)};
  moves.pass(500ms);
  for (int round = 0; round < 4; ++round) guest.stream().pages(0, 2, Fill::noise);
  moves.pass(100ms);
  EXPECT_EQ(moves.told.back().sent, KiB(256));
  moves.records.clear();
  ASSERT_TRUE(moves.until([&] { return !moves.said("migration.progress").empty(); }));
  EXPECT_LT(guest.allowed.back(), Bytes(moves.last("migration.progress", "switchover_limit_bytes"))) << "by their room";
  guest.is = {.rounds = 2, .dirty_rate = Mbit(100)};
  moves.pass(100ms);
  EXPECT_EQ(moves.told.back().remaining, KiB(8));
  moves.stop_guest();
  guest.stream().end({});
  guest.ends();
  moves.to.load();
  const Report& report = moves.end();
  EXPECT_EQ(std::tuple(report.outcome, report.bytes_guest, report.classes.pages()),
            std::tuple(Outcome::completed, KiB(264), 66u));
  EXPECT_THAT(moves.said("migration.hot_pages"), ElementsAre("vm=guest spared_bytes=24576"));
}

TEST(Watching, ReportsThePathTheLargestWindowAndWhatWasSentAgain) {
  Moves moves;
  moves.request.movement = Movement::post_copy;
  moves.request.mode = mode::Mode::internet;
  moves.begin();
  moves.pours(KiB(512));
  moves.link->cut();
  moves.pass(15s);
  moves.link->restore();
  moves.pass(5s);
  const auto session = moves.source->on_line.at(vm);
  const Report& report = moves.call_off();
  EXPECT_THAT(report.window_peak, Between(KiB(512), KiB(513)));
  EXPECT_GT(report.bytes_resent, Bytes(0));
  EXPECT_EQ(report.bytes_resent, session->stats().bytes_resent);
  EXPECT_NEAR(number(report.bytes_wire), number(session->stats().bytes_wire), 200) << "but for the last word";
  EXPECT_THAT(report.path, testing::StartsWith("internet: as configured; measured "));
}

TEST(Watching, TrustsAcknowledgementsOfBatchesNoFurtherThanWhatThePathIsKnownToCarry) {
  struct Case {
    Movement movement;
    BitRate path;
    bool at_least;
    double link;
  };
  for (const Case& one :
       {Case{Movement::pre_copy, Mbit(2), false, 2e6}, Case{Movement::pre_copy, Mbit(2), true, 8e6},
        Case{Movement::pre_copy, Mbit(80), false, 8e6}, Case{Movement::carried, Mbit(2), false, 8e6}}) {
    Moves moves;
    moves.request.movement = one.movement;
    Leaving& guest = moves.begin();
    one.movement == Movement::pre_copy ? guest.endless({Fill::noise}) : moves.pours(without_end);
    moves.pass(3s);
    // The look after the one at which the path is sampled.
    ASSERT_TRUE(moves.until([&] { return moves.source->paths.find(node_b)->seen() == moves.world.now(); }));
    moves.source->paths = mode::Paths();
    moves.source->paths.add(node_b, {}, {.rtt = 20ms, .rate = one.path, .limited = one.at_least});
    moves.pass(60ms);
    EXPECT_NEAR(number(moves.told.back().link), one.link, 0.3 * one.link);
    moves.call_off();
    EXPECT_THAT(moves.said("migration.hot_pages"), IsEmpty());
  }
}

TEST(Watching, HasTheSessionHurryWhileTheGuestStands) {
  Moves moves;
  moves.begin();
  const auto sent_for_a_piece = [&] {
    const auto sent = [&] {
      Bytes all{0};
      for (const amst::StreamInfo& stream : moves.session().stats().streams) all += stream.sent;
      return all;
    };
    const Bytes before = sent();
    moves.pours(KiB(16));
    moves.pass(500ms);
    return sent() - before;
  };
  moves.pass(500ms);
  const Bytes usual = sent_for_a_piece();
  moves.stop_guest();
  moves.pass(60ms);
  EXPECT_GT(sent_for_a_piece(), usual) << "a few bytes follow the last ones";
}

TEST(Watching, FollowsAPathOfPipesThatBecomesSlower) {
  Moves moves({.rate = Mbit(32), .delay = 10ms});
  moves.begin();
  moves.pours(without_end);
  moves.pass(3s);
  moves.link->set_rate(Mbit(8));
  moves.pass(6s);
  EXPECT_NEAR(number(moves.told.back().link), 8e6, 3e6) << "the mean since the beginning is twice that";
}

TEST(Watching, FillsTheLineAgainWhenTheSwitchoverIsFarAgain) {
  Moves moves({.rate = Mbit(40), .delay = 10ms});
  moves.request.movement = Movement::pre_copy;
  Leaving& guest = moves.begin();
  guest.is.remaining = KiB(4);
  guest.endless({Fill::noise});
  moves.pass(2s);
  EXPECT_LE(moves.session().stats().queued, KiB(256));
  guest.is.remaining = MiB(64);
  moves.pass(500ms);
  EXPECT_GT(moves.session().stats().queued, MiB(1));
}

TEST(SlowStart, IsAwaitedLongerForALargerGuestButNotForever) {
  for (const auto& [memory, awaited] : {std::pair(MiB(32), 29min), std::pair(GiB(256), 46min)}) {
    Moves moves;
    moves.from.memory = memory;
    moves.from.at_first = {};
    moves.to.is_starting = true;
    moves.know_path(Mbit(10), 20ms);
    moves.begin();
    moves.pass(awaited);
    ASSERT_FALSE(moves.report) << moves.report->reason;
    EXPECT_THAT(moves.end(7min).reason, ::testing::HasSubstr("not started"));
  }
}

}  // namespace
}  // namespace dwcp::migration::flow_test
