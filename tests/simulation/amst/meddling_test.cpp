// Random schedules of everything that can happen to a session's connections; whatever happens, each chunk arrives
// exactly once, in bounded memory.

#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "engine/amst/handshake_wire.hpp"
#include "tests/simulation/amst/meddler.hpp"

namespace dwcp::amst::test {
namespace {

constexpr std::uint64_t chunks_sent = 200;
constexpr Bytes small_window = MiB(2);

// Receives, and takes its time.
TwoNodes::Body slow_sink(Sink& sink, std::uint64_t seed, Stats& most) {
  return [&sink, seed, &most](Platform& platform, std::shared_ptr<Session> session) -> Task<void> {
    Random random(seed, "slow consumer");
    try {
      for (;;) {
        const Delivery delivery = co_await session->receive();
        if (random.below(10) == 0) co_await platform::sleep_for(platform, random.between(1ms, 100ms));
        if (!sink.seen.insert(number_of(delivery)).second) ++sink.repeated;
        sink.damaged += number_of(delivery) == 0 ? 1 : 0;
        session->release(delivery.sequence);
        most.held_max = std::max(most.held_max, session->stats().held_max);
      }
    } catch (const Error& error) {
      if (error.code() != Errc::session_closed) throw;
    }
  };
}

// Whoever meddles is in the middle.
struct Way {
  explicit Way(std::uint64_t seed = 1, const sim::WireOptions& wire = {}) : world({.seed = seed}), wires(wire) {}
  sim::World world;
  const sim::WireOptions wires;
  sim::Machine &left = world.add_host("left-host"), &middle = world.add_host("middle-host"),
               &right = world.add_host("right-host");
  sim::Link &first = world.add_link(left, middle, wires), &second = world.add_link(middle, right, wires);
};

class RandomMischief : public ::testing::TestWithParam<std::uint64_t> {
 public:
  static std::uint64_t run(std::uint64_t seed, std::map<Mischief, unsigned>& done);
};

// Returns the hash of the world's trace.
std::uint64_t RandomMischief::run(std::uint64_t seed, std::map<Mischief, unsigned>& done) {
  Random random(seed, "schedule");
  const sim::WireOptions wire{.rate = BitRate(100'000'000), .delay = random.between(1ms, 30ms)};
  Way way(seed, wire);
  SessionConfig config;
  config.streams = static_cast<unsigned>(1 + random.below(6));
  config.chunk_max = KiB(512);
  config.send_window = config.receive_window = small_window;
  config.stream_timeout = 4s;
  config.handshake_timeout = 5s;
  config.connect_timeout = 60s;
  std::shared_ptr<security::CredentialStore> left_store, right_store;
  const bool tls = seed % 2 == 1;
  if (tls) {
    const TestCluster cluster(seed);
    left_store = cluster.node("left");
    right_store = cluster.node("right");
  }
  Meddler meddler(way.world.endpoint(way.right, way.second, port), seed, !tls,
                  static_cast<unsigned>(2 + random.below(11)));
  Sink sink;
  Stats most;
  auto& receiver = way.world.start(way.right, "right", [&](Platform& p) -> Task<void> {
    const std::vector<Endpoint> listen_at(1, Endpoint{asio::ip::address_v4::any(), port});
    const Self self(Identity(NodeId("right"), "test"), right_store);
    Acceptor acceptor(p, listen_at, self, config);
    const auto session = co_await acceptor.accept();
    auto body = slow_sink(sink, seed, most);
    co_await body(p, session);
  });
  way.world.start(way.middle, "middle", [&](Platform& p) -> Task<void> { co_await meddler.serve(p); });
  auto& sender = way.world.start(way.left, "left", [&](Platform& p) -> Task<void> {
    const std::vector<Endpoint> to(1, way.world.endpoint(way.middle, way.first, port));
    const Self self(Identity(NodeId("left"), "test"), left_store);
    const auto session = co_await connect(p, to, self, config);
    Random sizes(seed, "sizes");
    for (std::uint64_t i = 1; i <= chunks_sent; ++i) {
      std::vector<Slice> chunk = numbered(i, Bytes(8 + sizes.below(60'000)));
      co_await session->send({}, std::move(chunk));
      most.window = std::max(most.window, session->stats().window);
    }
    co_await session->drained();
    co_await session->close();
  });
  for (sim::Link* link : {&way.first, &way.second}) {
    if (random.below(2) == 0) continue;
    const Duration at = random.between(100ms, 3s), until = at + random.between(50ms, 4s);
    way.world.at(at_time(at), [link] { link->cut(); });
    way.world.at(at_time(until), [link] { link->restore(); });
  }
  const auto outcome =
      way.world.run_until([&] { return sender.finished() && receiver.finished(); }, way.world.now() + 300s);
  EXPECT_NO_THROW(sender.rethrow_failure());
  EXPECT_NO_THROW(receiver.rethrow_failure());
  EXPECT_EQ(outcome, sim::Outcome::reached) << sim::to_string(outcome);
  EXPECT_EQ(sink.seen.size(), chunks_sent);
  EXPECT_EQ(sink.repeated + sink.damaged, 0u);
  EXPECT_LE(most.held_max, small_window);
  EXPECT_LE(most.window, small_window);
  done = meddler.done();
  return way.world.trace_hash();
}

TEST_P(RandomMischief, EveryChunkArrivesOnce) {
  std::map<Mischief, unsigned> done;
  run(GetParam(), done);
}

// The schedules are not idle: all kinds occur in the first of them.
TEST(Mischief, OfEveryKindIsDone) {
  std::map<Mischief, unsigned> all;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    std::map<Mischief, unsigned> done;
    RandomMischief::run(seed, done);
    for (const auto& [what, count] : done) all[what] += count;
  }
  EXPECT_EQ(all.size(), mischiefs);
}

TEST(Mischief, TheSameSeedGivesTheSameWorld) {
  std::map<Mischief, unsigned> a, b;
  EXPECT_EQ(RandomMischief::run(4, a), RandomMischief::run(4, b));
  EXPECT_EQ(a, b);
}

// Several windows of chunks come to grief in one way. What each took of the window is given back, or the session would
// come to a stop.
class OneMischief : public ::testing::TestWithParam<Mischief> {};
INSTANTIATE_TEST_SUITE_P(Each, OneMischief,
                         ::testing::Values(Mischief::corrupt, Mischief::repeat, Mischief::swap, Mischief::stall,
                                           Mischief::hang_up));

TEST_P(OneMischief, TakesNoRoomForGood) {
  Way way;
  Meddler meddler(way.world.endpoint(way.right, way.second, port), 1, true, 1000, GetParam());
  constexpr std::uint64_t chunks = 400;
  SessionConfig config;
  config.streams = 2;
  config.chunk_max = KiB(256);
  config.send_window = config.receive_window = small_window;
  Sink sink;
  Stats received;
  auto& receiver = way.world.start(way.right, "right", [&](Platform& p) -> Task<void> {
    const std::vector<Endpoint> listen_at(1, Endpoint{asio::ip::address_v4::any(), port});
    Acceptor acceptor(p, listen_at, Identity(NodeId("right"), "test"), config);
    const auto session = co_await acceptor.accept();
    auto body = sink.body();
    co_await body(p, session);
    received = session->stats();
  });
  way.world.start(way.middle, "middle", [&](Platform& p) -> Task<void> { co_await meddler.serve(p); });
  auto& sender = way.world.start(way.left, "left", [&](Platform& p) -> Task<void> {
    const std::vector<Endpoint> to(1, way.world.endpoint(way.middle, way.first, port));
    const auto session = co_await connect(p, to, Identity(NodeId("left"), "test"), config);
    auto body = source(chunks, KiB(200));
    co_await body(p, session);
  });
  way.world.run_until([&] { return sender.finished() && receiver.finished(); }, way.world.now() + 600s);
  EXPECT_TRUE(sender.finished() && receiver.finished());
  EXPECT_GT(KiB(100) * meddler.done().at(GetParam()), small_window * 2) << "half of each was lost, on average";
  EXPECT_EQ(sink.seen.size(), chunks);
  EXPECT_EQ(sink.repeated + sink.damaged, 0u);
  EXPECT_EQ(received.held, Bytes(0));
  const bool ends_streams = GetParam() == Mischief::corrupt || GetParam() == Mischief::hang_up;
  EXPECT_EQ(received.streams_lost > 0, ends_streams);
}

// Else a peer would decide how much memory it takes here.
TEST(Mischief, AControlFrameThatIsTooLongEndsItsConnection) {
  Way way;
  Meddler meddler(way.world.endpoint(way.right, way.second, port), 1, true, 0, Mischief::too_long);
  SessionConfig config;
  config.resume_timeout = 5s;
  Failure end;
  way.world.start(way.middle, "middle", [&](Platform& p) -> Task<void> { co_await meddler.serve(p); });
  auto& receiver = way.world.start(way.right, "right", [&](Platform& p) -> Task<void> {
    const std::vector<Endpoint> listen_at(1, Endpoint{asio::ip::address_v4::any(), port});
    Acceptor acceptor(p, listen_at, Identity(NodeId("right"), "test"), config);
    try {
      const auto session = co_await acceptor.accept();
      const ByteVector message = co_await session->receive_message();
      ADD_FAILURE() << "a message of " << message.size() << " bytes";
    } catch (const Error& error) {
      end = {error.code(), error.detail()};
    }
  });
  way.world.start(way.left, "left", [&](Platform& p) -> Task<void> {
    const std::vector<Endpoint> to(1, way.world.endpoint(way.middle, way.first, port));
    const auto session = co_await connect(p, to, Identity(NodeId("left"), "test"), config);
    co_await platform::sleep_for(p, 30s);
  });
  way.world.run_until([&] { return receiver.finished(); }, way.world.now() + 60s);
  EXPECT_GE(meddler.done().at(Mischief::too_long), 1u);
  EXPECT_NE(end.detail.find("65537 bytes; the maximum is 65536"), std::string::npos) << end.message();
}

// Whoever reads along in plain text can repeat a stream's hello, with its proof. It opens nothing, and disturbs nobody.
TEST(Mischief, AHelloThatWasRecordedOpensNothing) {
  Way way;
  Meddler meddler(way.world.endpoint(way.right, way.second, port), 1, true, 0);
  Sink sink;
  bool replayed = false;
  Failure answer;
  auto& receiver = way.world.start(way.right, "right", [&](Platform& p) -> Task<void> {
    const std::vector<Endpoint> listen_at(1, Endpoint{asio::ip::address_v4::any(), port});
    Acceptor acceptor(p, listen_at, Identity(NodeId("right"), "test"), SessionConfig{});
    const auto session = co_await acceptor.accept();
    auto body = sink.body();
    co_await body(p, session);
  });
  way.world.start(way.middle, "middle", [&](Platform& p) -> Task<void> { co_await meddler.serve(p); });
  way.world.start(way.middle, "thief", [&](Platform& p) -> Task<void> {
    co_await platform::sleep_for(p, 1s);
    platform::Stream stream = co_await p.connect(way.world.endpoint(way.right, way.second, port), {}, p.control());
    const auto hello = asio::buffer(meddler.recorded_hello());
    co_await asio::async_write(stream, hello, asio::use_awaitable);
    ByteVector reply(wire::prefix_size);
    co_await asio::async_read(stream, asio::buffer(reply), asio::use_awaitable);
    reply.resize(reply.size() + load_le<std::uint32_t>(&reply[12]));
    const auto rest = asio::buffer(asio::buffer(reply) + wire::prefix_size);
    co_await asio::async_read(stream, rest, asio::use_awaitable);
    answer = wire::parse_reply(reply).error();
    replayed = true;
  });
  auto& sender = way.world.start(way.left, "left", [&](Platform& p) -> Task<void> {
    const std::vector<Endpoint> to(1, way.world.endpoint(way.middle, way.first, port));
    const auto session = co_await connect(p, to, Identity(NodeId("left"), "test"), SessionConfig{});
    for (std::uint64_t i = 1; i <= chunks_sent || !replayed; ++i) {
      std::vector<Slice> chunk = numbered(i, KiB(16));
      co_await session->send({}, std::move(chunk));
      co_await platform::sleep_for(p, 10ms);
    }
    EXPECT_EQ(session->stats().streams_lost, 0u);
    co_await session->close();
  });
  way.world.run_until([&] { return sender.finished() && receiver.finished(); }, way.world.now() + 60s);
  EXPECT_NO_THROW(sender.rethrow_failure());
  ASSERT_TRUE(replayed);
  EXPECT_EQ(answer.code, Errc::refused);
  EXPECT_NE(answer.detail.find("does not prove that it belongs to the session"), std::string::npos) << answer.detail;
  EXPECT_EQ(sink.damaged + sink.repeated, 0u);
}

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr std::uint64_t schedules = 10;  // each takes many times as long
#else
constexpr std::uint64_t schedules = 100;
#endif
INSTANTIATE_TEST_SUITE_P(Seeds, RandomMischief, ::testing::Range(std::uint64_t{1}, schedules + 1));

}  // namespace
}  // namespace dwcp::amst::test
