// The last bytes are lost, and somebody waits for them.
#include "tests/simulation/amst/two_nodes.hpp"

namespace dwcp::amst::test {
namespace {

enum class Last { chunk, message };

struct Tail {
  Duration took{0};
  Stats sent;
};

// A round trip takes 10 ms. What is sent last meets a line that loses everything for `deaf`.
Tail lost_tail(Last last, Duration deaf, std::optional<Duration> hurry) {
  Stage stage;
  stage.links = {{.rate = BitRate(100'000'000), .delay = 5ms}};
  TwoNodes nodes(stage);
  constexpr TimePoint sent_at = at_time(2100ms);
  nodes.world.at(sent_at - 1ms, [&] { nodes.links[0]->cut(); });
  nodes.world.at(sent_at + deaf, [&] { nodes.links[0]->restore(); });
  Tail tail;
  Sink sink;
  nodes.left([&](Platform& p, std::shared_ptr<Session> session) -> Task<void> {
    for (std::uint64_t number = 1; number <= 32; ++number) co_await session->send({}, numbered(number, KiB(16)));
    co_await platform::sleep_for(p, sent_at - p.now());
    if (hurry) session->hurry(*hurry);
    if (last == Last::chunk) {
      co_await session->send({}, numbered(33, Bytes(100)));
      co_await session->drained();
    } else {
      co_await session->send_message(ByteVector(8));
      co_await session->receive_message();
    }
    tail.took = p.now() - sent_at;
    co_await platform::sleep_for(p, 2s);  // for whatever comes twice
    tail.sent = session->stats();
    co_await session->close();
  });
  nodes.right([&](Platform& p, std::shared_ptr<Session> session) -> Task<void> {
    if (last == Last::message) {
      ByteVector message = co_await session->receive_message();
      co_await session->send_message(std::move(message));
    }
    const TwoNodes::Body body = sink.body();
    co_await body(p, session);
  });
  nodes.start();
  nodes.finish();
  EXPECT_EQ(sink.seen.size(), last == Last::chunk ? 33u : 32u);
  EXPECT_EQ(sink.repeated + sink.damaged, 0u);
  EXPECT_EQ(tail.sent.streams_lost, 0u);
  return tail;
}

TEST(LostTail, CostsRoundTripsInAHurryAndElseATimeout) {
  for (const Last last : {Last::chunk, Last::message}) {
    EXPECT_GT(lost_tail(last, 2ms, {}).took, 150ms);
    const Tail hurried = lost_tail(last, 2ms, 10s);
    EXPECT_LT(hurried.took, 40ms);
    EXPECT_EQ(hurried.sent.chunks_resent, 0u);
  }
}

TEST(LostTail, IsNotCopiedWhileThePathIsGone) {
  EXPECT_LE(lost_tail(Last::chunk, 120ms, 10s).sent.chunks_resent, 1u) << "once it is back";
}

TEST(LostTail, IsSentByAnotherStreamWhereItsOwnHasRunIntoATimeout) {
  const auto tails = [](bool hurry) {
    Stage stage;
    stage.links = {{.rate = BitRate(100'000'000), .delay = 20ms, .loss = sim::LossOptions::independent(0.2)}};
    TwoNodes nodes(stage);
    Tail all;
    Sink sink;
    nodes.left([&](Platform& p, std::shared_ptr<Session> session) -> Task<void> {
      for (std::uint64_t number = 1; number <= 100; ++number) {
        co_await platform::sleep_for(p, 1s);
        const TimePoint began = p.now();
        if (hurry) session->hurry(800ms);
        co_await session->send({}, numbered(number, KiB(8)));
        co_await session->drained();
        all.took += p.now() - began;
      }
      all.sent = session->stats();
      co_await session->close();
    });
    nodes.right(sink.body());
    nodes.start();
    nodes.finish();
    EXPECT_EQ(sink.seen.size(), 100u);
    EXPECT_EQ(sink.repeated + sink.damaged, 0u);
    return all;
  };
  const Tail patient = tails(false), hurried = tails(true);
  EXPECT_LT(hurried.took, patient.took * 3 / 4);
  EXPECT_GT(hurried.sent.chunks_resent, patient.sent.chunks_resent);
}

TEST(AHurry, TakesBbrFromTheOnlyStreamOfANarrowLineWhileItLasts) {
  using enum CongestionControl;
  struct Case {
    std::uint64_t mbit;
    unsigned streams;
    CongestionControl configured, meanwhile;
  };
  for (const Case& one :
       {Case{2, 1, by_path, cubic}, Case{20, 1, by_path, bbr}, Case{8, 2, by_path, bbr}, Case{2, 1, bbr, bbr}}) {
    Stage stage;
    stage.links = {{.rate = BitRate(one.mbit * 1'000'000), .delay = 15ms}};
    stage.dialing = {.streams = one.streams, .congestion = one.configured};
    TwoNodes nodes(stage);
    Sink sink;
    std::vector<CongestionControl> seen;
    nodes.left([&](Platform& p, std::shared_ptr<Session> session) -> Task<void> {
      for (std::uint64_t number = 1; number <= 16 * one.mbit; ++number)
        co_await session->send({}, numbered(number, KiB(16)));
      co_await session->drained();
      session->hurry(1s);
      for (const Duration pause : {1ms, 2000ms}) {
        co_await platform::sleep_for(p, pause);
        seen.push_back(session->stats().streams.front().path.congestion);
      }
      co_await session->close();
    });
    nodes.right(sink.body());
    nodes.start();
    nodes.finish();
    EXPECT_EQ(seen, (std::vector{one.meanwhile, bbr})) << one.mbit << " Mbit/s";
  }
}

// As the copy of a disk sends: each stream is busy now and then, and carries little in all.
TEST(ASenderThatPauses, LosesNoStreamOfALineWithRoom) {
  Stage stage;
  stage.links = {{.rate = BitRate(100'000'000), .delay = 1ms}};
  stage.dialing.streams = 8;
  TwoNodes nodes(stage);
  Sink sink;
  nodes.left([&](Platform& p, std::shared_ptr<Session> session) -> Task<void> {
    for (std::uint64_t number = 1; number <= 2000; ++number) {
      co_await session->send({}, numbered(number, KiB(64)));
      co_await platform::sleep_for(p, 7800us);
    }
    co_await session->close();
  });
  nodes.right(sink.body());
  nodes.start();
  nodes.finish();
  EXPECT_EQ(sink.seen.size(), 2000u);
  EXPECT_EQ(nodes.count("amst.stream_lost"), 0u);
}

TEST(LostTail, AHurryEnds) {
  const Tail brief = lost_tail(Last::chunk, 2ms, 100ms), lasting = lost_tail(Last::chunk, 2ms, 10s);
  EXPECT_LT(brief.sent.bytes_wire + KiB(1), lasting.sent.bytes_wire);
}

}  // namespace
}  // namespace dwcp::amst::test
