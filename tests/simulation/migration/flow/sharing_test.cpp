// What a migration takes of lines that several share, and how it waits for its turn on a slow one.
#include "tests/simulation/migration/flow/moves.hpp"

namespace dwcp::migration::flow_test {
namespace {

const VmId neighbour("neighbour");

AgentConfig with_uplink(BitRate reserve, BitRate limit = BitRate(0)) {
  return {
      .node = {}, .session = {.rate_limit = limit}, .encoding = {}, .links = {{"uplink", {Mbit(10), reserve, {"b"}}}}};
}

TEST(Sharing, TakesTheLesserOfShareAndLimitUntilTheGuestStands) {
  for (const auto& [limit, taken] :
       {std::pair(Mbit(0), Mbit(6)), std::pair(Mbit(7), Mbit(6)), std::pair(Mbit(5), Mbit(5))}) {
    Moves moves(quick_line, with_uplink(Mbit(4), limit));
    Leaving& guest = moves.begin();
    moves.pass(2s);
    EXPECT_EQ(moves.session().rate(), limit) << "nothing tells yet how much it has to send";
    guest.is = {.rounds = 1, .remaining = Bytes(500), .disk_total = Bytes(9000), .disk_copied = Bytes(2000)};
    moves.pass(500ms);
    EXPECT_EQ(moves.session().rate(), limit) << "no shares were made yet";
    moves.pass(2s);
    EXPECT_EQ(moves.session().rate(), taken);
    EXPECT_EQ(moves.said("migration.share"),
              std::vector<std::string>(taken == limit ? 0 : 1, "vm=guest rate_bps=6000000 left_bytes=7500"));
    moves.stop_guest();
    moves.pass(100ms);
    EXPECT_EQ(moves.session().rate(), limit);
    EXPECT_EQ(moves.source->shares.look(vm, {}, moves.world.now()), BitRate(0)) << "others are to give way";
  }
}

TEST(Sharing, CountsWhatIsLeftAsItWillBeOnTheWire) {
  Moves moves(slow_line, with_uplink(Mbit(4)));
  moves.request.movement = Movement::pre_copy;
  Leaving& guest = moves.begin();
  guest.is = {.rounds = 1, .remaining = MiB(40), .disk_total = KiB(4), .disk_copied = KiB(8)};
  guest.endless({Fill::noise, Fill::zeros, Fill::zeros, Fill::zeros});
  ASSERT_TRUE(moves.until([&] { return !moves.said("migration.share").empty(); }));
  const Progress& now = moves.told.back();
  EXPECT_NEAR(static_cast<double>(moves.last("migration.share", "left_bytes")),
              number((MiB(40) + now.sent) / 4 - now.wire), 0.3e6);
}

TEST(Sharing, GivesMoreByPriorityAlsoOnAPathThatNoLineNames) {
  for (const bool named : {true, false}) {
    Moves moves(quick_line, named ? with_uplink(Mbit(0)) : AgentConfig{});
    moves.know_path(Mbit(80), 2ms);
    moves.request.policy.priority = 2;
    moves.source->shares.join(neighbour, {.to = "b", .priority = 6});
    moves.begin().is.disk_copied = KiB(4);
    moves.pass(1200ms);
    EXPECT_NEAR(number(moves.session().rate()), named ? 3e6 : 0.3 * 80e6 * 0.99 * 1.25, 1e3);
  }
}

TEST(Sharing, SaysOnceForEachTimeThatItCannotBeOverWhenItIsDue) {
  Moves moves(quick_line, with_uplink(Mbit(0)));
  moves.request.policy.within = 30s;
  Leaving& guest = moves.begin();
  const auto notes_with = [&](Bytes remaining, BitRate written) {
    guest.is = {.rounds = 1, .remaining = remaining, .dirty_rate = written, .disk_copied = KiB(4)};
    moves.pass(2200ms);
    return moves.notes().size();
  };
  EXPECT_EQ(notes_with(MiB(20), Mbit(0)), 0u);
  EXPECT_EQ(notes_with(MiB(40), Mbit(0)), 1u);
  EXPECT_EQ(notes_with(MiB(10), Mbit(0)), 1u);
  EXPECT_EQ(notes_with(MiB(10), Mbit(9)), 2u);
  EXPECT_EQ(moves.notes().back(),
            "the migration will not finish within 30 s: the shared links are too slow for it and for migrations with "
            "earlier deadlines");
}

// Another guest of the same size is on the line.
struct Behind : Moves {
  explicit Behind(AgentConfig config = {}) : Moves(slow_line, std::move(config)) {
    source->line.ask(neighbour, {.to = "b", .size = from.memory}, world.now());
    source->line.go(neighbour, world.now());
    source->line.begin(neighbour, world.now());
  }
  void sees_a_queue() { source->line.see(neighbour, {.rtt = 60ms, .rtt_least = 20ms}, world.now()); }
  bool waits() const { return from.out.empty(); }
};

TEST(Turns, AreWaitedForOnASlowLineAndThatIsToldOnce) {
  for (const bool known : {true, false}) {
    Behind moves;
    moves.know_path(Mbit(8), 20ms, !known);
    moves.sees_a_queue();
    moves.ask();
    moves.pass(350ms);
    EXPECT_THAT(moves.told, IsEmpty()) << "most waits are over by then";
    moves.pass(3s);
    ASSERT_TRUE(moves.waits());
    EXPECT_THAT(moves.notes(), ElementsAre(std::string("waiting for other migrations: the link ") +
                                           (known ? "carries 8 Mbit/s" : "is slow") +
                                           ", and concurrent migrations would have more downtime"));
    ASSERT_EQ(moves.told.size(), 1u);
    EXPECT_EQ(std::tuple(moves.told[0].vm.text, moves.told[0].phase, moves.told[0].note),
              std::tuple("guest", Phase::starting, moves.notes().at(0)));
    moves.source->leave_line(neighbour);
    EXPECT_TRUE(moves.until([&] { return !moves.waits(); }, 40ms));
  }
}

TEST(Turns, AreNotWaitedForOnALineThatIsWideOrSaidToBe) {
  for (const bool said : {true, false}) {
    Behind moves;
    moves.know_path(said ? Mbit(8) : Mbit(50), 20ms, !said);
    if (said) moves.request.mode = mode::Mode::datacenter;
    moves.sees_a_queue();
    moves.ask();
    moves.pass(300ms);
    EXPECT_FALSE(moves.waits());
  }
}

TEST(Turns, AreWaitedForHalfOfTheTimeThatAMigrationHas) {
  Behind moves;
  moves.know_path(Mbit(8), 20ms);
  moves.source->on_progress = {};
  moves.request.policy.timeout = 4s;
  moves.ask();
  moves.pass(1950ms);
  EXPECT_TRUE(moves.waits());
  moves.pass(200ms);
  EXPECT_FALSE(moves.waits());
}

TEST(Turns, GoByDeadlineAndPriority) {
  struct Case {
    Duration within;
    unsigned priority;
    std::optional<Duration> others_due;
    bool first;
  };
  for (const Case& one :
       {Case{0s, 1, {}, false}, Case{0s, 2, {}, true}, Case{50s, 0, 51s, true}, Case{50s, 9, 49s, false}}) {
    Moves moves;
    moves.know_path(Mbit(8), 20ms);
    LineTurns::Wish wish{.to = "b", .priority = 1};
    if (one.others_due) wish.due = moves.world.now() + *one.others_due;
    moves.source->line.ask(neighbour, wish, moves.world.now());
    moves.request.policy = {.within = one.within, .priority = one.priority};
    moves.ask();
    moves.pass(300ms);
    EXPECT_EQ(moves.from.out.size(), one.first ? 1u : 0u) << one.priority;
  }
}

TEST(Turns, AreWaitedForWithoutASessionAfterAMinuteOrWhenThatIsLost) {
  for (const bool lost : {false, true}) {
    Behind moves({.node = {}, .session = {.streams = 1, .resume_timeout = 3s}, .encoding = {}});
    moves.know_path(Mbit(8), 20ms);
    moves.ask();
    moves.pass(1s);
    if (lost) moves.link->cut();
    moves.pass(lost ? 10s : 61s);
    moves.link->restore();
    const auto carried = [&] { return moves.link->wire(sim::Direction::forward).carried(); };
    const Bytes before = carried();
    moves.pass(2s);
    EXPECT_EQ(carried(), before) << "no sign of life";
    moves.source->leave_line(neighbour);
    EXPECT_TRUE(moves.until([&] { return !moves.waits(); }));
    EXPECT_THAT(moves.said("migration.older_peer"), IsEmpty());
  }
}

void neighbour_fills_line(Moves& moves, std::optional<Report>& report) {
  Request request = moves.request;
  request.vm = neighbour;
  moves.start(Ends::a, store(move_out(moves.source, request), report));
  ASSERT_TRUE(moves.until([&] { return moves.from.out.size() == 1; }));
  moves.pours(without_end);
}

TEST(Turns, TeachWhoWaitsThatFewStreamsFillTheLine) {
  for (const unsigned configured : {8u, 2u}) {
    Moves moves({.rate = Mbit(4), .delay = 10ms, .queue_time = 200ms}, {}, configured);
    std::optional<Report> first;
    ASSERT_NO_FATAL_FAILURE(neighbour_fills_line(moves, first));
    moves.ask();
    moves.pass(3s);
    EXPECT_EQ(moves.from.out.size(), 1u) << "it sees that the other fills the line";
    EXPECT_NEAR(number(moves.source->line.rate_to("b")), 4e6, 3e6);
    moves.source->outgoing.at(neighbour)();
    ASSERT_TRUE(moves.until([&] { return moves.from.out.size() == 2; }));
    moves.pass(500ms);
    EXPECT_EQ(moves.said("migration.few_streams"),
              std::vector<std::string>(configured > 2 ? 1 : 0, "vm=guest streams=2"));
    EXPECT_EQ(moves.session().stats().streams.size(), 2u);
  }
}

TEST(Sharing, AllowsMoreWhileWhatArrivesLeavesRoomOnTheLine) {
  Moves moves(quick_line, with_uplink(Mbit(4)));
  moves.begin().is.disk_copied = KiB(4);
  moves.pours(KiB(128));
  moves.pass(1200ms);
  EXPECT_EQ(moves.session().rate(), BitRate(7'500'000));
  EXPECT_THAT(moves.notes(), IsEmpty()) << "it is not due";
}

TEST(Sharing, HoldsNobodyBackOnAPathThatMayCarryMore) {
  Moves moves(quick_line);
  moves.know_path(Mbit(80), 2ms, true);
  moves.source->shares.join(neighbour, {.to = "b", .priority = 6});
  moves.begin().is.disk_copied = KiB(4);
  moves.pass(1200ms);
  EXPECT_EQ(moves.session().rate(), BitRate(0));
}

TEST(Turns, AreNotTakenFromWhoIsOnTheLineButEndWhenThatProvesWide) {
  Moves moves({.rate = Mbit(4), .delay = 5ms, .queue = KiB(512)});
  std::optional<Report> first;
  ASSERT_NO_FATAL_FAILURE(neighbour_fills_line(moves, first));
  moves.pass(1s);
  moves.request.policy.priority = 9;
  moves.ask();
  moves.pass(5s);
  EXPECT_EQ(moves.from.out.size(), 1u);
  moves.link->set_rate(Mbit(100));
  EXPECT_TRUE(moves.until([&] { return moves.from.out.size() == 2; }, 5s));
}

}  // namespace
}  // namespace dwcp::migration::flow_test
