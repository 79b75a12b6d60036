// Paths that go away: what is sent again, and how fast the session is back.
#include <cinttypes>
#include <cstdio>
#include <cstdlib>

#include <gmock/gmock.h>

#include "tests/simulation/amst/two_nodes.hpp"

namespace dwcp::amst::test {
namespace {

constexpr BitRate rate{400'000'000};

Stage wide_area() {
  Stage stage;
  stage.links = {{.rate = rate, .delay = 40ms}};
  return stage;
}

struct Transfer {
  explicit Transfer(Stage stage, std::uint64_t chunks) : nodes(std::move(stage)), count(chunks) {
    nodes.left([this](Platform& p, std::shared_ptr<Session> session) -> Task<void> {
      auto body = source(count, KiB(256));
      co_await body(p, session);
      sent = session->stats();
    });
    nodes.right([this](Platform& p, std::shared_ptr<Session> session) -> Task<void> {
      auto body = sink.body();
      co_await body(p, session);
      received = session->stats();
    });
  }
  void cut(Duration from, Duration lasting) {
    nodes.world.at(at_time(from), [this] {
      for (sim::Link* link : nodes.links) link->cut();
    });
    nodes.world.at(at_time(from + lasting), [this] {
      for (sim::Link* link : nodes.links) link->restore();
    });
  }
  // The most data streams that a side had open at once.
  std::size_t streams_max(std::string_view process) const {
    std::size_t open = 0, most = 0;
    for (const Event& e : nodes.events) {
      if (e.process != process) continue;
      if (e.name == "amst.stream_joined") most = std::max(most, ++open);
      if (e.name == "amst.stream_lost" || e.name == "amst.stream_retired") --open;
    }
    return most;
  }
  void expect_complete() const {
    EXPECT_EQ(sink.seen.size(), count);
    EXPECT_EQ(sink.repeated, 0u);
    EXPECT_EQ(sink.damaged, 0u);
    EXPECT_EQ(received.duplicates_dropped, 0u) << "something was sent again that had arrived";
    EXPECT_EQ(sent.payload_sent, total());
    EXPECT_EQ(sent.payload_acknowledged, total());
    EXPECT_EQ(received.payload_received, total());
    EXPECT_EQ(sent.window + sent.queued + sent.unreleased + received.held, Bytes(0)) << "all is over";
    EXPECT_GE(sent.bytes_wire, total() + sent.bytes_resent);
  }
  Bytes total() const { return Bytes(count * KiB(256).value); }

  TwoNodes nodes;
  const std::uint64_t count;
  Sink sink;
  Stats sent, received;
};

TEST(Outage, TenSecondsCostLessThanOnePercent) {
  Transfer transfer(wide_area(), 4096);
  transfer.cut(6s, 10s);
  transfer.nodes.finish();
  transfer.expect_complete();
  EXPECT_LT(transfer.sent.bytes_resent, transfer.total() / 100);
  // Once more for a moment where the old control connection is back before the new one that is on its way.
  const auto suspended = transfer.nodes.count("amst.suspended", "left");
  EXPECT_THAT(suspended, ::testing::AnyOf(1u, 2u));
  EXPECT_EQ(transfer.nodes.count("amst.resumed", "left"), suspended);
  EXPECT_EQ(transfer.nodes.count("amst.suspended", "right"), suspended);
  const auto back = transfer.sink.arrivals.upper_bound(at_time(16s));
  ASSERT_NE(back, transfer.sink.arrivals.end());
  EXPECT_LT(back->first, at_time(18s)) << "TCP alone would wait for its timer";
  // And the whole of it: half of what the link carries in second 3 after the path is back.
  EXPECT_GT(transfer.sink.rate(at_time(19s), at_time(20s)), 0.5 * static_cast<double>(rate.value));
}

// TCP tries again at times that have doubled since the cut: whether that is soon after the path is back or as long
// again as the outage is luck, so one moment of the cut shows nothing.
class CutAt : public ::testing::TestWithParam<int> {};

TEST_P(CutAt, TenSecondsCostNoMoreThanWasUnderWay) {
  Stage stage;
  stage.links = {{.rate = BitRate(200'000'000), .delay = 50ms}, {.rate = BitRate(200'000'000), .delay = 60ms}};
  for (auto& wire : stage.links) wire.loss = sim::LossOptions::independent(0.001);
  Transfer transfer(stage, 3072);
  const Duration from = 4s + GetParam() * 170ms, until = from + 10s;
  transfer.cut(from, 10s);
  transfer.nodes.finish();
  transfer.expect_complete();
  Bytes under_way{0};  // BBR keeps up to twice what a path holds
  for (const auto& wire : stage.links) under_way += bytes_in(4 * wire.delay, wire.rate);
  EXPECT_LE(transfer.sent.bytes_resent, under_way);
  const auto back = transfer.sink.arrivals.upper_bound(at_time(until));
  ASSERT_NE(back, transfer.sink.arrivals.end());
  EXPECT_LT(back->first, at_time(until + 2s));
  EXPECT_LE(transfer.streams_max("left"), 16u);
  EXPECT_LE(transfer.streams_max("right"), 16u);
  // And much of what the links carry, over the stand-ins.
  EXPECT_GT(transfer.sink.rate(at_time(until + 3s), at_time(until + 6s)), 0.4 * static_cast<double>(rate.value));
}
INSTANTIATE_TEST_SUITE_P(Phases, CutAt, ::testing::Range(0, 12, 3));

// Cut in the midst of its beginning, a session that the peer has given up is opened anew.
class CutWhileItOpens : public ::testing::TestWithParam<int> {};

TEST_P(CutWhileItOpens, TheSessionOpensWhenThePathIsBack) {
  Transfer transfer(wide_area(), 64);
  transfer.cut(GetParam() * 40ms, 6s);
  transfer.nodes.finish();
  transfer.expect_complete();
}
// The control connection survives, while the dialer abandons data connections that the acceptor already uses.
TEST_P(CutWhileItOpens, TheAcceptorResendsWhatFollowedALostWelcome) {
  Stage stage = wide_area();
  stage.dialing.handshake_timeout = 1s;
  stage.dialing.silence_limit = stage.accepting.silence_limit = 20s;
  TwoNodes nodes(stage);
  Sink sink;
  nodes.left(sink.body());
  nodes.right(source(4, KiB(1)));
  nodes.world.at(at_time(GetParam() * 40ms + 20ms), [&] { nodes.links[0]->cut(); });
  nodes.world.at(at_time(2s), [&] { nodes.links[0]->restore(); });
  nodes.finish();
  EXPECT_EQ(sink.seen.size(), 4u);
}
INSTANTIATE_TEST_SUITE_P(Phases, CutWhileItOpens, ::testing::Range(0, 16));

// The accepting side cannot dial: it gives up one stream at a time until one that was dialed again carries the rest.
TEST(Outage, TheAcceptingSideGetsItsChunksThroughToo) {
  Stage stage = wide_area();
  TwoNodes nodes(stage);
  Sink sink;
  Stats sent;
  nodes.left(sink.body());
  nodes.right([&](Platform& p, std::shared_ptr<Session> session) -> Task<void> {
    auto body = source(2048, KiB(256));
    co_await body(p, session);
    sent = session->stats();
  });
  nodes.world.at(at_time(720ms), [&] { nodes.links[0]->cut(); });
  nodes.world.at(at_time(10720ms), [&] { nodes.links[0]->restore(); });
  nodes.finish();
  EXPECT_EQ(sink.seen.size(), 2048u);
  EXPECT_EQ(sink.repeated + sink.damaged, 0u);
  EXPECT_LT(sent.bytes_resent, MiB(512) / 40);
  const auto back = sink.arrivals.upper_bound(at_time(10720ms));
  ASSERT_NE(back, sink.arrivals.end());
  EXPECT_LT(back->first, at_time(13s));
}

// Nothing is left to send but what doubtful streams hold: to wait for them would stall who waits for the end.
TEST(Outage, TheLastChunksDoNotWaitForTheOldTimers) {
  for (int phase = 0; phase < 6; ++phase) {
    Transfer transfer(wide_area(), 96);
    const Duration from = 700ms + phase * 20ms, until = from + 10s;
    transfer.cut(from, 10s);
    transfer.nodes.finish();
    transfer.expect_complete();
    EXPECT_LT(transfer.sink.arrivals.rbegin()->first, at_time(until + 4s)) << "cut at " << to_string(from);
  }
}

// A stream may move after the outage, and then stand still again: its timer has not forgotten the outage.
TEST(Outage, TheLastChunksDoNotWaitForAStreamThatMovedOnce) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Stage stage;
    stage.seed = seed;
    stage.links = {{.rate = BitRate(100'000'000), .delay = 10ms},
                   {.rate = BitRate(50'000'000), .delay = 25ms, .loss = sim::LossOptions::independent(0.001)}};
    stage.dialing.streams = 8;
    Transfer transfer(stage, 160);
    transfer.cut(1s, 2s);
    transfer.nodes.finish();
    transfer.expect_complete();
    // 5.6 to 6.9 s; 7.1 to 8.9 where it is waited for, and where a path is not used though its streams move again.
    EXPECT_LT(transfer.sink.arrivals.rbegin()->first, at_time(7s)) << "seed " << seed;
  }
}

TEST(Outage, AnUrgentChunkDoesNotWaitForTheOldTimers) {
  TwoNodes nodes(wide_area());
  Sink sink;
  std::uint64_t handed_in = 0;  // when the path was cut
  constexpr std::uint64_t count = 1024, every = 8;
  nodes.left([&](Platform&, std::shared_ptr<Session> session) -> Task<void> {
    for (std::uint64_t i = 1; i <= count; ++i) {
      std::vector<Slice> chunk = numbered(i, KiB(256));
      const ChunkOptions options{Channel{}, i % every == 0 ? Priority::requested : Priority::background, false};
      co_await session->send(options, std::move(chunk));
      if (nodes.world.now() < at_time(720ms)) handed_in = i;
    }
    co_await session->drained();
    co_await session->close();
  });
  std::map<std::uint64_t, TimePoint> urgent;
  nodes.right([&](Platform& p, std::shared_ptr<Session> session) -> Task<void> {
    try {
      for (;;) {
        const Delivery delivery = co_await session->receive();
        const std::uint64_t number = number_of(delivery);
        EXPECT_TRUE(sink.seen.insert(number).second);
        if (number % every == 0) urgent[number] = p.now();
        session->release(delivery.sequence);
      }
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), Errc::session_closed);
    }
  });
  nodes.world.at(at_time(720ms), [&] { nodes.links[0]->cut(); });
  nodes.world.at(at_time(10720ms), [&] { nodes.links[0]->restore(); });
  nodes.finish();
  EXPECT_EQ(sink.seen.size(), count);
  ASSERT_GE(handed_in, every);
  for (auto it = urgent.begin(); it != urgent.upper_bound(handed_in); ++it)
    EXPECT_LT(it->second, at_time(10720ms + 4s)) << it->first;
}

TEST(Outage, StandInsKeepWithinTheMostStreams) {
  Stage stage = wide_area();
  stage.dialing.streams = 40;
  Transfer transfer(stage, 1024);
  transfer.cut(3s, 10s);
  transfer.nodes.finish();
  transfer.expect_complete();
  EXPECT_LE(transfer.streams_max("left"), std::size_t{Limits::streams_max});
  EXPECT_LE(transfer.streams_max("right"), std::size_t{Limits::streams_max});
}

TEST(Outage, AShortOneIsLeftToTcp) {
  Transfer transfer(wide_area(), 2048);
  transfer.cut(5s, 1s);
  transfer.nodes.finish();
  transfer.expect_complete();
  EXPECT_EQ(transfer.sent.bytes_resent, Bytes(0));
  EXPECT_EQ(transfer.sent.streams_lost, 0u);
  EXPECT_EQ(transfer.nodes.count("amst.suspended"), 0u);
}

// The peer says what has arrived before it says that a stream is gone.
TEST(Outage, StreamsThatAreGivenUpTakeNothingAlongThatHadArrived) {
  std::uint64_t lost = 0;
  for (const std::uint64_t seed : {1, 2, 3, 4}) {
    Stage stage = wide_area();
    stage.seed = seed;
    Transfer transfer(stage, 400);
    transfer.nodes.world.set_rare_paths(0.2, {"amst.lose_stream"});
    transfer.nodes.finish();
    transfer.expect_complete();
    lost += transfer.sent.streams_lost;
  }
  EXPECT_GT(lost, 20u);
}

// It answers each sign of life, however rare its own are.
TEST(Outage, IsNoticedAsSoonWhateverThePeersHeartbeat) {
  Stage stage = wide_area();
  stage.accepting.heartbeat = 20s;
  stage.accepting.silence_limit = 60s;
  Transfer transfer(stage, 1024);
  transfer.cut(3s, 8s);
  transfer.nodes.finish();
  transfer.expect_complete();
  EXPECT_EQ(transfer.nodes.count("amst.suspended", "left"), 1u);
  EXPECT_LT(transfer.nodes.first("amst.suspended", "left").value_or(TimePoint::max()), at_time(6s));
}

TEST(Outage, OneOfTwoPathsIsReplacedByTheOther) {
  Stage stage = wide_area();
  stage.links.push_back(stage.links.front());
  stage.dialing.stream_timeout = stage.accepting.stream_timeout = 3s;
  Transfer transfer(stage, 3072);
  transfer.nodes.world.at(at_time(4s), [&] { transfer.nodes.links[1]->cut(); });
  transfer.nodes.finish();
  transfer.expect_complete();
  EXPECT_GE(transfer.sent.streams_lost, 4u);
  EXPECT_LT(transfer.sent.bytes_resent, transfer.total() / 20);
  EXPECT_GT(transfer.sink.rate(at_time(10s), at_time(12s)), 0.5 * static_cast<double>(rate.value));
}

TEST(Outage, MessagesKeepTheirOrderAcrossIt) {
  Stage stage = wide_area();
  TwoNodes nodes(stage);
  constexpr unsigned count = 300;
  std::vector<std::uint32_t> seen;
  nodes.left([](Platform& p, std::shared_ptr<Session> session) -> Task<void> {
    for (std::uint32_t i = 0; i < count; ++i) {
      FieldWriter writer;
      writer.put(i);
      ByteVector message = writer.take();
      co_await session->send_message(std::move(message));
      co_await platform::sleep_for(p, 50ms);
    }
    co_await session->close();
  });
  nodes.right([&](Platform&, std::shared_ptr<Session> session) -> Task<void> {
    try {
      for (;;) {
        const ByteVector message = co_await session->receive_message();
        FieldReader reader(message);
        seen.push_back(reader.get<std::uint32_t>());
      }
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), Errc::session_closed);
    }
  });
  nodes.world.at(at_time(3s), [&] { nodes.links[0]->cut(); });
  nodes.world.at(at_time(9s), [&] { nodes.links[0]->restore(); });
  nodes.finish();
  ASSERT_EQ(seen.size(), count);
  for (std::uint32_t i = 0; i < count; ++i) EXPECT_EQ(seen[i], i);
}

// The stream is lost during a silence that the old control connection survives: nothing rejoins, and still the stream
// must be dialed again.
TEST(Outage, AStreamIsReplacedWhenTheOldControlConnectionComesBack) {
  Stage stage = wide_area();
  stage.links.push_back(stage.links.front());
  stage.dialing.streams = 1;
  stage.dialing.stream_timeout = stage.accepting.stream_timeout = 1500ms;
  Transfer transfer(stage, 1024);
  sim::Link& control_path = *transfer.nodes.links[0];
  sim::Link& data_path = *transfer.nodes.links[1];
  transfer.nodes.world.at(at_time(1s), [&] { data_path.cut(); });
  transfer.nodes.world.at(at_time(2s), [&] { control_path.cut(); });
  transfer.nodes.world.at(at_time(4900ms), [&] { control_path.restore(); });
  transfer.nodes.finish(60s);
  transfer.expect_complete();
}

// It comes back as another one: attempts that were long enough for it before are too short now.
TEST(Outage, APathMayBeMuchSlowerAfterIt) {
  Transfer transfer(wide_area(), 400);
  transfer.cut(1s, 10s);
  transfer.nodes.world.at(at_time(5s), [&] { transfer.nodes.links.front()->set_delay(700ms); });
  transfer.nodes.finish(120s);
  EXPECT_EQ(transfer.sink.seen.size(), transfer.count);
  EXPECT_EQ(transfer.sink.repeated + transfer.sink.damaged, 0u);
}

// Random cuts and losses; whatever happens, each chunk arrives exactly once.
class RandomFaults : public ::testing::TestWithParam<std::uint64_t> {
 public:
  // Returns the hash of the world's trace.
  static std::uint64_t run(std::uint64_t seed);
};

std::uint64_t RandomFaults::run(std::uint64_t seed) {
  Random random(seed, "faults");
  Stage stage;
  stage.seed = seed;
  stage.links.assign(1 + random.below(3), {.rate = BitRate(50'000'000), .delay = random.between(1ms, 80ms)});
  stage.dialing.streams = static_cast<unsigned>(1 + random.below(6));
  stage.dialing.stream_timeout = stage.accepting.stream_timeout = 4s;
  stage.dialing.connect_timeout = 60s;  // longer than all outages together
  for (auto& wire : stage.links) wire.loss = sim::LossOptions::independent(random.uniform() * 0.05);
  if (seed % 2 == 1) {
    const TestCluster cluster(seed);
    stage.left = cluster.node("left");
    stage.right = cluster.node("right");
  }
  Transfer transfer(stage, 240);
  for (sim::Link* link : transfer.nodes.links) {
    Duration at = random.between(100ms, 3s);
    for (int i = 0; i < 3; ++i) {
      const Duration until = at + random.between(50ms, 6s);
      transfer.nodes.world.at(at_time(at), [link] { link->cut(); });
      transfer.nodes.world.at(at_time(until), [link] { link->restore(); });
      at = until + random.between(100ms, 4s);
    }
  }
  transfer.nodes.finish();
  transfer.expect_complete();
  return transfer.nodes.world.trace_hash();
}

TEST_P(RandomFaults, EveryChunkArrivesOnce) { run(GetParam()); }

// Streams of several Gbit/s, which are given batches ahead; cut while they are, and paced now and then.
TEST(Outage, OfAFastPathLosesNothingThatWasGivenAhead) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed, "fast path");
    Stage stage;
    stage.seed = seed;
    stage.links = {{.rate = BitRate(10'000'000'000), .delay = random.between(50us, 500us)}};
    stage.dialing.streams = static_cast<unsigned>(1 + random.below(3));
    stage.dialing.stream_timeout = stage.accepting.stream_timeout = 4s;
    Transfer transfer(stage, 300);
    transfer.cut(random.between(5ms, 50ms), random.between(1ms, 8s));
    for (int i = 0; i < 4; ++i) {
      const BitRate pace(random.below(2) * 5'000'000'000);
      transfer.nodes.world.at(at_time(random.between(5ms, 50ms)), [&transfer, pace] {
        if (transfer.nodes.left_session) transfer.nodes.left_session->set_rate(pace);
      });
    }
    transfer.nodes.finish(60s);
    transfer.expect_complete();
  }
}

// A failure must show itself in whatever company its seed is run: ns-3's state outlives a world.
TEST(OneSeed, GivesTheSameWorldWhateverRanBeforeInTheProcess) {
  const std::uint64_t first = RandomFaults::run(6);
  EXPECT_NE(first, RandomFaults::run(7));
  EXPECT_EQ(first, RandomFaults::run(6));
}

// Other seeds: RANDOM_FAULTS=1..400 test_amst_simulation --gtest_filter='*RandomFaults*'. The number behind the slash
// is the seed in ctest's names, and its place in the range in GoogleTest's.
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr std::uint64_t seeds_by_default = 10;  // each takes many times as long
#else
constexpr std::uint64_t seeds_by_default = 30;
#endif
struct SeedRange {
  std::uint64_t first = 1, last = seeds_by_default;
};
SeedRange seeds() {
  SeedRange range;
  if (const char* wanted = std::getenv("RANDOM_FAULTS");
      wanted &&
      (std::sscanf(wanted, "%" SCNu64 "..%" SCNu64, &range.first, &range.last) != 2 || range.first > range.last))
    throw Error(Errc::bad_value, "RANDOM_FAULTS=" + std::string(wanted) + "; a range such as 1..400 would be right");
  return range;
}
// 551: a session whose dialer already sent was given up by the acceptor, as one that never went on.
INSTANTIATE_TEST_SUITE_P(FormerFailures, RandomFaults, ::testing::Values(551));
INSTANTIATE_TEST_SUITE_P(Seeds, RandomFaults, ::testing::Range(seeds().first, seeds().last + 1));

}  // namespace
}  // namespace dwcp::amst::test
