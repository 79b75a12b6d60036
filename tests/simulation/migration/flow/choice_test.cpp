// How a guest travels where that is left to the engine, and what becomes of a choice that proves wrong.
#include "tests/simulation/migration/flow/moves.hpp"

namespace dwcp::migration::flow_test {
namespace {

void leave_open(Moves& moves) {
  moves.request.movement = Movement::pre_copy;
  moves.request.encoding = Encoding::by_path;
}

TEST(Choosing, CarriesOnNearPathsThatAreFastOrMayBe) {
  using enum mode::Mode;
  struct Case {
    const char* what;
    BitRate rate;
    Duration rtt;
    bool at_least, carried;
    std::optional<mode::Mode> asked = {}, configured = {};
    bool can_carry = true;
    unsigned cores = 3;
  };
  for (const Case& one :
       {Case{"a datacenter", Mbit(1200), 1ms, false, true},
        Case{"encoding keeps it full", Mbit(1000), 1ms, false, false},
        Case{"the transport needs one of two CPUs", Mbit(1000), 1ms, false, true, {}, {}, true, 2},
        Case{"the same, called a datacenter's", Mbit(1000), 1ms, false, true, datacenter},
        Case{"the same, configured as one", Mbit(1000), 1ms, false, true, {}, datacenter},
        Case{"processors limited it", Mbit(300), 9ms, true, true},
        Case{"too little to hope for more", Mbit(299), 1ms, true, false},
        Case{"it was full", Mbit(300), 1ms, false, false}, Case{"not next door", Mbit(300), 10ms, true, false},
        Case{"far", Mbit(1000), 80ms, true, false}, Case{"asked for", Mbit(300), 1ms, true, false, hybrid},
        Case{"asked for a datacenter", Mbit(1), 80ms, false, true, datacenter},
        Case{"configured", Mbit(300), 1ms, true, false, {}, hybrid},
        Case{"configured, and never measured", Mbit(0), 0ms, true, false, {}, hybrid},
        Case{"the hypervisor cannot", Mbit(2000), 1ms, false, false, {}, {}, false}}) {
    Moves moves(quick_line, {.node = {}, .session = {.streams = 1}, .encoding = {}, .mode = {one.configured, {}}}, 2,
                one.cores);
    leave_open(moves);
    moves.request.mode = one.asked;
    moves.from.can_carry = one.can_carry;
    if (one.rtt > 0s) moves.know_path(one.rate, one.rtt, one.at_least);
    moves.begin();
    EXPECT_EQ(moves.from.out.back().movement, one.carried ? Movement::carried : Movement::pre_copy) << one.what;
  }
}

TEST(Choosing, ProbesWithASixtyFourthOfTheGuestUnlessSomethingElseWasAskedFor) {
  enum Case { open, mode_asked, encoded, post_copy };
  for (const Case one : {open, mode_asked, encoded, post_copy}) {
    Moves moves({.rate = Mbit(10'000), .delay = 50us});
    leave_open(moves);
    moves.from.memory = MiB(128);
    if (one == mode_asked) moves.request.mode = mode::Mode::internet;
    if (one == encoded) moves.request.encoding = Encoding::engine;
    if (one == post_copy) moves.request.movement = Movement::post_copy;
    moves.begin();
    EXPECT_EQ(moves.from.out.back().movement, one == open ? Movement::carried : moves.request.movement);
    EXPECT_NEAR(number(moves.session().stats().payload_sent), one == open ? 2.2e6 : 0, 0.2e6) << one;
  }
}

TEST(Choosing, AsksForCompressionWhereProcessorsOutrunAFastPath) {
  for (const auto& [rate, compress] :
       {std::pair(Mbit(100), false), std::pair(Mbit(1000), true), std::pair(Mbit(6000), false)}) {
    Moves moves(quick_line);
    moves.from.can_compress = true;
    moves.know_path(rate, 1ms);
    moves.begin();
    EXPECT_EQ(moves.from.out.back().compress, compress) << to_string(rate);
    EXPECT_EQ(moves.said("migration.hypervisors_compress").size(), compress ? 1u : 0u);
  }
}

TEST(Choosing, ProbesAgainBeforeItCompressesForARateThatProcessorsLimited) {
  for (const bool at_least : {false, true}) {
    Moves moves({.rate = Mbit(10'000), .delay = 50us});
    leave_open(moves);
    moves.from.memory = GiB(1);
    moves.know_path(Mbit(2000), 100us, at_least);
    moves.begin();
    EXPECT_EQ(moves.from.out.back().compress, !at_least);
  }
}

TEST(Choosing, EncodesOrCompressesForALineThatItsProbeFilled) {
  struct Case {
    BitRate rate;
    bool open, carried;
  };
  for (const Case& one : {Case{Mbit(500), true, false}, Case{Mbit(1000), true, false}, Case{Mbit(1000), false, true},
                          Case{Mbit(2000), true, true}}) {
    Moves moves({.rate = one.rate, .delay = 50us}, {}, 2, 3);
    if (one.open) leave_open(moves);
    moves.from.memory = GiB(1);
    moves.begin();
    EXPECT_EQ(moves.from.out.back().movement, one.carried ? Movement::carried : Movement::pre_copy)
        << to_string(one.rate);
    EXPECT_EQ(moves.from.out.back().compress, one.carried) << to_string(one.rate);
  }
}

TEST(Choosing, CarriesOverAGigabitWhileOtherGuestsHaveTheProcessors) {
  Moves moves(quick_line, {}, 2, 3);
  leave_open(moves);
  moves.know_path(Mbit(1000), 1ms);
  moves.source->outgoing[VmId("other")] = [] { return false; };
  moves.begin();
  EXPECT_EQ(moves.from.out.back().movement, Movement::carried);
}

TEST(Choosing, DoesNotCompressForARateThatAProcessorMayHaveLimited) {
  Moves moves(quick_line);
  moves.know_path(Mbit(1000), 1ms, true);
  moves.begin();
  EXPECT_FALSE(moves.from.out.back().compress);
}

TEST(HypervisorsThatCompress, AreCreditedWithWhatTheySpare) {
  Moves moves;
  moves.begin().is.spared = MiB(7);
  moves.pass(200ms);
  EXPECT_EQ(moves.told.back().sent, MiB(7));
}

TEST(HypervisorsThatCompress, AndDoNotBeginAreTriedOnceWithout) {
  enum Case { anew, did_not_compress, had_begun, other_failure };
  for (const Case one : {anew, did_not_compress, had_begun, other_failure}) {
    Moves moves(quick_line);
    moves.from.can_compress = one != did_not_compress;
    moves.from.at_first.rounds = one == had_begun ? 1 : 0;
    moves.know_path(Mbit(1000), 1ms);
    moves.begin();
    const auto fail = [&] {
      moves.session().abort({one == other_failure ? Errc::protocol_error : Errc::hypervisor_failed, "for the test"});
      moves.pass(1s);
    };
    fail();
    ASSERT_EQ(moves.from.out.size(), one == anew ? 2u : 1u) << one;
    if (one == anew) {
      EXPECT_EQ(moves.from.out.back().movement, Movement::carried);
      EXPECT_FALSE(moves.from.out.back().compress);
      fail();
    }
    EXPECT_EQ(moves.end().outcome, Outcome::rolled_back) << one;
  }
}

TEST(APathThatWasTriedForADatacenters, IsNotLeftWhileItsModeLagsBehind) {
  Moves moves({.rate = Mbit(1000), .delay = 100us});
  leave_open(moves);
  moves.know_path(Mbit(850), 200us, true);
  moves.from.at_first.remaining = GiB(1);
  moves.begin();
  moves.pours(without_end);
  ASSERT_TRUE(moves.until([&] { return moves.source->paths.mode(node_b) == mode::Mode::datacenter; }));
  EXPECT_THAT(moves.said("migration.begins_anew"), IsEmpty());
}

// It was a datacenter's, and carries a megabyte a second now.
struct WrongChoice : Moves {
  explicit WrongChoice(AgentConfig config = {}) : Moves({.rate = Mbit(8), .delay = 1ms}, std::move(config)) {
    know_path(Mbit(1200), 2ms);
    leave_open(*this);
    from.at_first.remaining = MiB(16);
  }
};

TEST(AWrongChoice, BeginsAnewEncodedAndCountsBothTries) {
  WrongChoice moves({.node = {}, .session = {}, .encoding = {}, .links = {{"uplink", {Mbit(1000)}}}});
  moves.request.policy.within = 20s;
  const TimePoint asked = moves.world.now();
  moves.begin();
  moves.pours(without_end);
  ASSERT_TRUE(moves.until([&] { return moves.from.out.size() == 2; }));
  EXPECT_THAT(moves.said("migration.begins_anew"),
              ElementsAre("vm=guest reason=does not converge: the path has become too slow for pass-through"));
  EXPECT_EQ(moves.from.out.back().movement, Movement::pre_copy);
  const Duration lost = moves.last("migration.begins_anew").time - asked;
  EXPECT_THAT(in_ms(lost), Between(1500, 5000));
  const Bytes first(moves.last("migration.ended", "bytes_wire"));
  moves.guest().is = {.rounds = 1, .disk_total = GiB(64), .disk_copied = KiB(4)};
  ASSERT_TRUE(moves.until([&] { return !moves.notes().empty(); }));
  EXPECT_THAT(moves.notes().back(),
              testing::StartsWith("the migration will not finish within " + to_string(20s - lost) + ":"));
  const Report& report = moves.call_off();
  EXPECT_EQ(report.total_time, moves.world.now() - asked);
  EXPECT_EQ(report.bytes_wire, first + Bytes(moves.last("migration.ended", "bytes_wire")));
  EXPECT_THAT(moves.source->outgoing, IsEmpty());
  EXPECT_THAT(moves.source->on_line, IsEmpty());
  EXPECT_THROW(moves.source->shares.in_time(vm), std::out_of_range);
}

TEST(AWrongChoice, StandsWhereBeginningAnewWouldLoseMore) {
  enum Case { nearly_over, disks_have_begun, guest_stands, asked_for };
  for (const Case one : {nearly_over, disks_have_begun, guest_stands, asked_for}) {
    WrongChoice moves;
    if (one == asked_for) moves.request.movement = Movement::carried;
    Leaving& guest = moves.begin();
    moves.pours(without_end);
    if (one == nearly_over) guest.is.remaining = MiB(2);
    if (one == disks_have_begun) guest.is.disk_copied = guest.is.disk_total = KiB(4);
    if (one == guest_stands) moves.stop_guest();
    ASSERT_TRUE(moves.until([&] { return moves.source->paths.mode(node_b) == mode::Mode::hybrid; }));
    moves.pass(1s);
    EXPECT_THAT(moves.said("migration.ended"), IsEmpty()) << one;
  }
}

TEST(AWrongChoice, StandsWhileTheHypervisorCompressesAndConverges) {
  WrongChoice moves;
  Leaving& guest = moves.begin();
  guest.is.compresses = true;
  moves.pours(without_end);
  ASSERT_TRUE(moves.until([&] { return moves.source->paths.mode(node_b) == mode::Mode::hybrid; }));
  moves.pass(1s);
  ASSERT_THAT(moves.said("migration.ended"), IsEmpty());
  guest.is.throttle_percent = 60;
  EXPECT_TRUE(moves.until([&] { return moves.from.out.size() == 2; }));
}

TEST(AWrongChoice, IsMadeAnewAfterALostSessionOnlyWhileNothingIsLostByIt) {
  enum Case { anew, disks_have_begun, guest_stands, asked_for, was_encoded, time_is_up, other_failure };
  for (const Case one : {anew, disks_have_begun, guest_stands, asked_for, was_encoded, time_is_up, other_failure}) {
    WrongChoice moves;
    if (one == asked_for) moves.request.movement = Movement::carried;
    if (one == was_encoded) moves.request.mode = mode::Mode::internet;
    if (one == time_is_up) moves.request.policy = {.timeout = 500ms, .on_timeout = OnTimeout::stop_guest};
    Leaving& guest = moves.begin();
    if (one == disks_have_begun) guest.is.disk_copied = guest.is.disk_total = KiB(4);
    if (one == guest_stands) moves.stop_guest();
    moves.pass(1s);
    moves.session().abort({one == other_failure ? Errc::protocol_error : Errc::session_lost, "for the test"});
    moves.pass(1s);
    EXPECT_EQ(moves.said("migration.begins_anew").size(), one == anew ? 1u : 0u) << one;
    ASSERT_EQ(moves.report.has_value(), one != anew) << one;
    if (one == anew) {
      EXPECT_EQ(moves.from.out.back().movement, Movement::pre_copy) << "though the path is still taken for fast";
    }
  }
}

TEST(AWrongChoice, CountsWhatTheFirstTrySentAgainAndIsNotDueUnlessItWas) {
  WrongChoice moves;
  moves.begin();
  moves.pours(KiB(128));
  moves.link->cut();
  moves.pass(15s);
  moves.link->restore();
  moves.guest().is.remaining = Bytes(1);  // it is not for a slow path that it begins anew
  ASSERT_TRUE(moves.until([&] { return moves.session().stats().window == Bytes(0); }));
  const Bytes resent = moves.session().stats().bytes_resent;
  EXPECT_GT(resent, Bytes(0));
  moves.session().abort({Errc::session_lost, "for the test"});
  ASSERT_TRUE(moves.until([&] { return moves.from.out.size() == 2; }));
  moves.guest().is.disk_copied = moves.guest().is.disk_total = KiB(4);
  moves.pass(2500ms);
  EXPECT_THAT(moves.notes(), IsEmpty());
  EXPECT_EQ(moves.call_off().bytes_resent, resent);
}

TEST(Choosing, IsToldBeforehand) {
  Moves moves;
  const Agent agent(moves.at(Ends::a), moves.from, moves.source->config);
  leave_open(moves);
  EXPECT_EQ(agent.movement_to(node_b, moves.request), Movement::pre_copy);
  moves.request.mode = mode::Mode::datacenter;
  EXPECT_EQ(agent.movement_to(node_b, moves.request), Movement::carried);
  moves.request.movement = Movement::post_copy;
  EXPECT_EQ(agent.movement_to(node_b, moves.request), Movement::post_copy);
}

}  // namespace
}  // namespace dwcp::migration::flow_test
