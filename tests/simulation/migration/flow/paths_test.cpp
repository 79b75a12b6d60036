// How a host comes to know a path: in passing, by a probe, by a trial; and where a node is.
#include "engine/migration/path/path_probe.hpp"
#include "engine/migration/path/path_watch.hpp"
#include "engine/migration/path/peer_paths.hpp"
#include "engine/migration/wire/stream_chunks.hpp"
#include "engine/platform/deadline.hpp"
#include "tests/simulation/migration/flow/moves.hpp"

namespace dwcp::migration::flow_test {
namespace {

// A session to "b", which takes pages and forgets them.
struct Dialed : Moves {
  explicit Dialed(const sim::WireOptions& wire) : Moves(wire) {
    EXPECT_EQ(run(a, store(amst::connect(at(a), address_of_b(), source->self(), source->config.session), sessions[a])),
              "");
    pass(500ms);
  }
  // Keeps so much in the session, and has it watched.
  void watch_for(PathWatch& watch, Duration time, Bytes window, bool others_wait = false,
                 amst::Channel channel = pages_channel) {
    const Slice piece = Slice::adopt(ByteVector(KiB(16).value));
    for (int step = 1; step <= time / 10ms; ++step) {
      while (sessions[a]->stats().window < window) send(channel, piece);
      if (step % 5 == 0) watch.look(others_wait);
      pass(10ms);
    }
  }
  const mode::Detector& path() const {
    if (!source->paths.find(node_b)) throw Error(Errc::not_found, "nothing is known of the path");
    return *source->paths.find(node_b);
  }
};

TEST(InPassing, AFullPathIsKnownAndItsModeRecorded) {
  Dialed ends(slow_line);
  PathWatch watch(ends.source, ends.sessions[Ends::a]);
  ends.watch_for(watch, 200ms, MiB(1));
  EXPECT_EQ(ends.source->paths.find(node_b), nullptr) << "before the first sample";
  ends.watch_for(watch, 100ms, MiB(1));
  EXPECT_TRUE(ends.path().rate_is_least()) << "streams that have just begun may grow";
  ends.watch_for(watch, 3s, MiB(1));
  EXPECT_FALSE(ends.path().rate_is_least());
  EXPECT_NEAR(number(ends.path().rate()), 8e6, 0.8e6);
  EXPECT_NEAR(in_ms(ends.path().rtt()), 20, 2);
  ends.link->set_delay(50ms);
  ends.watch_for(watch, 6s, KiB(16));
  EXPECT_THAT(ends.said("path.mode_changed"),
              ElementsAre(testing::StartsWith("peer=b from=unknown to=hybrid epoch=1 reason=hybrid: 20"),
                          testing::StartsWith("peer=b from=hybrid to=internet epoch=2 reason=internet: ")));
}

TEST(InPassing, APathThatSomethingElseLimitsCarriesAtLeastThat) {
  enum Case { little_to_send, rate_is_limited, peer_holds_it };
  for (const Case one : {little_to_send, rate_is_limited, peer_holds_it}) {
    Dialed ends(slow_line);
    PathWatch watch(ends.source, ends.sessions[Ends::a]);
    if (one == rate_is_limited) ends.sessions[Ends::a]->set_rate(Mbit(7));
    if (one == peer_holds_it) {
      ends.watch_for(watch, 10ms, MiB(2), false, amst::Channel{9});
      ends.pass(2500ms);
    }
    ends.watch_for(watch, 2s, one == little_to_send ? KiB(16) : one == peer_holds_it ? MiB(3) : MiB(1));
    EXPECT_TRUE(ends.path().rate_is_least()) << one;
    EXPECT_GT(ends.path().rate(), Mbit(1)) << one;
  }
}

// As Linux told it of a veth pair on which processors limited a migration.
TEST(InPassing, WhatAConnectionRemembersOfABurstDoesNotMakeAPathFull) {
  const auto streams = [](std::initializer_list<std::pair<std::uint64_t, bool>> told) {
    std::vector<amst::StreamInfo> all;
    for (const auto& [mbit, limited] : told)
      all.emplace_back().path = {.delivery_rate = Mbit(mbit), .application_limited = limited};
    return all;
  };
  EXPECT_FALSE(streams_fill_path(streams({{28'841, true}, {33'825, false}, {51'300, false}}), Mbit(2289)));
  EXPECT_FALSE(streams_fill_path(streams({{33'825, false}}), Mbit(2289)));
  EXPECT_TRUE(streams_fill_path(streams({{51'300, false}, {500, false}, {100, true}}), Mbit(950))) << "one is idle";
  EXPECT_TRUE(streams_fill_path(streams({{1900, false}}), Mbit(950))) << "acknowledgements come in bunches";
}

TEST(InPassing, LossesAreCountedOnceAndNothingWhileThePathIsGone) {
  Dialed ends({.rate = Mbit(80), .delay = 10ms, .loss = sim::LossOptions::independent(0.02), .queue = MiB(4)});
  PathWatch watch(ends.source, ends.sessions[Ends::a]);
  ends.watch_for(watch, 2s, KiB(512));
  EXPECT_NEAR(ends.path().loss(), 0.02, 0.012);
  ends.link->cut();
  ends.watch_for(watch, 3s, KiB(512));
  const TimePoint seen = ends.path().seen();
  ends.watch_for(watch, 1s, KiB(512));
  EXPECT_EQ(ends.path().seen(), seen);
}

TEST(InPassing, AnIdleSessionSaysNothingOfTheRoundTrip) {
  Dialed ends(slow_line);
  PathWatch watch(ends.source, ends.sessions[Ends::a]);
  ends.watch_for(watch, 300ms, Bytes(0));
  ends.source->paths = mode::Paths();
  ends.watch_for(watch, 600ms, Bytes(0));
  EXPECT_EQ(ends.path().rtt(), 0s);
}

TEST(InPassing, AReportSaysWhatWasAskedForThoughNothingWasMeasured) {
  Moves moves;
  Report report;
  tell_path(*moves.source, moves.request, node_b, report);
  EXPECT_EQ(std::tuple(report.mode.has_value(), report.path), std::tuple(false, ""));
  moves.request.mode = mode::Mode::internet;
  tell_path(*moves.source, moves.request, node_b, report);
  EXPECT_EQ(std::tuple(report.mode.value(), report.path), std::tuple(mode::Mode::internet, "internet: as configured"));
  moves.know_path(Mbit(8), 20ms);
  tell_path(*moves.source, moves.request, node_b, report);
  EXPECT_EQ(report.path, "internet: as configured; measured 20 ms, 8 Mbit/s, no loss");
}

bool probe(Dialed& ends, Bytes most) {
  std::optional<bool> filled;
  EXPECT_EQ(ends.run(Ends::a, store(probe_path(*ends.source, *ends.sessions[Ends::a], most), filled)), "");
  return filled.value();
}

TEST(AProbe, TellsWhetherTheLineHeldItBack) {
  for (const bool by_line : {true, false}) {
    Dialed ends({.rate = Mbit(by_line ? 1000 : 40'000), .delay = 50us});
    if (!by_line) ends.sessions[Ends::a]->set_rate(Mbit(1000));
    EXPECT_EQ(probe(ends, MiB(16)), by_line);
    EXPECT_NEAR(number(ends.path().rate()), 1e9, 0.3e9);
  }
}

// A shaper lets its first megabytes through at any speed, and a busy host takes long to send them.
TEST(AProbe, FindsALineThatHoldsItBackOnlyAfterABurst) {
  for (const Bytes burst : {MiB(2), MiB(3), MiB(4), MiB(5)}) {
    Dialed ends({.rate = Mbit(40'000), .delay = 50us, .queue = MiB(4)});
    amst::Session& session = *ends.sessions[Ends::a];
    session.set_rate(Mbit(1000));
    std::optional<bool> filled;
    const auto job = ends.start(Ends::a, store(probe_path(*ends.source, session, MiB(16)), filled));
    while (!job->over && session.stats().payload_acknowledged < burst) ends.pass(1ms);
    ends.link->set_rate(Mbit(1000));
    session.set_rate(BitRate(0));
    ends.pass(1s);
    EXPECT_EQ(filled, true) << to_string(burst);
    EXPECT_THAT(ends.said("path.probed"), ElementsAre(HasSubstr("line_full=1")));
  }
}

TEST(AProbe, IsNotMisledByAcknowledgementsThatComeTogether) {
  Dialed ends({.rate = Mbit(40'000), .delay = 10us, .queue = MiB(4)});
  amst::Session& session = *ends.sessions[Ends::a];
  ends.link->cut();
  std::optional<bool> filled;
  const auto job = ends.start(Ends::a, store(probe_path(*ends.source, session, MiB(16)), filled));
  ends.pass(100ms);
  ends.link->restore();
  ends.pass(3s);
  ASSERT_TRUE(job->over);
  EXPECT_LT(ends.path().rate(), Mbit(11));
}

TEST(AProbe, SendsBetweenOneAndSixteenMebibytesOrNothing) {
  for (const auto& [most, sent] :
       {std::pair(KiB(1023), KiB(0)), std::pair(MiB(1), MiB(1)), std::pair(GiB(1), MiB(16))}) {
    Dialed ends({.rate = Mbit(10'000), .delay = 50us});
    amst::Session& session = *ends.sessions[Ends::a];
    probe(ends, most);
    const Bytes acknowledged = session.stats().payload_acknowledged;
    EXPECT_THAT(acknowledged, Between(sent, sent + std::min(sent / 8, KiB(256))));
    EXPECT_EQ(session.stats().window, Bytes(0));
    if (sent == Bytes(0)) continue;
    EXPECT_NEAR(number(ends.path().rate()), 10e9, sent > MiB(1) ? 4e9 : 8e9);
    EXPECT_EQ(ends.path().seen(), ends.world.now());
  }
}

TEST(AProbe, BelievesTheBurstsOfMostStreams) {
  const auto fast = [](std::initializer_list<std::uint64_t> mbits) {
    amst::Stats stats;
    stats.streams.resize(4);  // unused ones do not count
    for (const std::uint64_t mbit : mbits) {
      stats.streams.emplace_back().sent = KiB(16);
      stats.streams.back().path.delivery_rate = Mbit(mbit);
    }
    return bursts_were_fast(stats);
  };
  EXPECT_TRUE(fast({9000, 4000, 20}));
  EXPECT_FALSE(fast({9000}));
  EXPECT_FALSE(fast({9000, 4000, 95, 90})) << "a shaper's first burst";
}

Task<void> release_late(platform::Platform& platform, amst::Session& session, Duration first, Duration each) {
  co_await platform::sleep_for(platform, first);
  for (;;) {
    const amst::Delivery delivery = co_await session.receive();
    if (each > 0s) co_await platform::sleep_for(platform, each);
    session.release(delivery.sequence);
  }
}

// The probed rate of a link whose destination gets a CPU only after `first`, and then once in `each`.
BitRate rate_with_starved_destination(BitRate link, Duration first, Duration each) {
  Moves ends({.rate = link, .delay = 50us, .queue = MiB(4)});
  std::vector<platform::Endpoint> address = ends.address_of_b();
  ++address.front().port;
  ends.acceptor.emplace(ends.at(Ends::b), address, amst::Identity(node_b, "test"), amst::SessionConfig{});
  ends.start(Ends::b, store(ends.acceptor->accept(), ends.sessions[Ends::b]));
  const amst::Identity self(NodeId("a"), "test");
  EXPECT_EQ(ends.run(Ends::a, store(amst::connect(ends.at(Ends::a), address, self, {}), ends.sessions[Ends::a])), "");
  ends.pass(500ms);
  ends.start(Ends::b, release_late(ends.at(Ends::b), *ends.sessions[Ends::b], first, each));
  std::optional<bool> filled;
  EXPECT_EQ(ends.run(Ends::a, store(probe_path(*ends.source, *ends.sessions[Ends::a], MiB(16)), filled)), "");
  return ends.source->paths.rate(node_b);
}

TEST(AProbe, TellsAStarvedCpuFromASlowLink) {
  EXPECT_GT(rate_with_starved_destination(Mbit(10'000), 120ms, 0s), Mbit(900));
  EXPECT_GE(rate_with_starved_destination(Mbit(10'000), 0s, 5ms), worth_trying);
  EXPECT_LT(rate_with_starved_destination(Mbit(100), 120ms, 0s), Mbit(150));
}

TEST(AProbe, EndsSoonOnASlowLine) {
  Dialed ends({.rate = Mbit(20), .delay = 1ms, .queue = MiB(1)});
  const TimePoint began = ends.world.now();
  probe(ends, MiB(16));
  EXPECT_THAT(in_ms(ends.world.now() - began), Between(39, 100));
  EXPECT_EQ(ends.path().mode(), mode::Mode::hybrid);
}

TEST(ATrial, LastsUntilThePathIsShownOrItsTimeIsOver) {
  for (const auto& [lasts, takes_ms] : {std::pair(500ms, 500), std::pair(20'000ms, 1300)}) {
    Moves moves;
    Agent agent(moves.at(Ends::a), moves.from, moves.source->config);
    const TimePoint began = moves.world.now();
    EXPECT_EQ(moves.run(Ends::a, agent.try_path(node_b, moves.address_of_b(), lasts)), "");
    EXPECT_THAT(in_ms(moves.world.now() - began), Between(takes_ms, takes_ms + 200));
    EXPECT_GT(agent.paths().rate(node_b), lasts > 1s ? Mbit(7) : Mbit(1));
    moves.pass(10s);
    EXPECT_THAT(moves.said("migration.session_ended"), IsEmpty());
    EXPECT_THAT(moves.said("amst.suspended"), IsEmpty());
  }
}

TEST(ATrial, GoesOnWhileThePathMayCarryMore) {
  Moves moves(slow_line, {.node = {}, .session = {.rate_limit = Mbit(2)}, .encoding = {}});
  Agent agent(moves.at(Ends::a), moves.from, moves.source->config);
  const TimePoint began = moves.world.now();
  EXPECT_EQ(moves.run(Ends::a, agent.try_path(node_b, moves.address_of_b(), 3s)), "");
  EXPECT_THAT(in_ms(moves.world.now() - began), Between(3000, 3200));
}

TEST(ATrial, IsOfTheNodeThatWasNamedAndWaitsFiveSecondsForIt) {
  Moves moves;
  Agent agent(moves.at(Ends::a), moves.from, moves.source->config);
  EXPECT_THAT(moves.run(Ends::a, agent.try_path(NodeId("c"), moves.address_of_b(), 1s)), HasSubstr("'c'"));
  moves.link->cut();
  EXPECT_EQ(moves.run(Ends::a, agent.try_path(node_b, moves.address_of_b(), 1s)),
            "timed out: reaching node 'b' took longer than 5 s");
}

using Places = std::vector<platform::Endpoint>;
Task<Places> found_at(Places places, bool fails) {
  if (fails) throw Error(Errc::not_found, "its name is unknown");
  co_return places;
}

TEST(ANode, IsWhereItIsFoundOrElseWhereItWas) {
  Ends ends(slow_line);
  const Places was = ends.address_of_b(), is{{was[0].address, 1}};
  const auto finder = [](Places places, bool fails = false) -> FindPeer {
    return [=](NodeId) { return found_at(places, fails); };
  };
  const auto where = [&](FindPeer find, const char* node, Places known) {
    Places places;
    const std::string error = ends.run(Ends::a, store(paths_to(ends.at(Ends::a), find, NodeId(node), known), places));
    return places == is ? "new" : places == was ? "old" : error;
  };
  EXPECT_EQ(where(finder(is), "b", was), "new");
  EXPECT_EQ(where(finder(is), "", was), "old");
  EXPECT_EQ(where(finder({}), "b", was), "old");
  EXPECT_EQ(where({}, "b", was), "old");
  EXPECT_EQ(where({}, "b", {}), "unreachable: node 'b': no known address");
  EXPECT_EQ(where(finder({}, true), "b", was), "old");
  EXPECT_EQ(where(finder({}, true), "b", {}), "unreachable: node 'b': its name is unknown");
  EXPECT_THAT(ends.said("migration.peer_not_found"), ElementsAre("peer=b reason=its name is unknown last_known=1",
                                                                 "peer=b reason=its name is unknown last_known=0"));
}

TEST(InPassing, APathIsFullOnlyWhileMoreWaitsInTheSessionOrBeforeIt) {
  for (const bool others_wait : {false, true}) {
    Dialed ends({.rate = Mbit(8), .delay = 10ms, .queue = MiB(1)});
    PathWatch watch(ends.source, ends.sessions[Ends::a]);
    ends.watch_for(watch, 300ms, Bytes(0));
    ends.watch_for(watch, 2s, KiB(80), others_wait);
    EXPECT_EQ(ends.path().rate_is_least(), !others_wait);
  }
}

TEST(InPassing, ConnectionsThatReplaceOthersAreCountedFromTheirBeginning) {
  Dialed ends(slow_line);
  PathWatch watch(ends.source, ends.sessions[Ends::a]);
  ends.watch_for(watch, 6s, KiB(256));
  ends.link->cut();
  ends.pass(15s);
  ends.link->restore();
  ASSERT_TRUE(ends.until([&] { return ends.sessions[Ends::a]->stats().window == Bytes(0); }));
  ASSERT_GT(ends.sessions[Ends::a]->stats().streams_lost, 0u);
  ends.source->paths = mode::Paths();
  ends.watch_for(watch, 2s, KiB(256));
  EXPECT_GT(ends.path().rate(), Mbit(5));
}

TEST(AProbe, IsNotForPathsOfTenMillisecondsOrMore) {
  Dialed ends({.delay = 5ms});
  probe(ends, MiB(16));
  EXPECT_EQ(ends.sessions[Ends::a]->stats().payload_sent, Bytes(0));
}

}  // namespace
}  // namespace dwcp::migration::flow_test
