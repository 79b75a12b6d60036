// What is seen of the data streams, each and together.
#include "tests/unit/engine/amst/rig.hpp"

namespace dwcp::amst::test {
namespace {

TEST(StreamsLook, WhatWasCarriedIsWhatWasWrittenAndIsNoLongerInTheTransport) {
  Look look{{.unacknowledged = Bytes(30), .unsent = Bytes(20), .segments_sent = 7, .segments_retransmitted = 2},
            Bytes(100)};
  EXPECT_EQ(look.traffic().carried, Bytes(50));
  EXPECT_EQ(look.traffic().sent, 7u);
  EXPECT_EQ(look.traffic().sent_again, 2u);
  look.written = Bytes(40);  // the transport holds a handshake, too
  EXPECT_EQ(look.traffic().carried, Bytes(0));
}

TEST(StreamsLook, ThePathOfEachOpenOneIsToldOnce) {
  Rig rig;
  rig.usual = {.rtt_smoothed = 30ms, .rtt_min = 20ms, .congestion = CongestionControl::bbr};
  rig.join(2, 0);
  rig.join(3, 1, 0, Carrier::rdma);
  rig.join(4, 2);
  rig.lose(4);
  rig.look();
  rig.look();
  EXPECT_EQ(rig.told("stream_path"),
            "stream_path index=0 connection=2 carrier='TCP' congestion='bbr' rtt_ns=30 ms\n"
            "stream_path index=1 connection=3 carrier='RDMA' congestion='by the adapter' rtt_ns=30 ms\n");
}

TEST(StreamsLook, SaysWhetherSomethingCameOnAnyOfThemSinceTheLast) {
  Rig rig;
  for (const unsigned id : {2u, 3u}) rig.join(id, id);
  for (const unsigned id : {2u, 3u}) {
    EXPECT_FALSE(rig.look());
    rig.line(id).bring(as_bytes("x"));
    rig.run();
    EXPECT_TRUE(rig.look());
  }
}

TEST(StreamsLook, SegmentsThatWereSentAgainCountOnceAlsoWhereASocketForgetsThem) {
  Rig rig;
  rig.join(2, 0).sample.segments_retransmitted = 1;
  Line& line = rig.join(3, 1);
  for (const auto& [segments, counted] : {std::pair(3u, 4u), {3u, 4u}, {0u, 4u}, {5u, 6u}}) {
    line.sample.segments_retransmitted = segments;
    rig.look();
    EXPECT_EQ(rig->streams.sent_again(), Bytes(1448) * counted);
  }
}

TEST(StreamsLook, TogetherTheyHaveTheSumsTheMeanAndTheLeastOfThoseThatWork) {
  Rig rig;
  EXPECT_EQ(rig->streams.path(7ms).rtt_smoothed, 7ms);
  rig.usual = {.delivery_rate = BitRate(1),
               .congestion_window = Bytes(2),
               .unacknowledged = Bytes(3),
               .unsent = Bytes(4),
               .segments_retransmitted = 5,
               .congestion = CongestionControl::cubic,
               .delivered = Bytes(6)};
  std::uint64_t id = 2;
  for (const auto& [smoothed, least] : std::initializer_list<std::pair<Duration, Duration>>{
           {1s, 1ms}, {1s, 1ms}, {30ms, 25ms}, {20ms, 10ms}, {40ms, 15ms}, {70ms, 0ms}, {0ms, 0ms}}) {
    rig.usual.rtt_smoothed = smoothed;
    rig.usual.rtt_min = least;
    rig.join(id, static_cast<unsigned>(id));
    ++id;
  }
  rig.look();
  rig.lose(2);
  rig.set_doubtful(3);
  const PathSample sum = rig->streams.path(7ms);
  EXPECT_EQ(sum.delivery_rate, BitRate(5));
  EXPECT_EQ(sum.congestion_window, Bytes(10));
  EXPECT_EQ(sum.unacknowledged, Bytes(15));
  EXPECT_EQ(sum.unsent, Bytes(20));
  EXPECT_EQ(sum.segments_retransmitted, 25u);
  EXPECT_EQ(sum.delivered, Bytes(30));
  EXPECT_EQ(sum.congestion, CongestionControl::cubic);
  EXPECT_EQ(sum.rtt_smoothed, 40ms);
  EXPECT_EQ(sum.rtt_min, 10ms);
}

TEST(StreamsLook, ChunksFitTheMeanOfThoseThatTakeSomeOrItsShareOfTheRate) {
  Side side;
  side.config.chunk_max = KiB(300);
  Rig rig(side);
  EXPECT_EQ(rig->streams.chunk_size(), KiB(300));
  rig.join(2, 0).sample.delivery_rate = BitRate(20'000'000);
  rig.join(3, 1).sample.delivery_rate = BitRate(120'000'000);
  rig.join(4, 2).sample.delivery_rate = BitRate(9'000'000'000);
  rig.look();
  EXPECT_EQ(rig->streams.chunk_size(), KiB(300));
  rig.set_doubtful(4);
  for (const auto& [rate, size] :
       {std::pair(0u, KiB(128)), {900'000'000u, KiB(128)}, {60'000'000u, KiB(64)}, {1u, KiB(16)}}) {
    rig->streams.set_rate(BitRate(rate));
    EXPECT_EQ(rig->streams.chunk_size(), size) << rate;
  }
}

TEST(StreamsLook, AnIndexKeepsTheFiguresOfAllItsConnections) {
  Rig rig({.paths = 2});
  for (const unsigned id : {2u, 3u}) {
    Line& line = rig.join(id, 4, id - 2, id == 2 ? Carrier::tcp : Carrier::rdma);
    line.sample.rtt_smoothed = id * 1ms;
    line.bring_chunk(id, Bytes(72));
    rig.send(Bytes(972));
    rig.peer_has({1, id - 1});
    if (id == 2) rig.peer_ends(id);
  }
  rig.join(4, 1).sample.rtt_smoothed = 9ms;
  rig.look();
  rig.lose(4);
  const Stats stats = rig.stats();
  EXPECT_EQ(stats.bytes_wire, Bytes(2000));
  EXPECT_EQ(stats.bytes_wire_received, Bytes(200));
  ASSERT_EQ(stats.streams.size(), 2u);
  EXPECT_EQ(stats.streams[0].path.rtt_smoothed, 0ms) << "it has no connection";
  const StreamInfo& slot = stats.streams[1];
  EXPECT_EQ(slot.index, 4u);
  EXPECT_EQ(slot.joined, 2u);
  EXPECT_EQ(slot.carrier, Carrier::rdma);
  EXPECT_EQ(slot.remote, far_end(1));
  EXPECT_EQ(slot.sent, Bytes(2000));
  EXPECT_EQ(slot.received, Bytes(200));
  EXPECT_EQ(slot.path.rtt_smoothed, 3ms);
}

TEST(StreamsLook, AnotherCongestionControlShowsAtOnceUnlessTheHostRefusesIt) {
  Rig rig;
  Line& line = rig.join(2, 0);
  EXPECT_FALSE(rig.set_congestion(77, CongestionControl::bbr).code);
  EXPECT_FALSE(rig.set_congestion(2, CongestionControl::bbr).code);
  EXPECT_EQ(line.sample.congestion, CongestionControl::bbr);
  line.refuses_congestion = true;
  EXPECT_EQ(rig.set_congestion(2, CongestionControl::cubic).message(), "bad configuration: not on this host");
  EXPECT_EQ(rig.stream(2).look.path.congestion, CongestionControl::bbr);
}

}  // namespace
}  // namespace dwcp::amst::test
