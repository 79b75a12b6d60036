// Chunks on their way out: who waits for what, what makes up a batch, and what is counted.
#include "tests/unit/engine/amst/rig.hpp"

namespace dwcp::amst::test {
namespace {

// Seven chunks of the background fill its window.
Side small_window() {
  Side side;
  side.config.chunk_max = Bytes(1000);
  side.config.send_window = Bytes(8000);
  return side;
}

TEST(Sending, TakesChunksFromOneByteToTheMostOfBothSides) {
  Rig rig(small_window());
  EXPECT_EQ(*rig.send(Bytes(0)), "bad value: an empty chunk; expected at least 1 byte");
  EXPECT_EQ(*rig.send(Bytes(1)), "done");
  EXPECT_EQ(*rig.send(Bytes(1000)), "done");
  EXPECT_EQ(*rig.send(Bytes(1001)), "frame too large: a chunk of " + to_string(Bytes(1001)) +
                                        "; the negotiated maximum is " + to_string(Bytes(1000)));
  EXPECT_EQ(rig.stats().queued, Bytes(1001));
}

TEST(Sending, WaitsForRoomUntilThePeerReleasesAndNotWhereItIsUrgent) {
  Rig rig(small_window());
  rig.join(2, 0);
  rig.send_together(7, Bytes(1000));
  const Rig::Fate eighth = rig.send(Bytes(1000));
  EXPECT_EQ(*rig.send(Bytes(1000), Priority::requested), "done");
  rig.peer_has({1, 8});
  rig.peer_releases({1, 1});
  EXPECT_EQ(*eighth, "waits");
  rig.peer_releases({2, 2});
  EXPECT_EQ(*eighth, "done");
}

TEST(Sending, WhoWaitsForRoomHearsOfTheClosingAndWhoWaitsForThePeerOfTheEnd) {
  Rig rig(small_window());
  rig.send_together(7, Bytes(1000));
  const Rig::Fate drained = rig.start(rig->sending.drained()), eighth = rig.send(Bytes(1000));
  rig->begin_to_close();
  rig->sending.wake_users();
  EXPECT_EQ(*rig.send(Bytes(1), Priority::switchover), "session closed: this side is closing");
  EXPECT_EQ(*eighth, "session closed: this side is closing");
  EXPECT_EQ(*drained, "waits");
  rig->end(by_the_test, Farewell::none);
  rig->sending.wake_users();
  rig.run();
  EXPECT_EQ(*drained, "cancelled: by the test");
}

TEST(Sending, IsDrainedWhenAllIsReleasedThatWasSentBefore) {
  Rig rig;
  rig.join(2, 0);
  rig.send_together(2, Bytes(10));
  const Rig::Fate drained = rig.start(rig->sending.drained());
  rig.send(Bytes(10));
  rig.peer_releases({1, 1});
  EXPECT_EQ(*drained, "waits");
  rig.peer_releases({2, 2});
  EXPECT_EQ(*drained, "done");
}

TEST(Sending, ListenersHearOfTheirChannelOrOfAllUntilTheyLeave) {
  std::string heard;
  Rig rig;
  rig.join(2, 0);
  rig->sending.on_acknowledged(Channel{1}, [&](std::uint64_t tag) { heard += " tag " + std::to_string(tag); });
  for (const std::uint16_t channel : {std::uint16_t{1}, std::uint16_t{2}, std::uint16_t{1}, std::uint16_t{1}})
    rig.start_sending(Bytes(10), {.channel = Channel{channel}, .tag = 70u + channel});
  rig.run();
  rig.peer_releases({1, 1});
  rig->sending.on_acknowledged([&](Sequence sequence) { heard += " chunk " + std::to_string(sequence.value); });
  rig.peer_releases({1, 3});
  rig->sending.on_acknowledged(Channel{1}, {});
  rig.peer_releases({4, 4});
  EXPECT_EQ(heard, " tag 71 chunk 2 chunk 3 tag 71 chunk 4");
}

TEST(Sending, ThePeerCanNeitherHaveNorReleaseWhatWasNeverSent) {
  Rig rig;
  rig.send(Bytes(10));
  for (const auto& result : {rig->sending.acknowledge({{1, 2}}, {}), rig->sending.acknowledge({}, {{1, 2}})}) {
    ASSERT_TRUE(result.has_error());
    EXPECT_EQ(result.error().message(),
              "protocol error: the peer acknowledges chunks 1..2, of which some were never sent");
  }
}

TEST(Sending, ABatchEndsAtWhatThePathAllowsAtItsBoundsAndSoonWhereItIsUrgent) {
  struct Case {
    const char* what;
    BitRate rate;
    Bytes frame;
    Priority priority;
    std::uint64_t chunks;
  };
  for (const Case& one : {Case{"a slow path", BitRate(0), KiB(16), Priority::background, 8},
                          Case{"a fast path", BitRate(1'000'000'000), KiB(16), Priority::background, 16},
                          Case{"small chunks", BitRate(0), Bytes(100), Priority::background, 64},
                          Case{"requested", BitRate(0), KiB(4), Priority::requested, 32},
                          Case{"a guest stands still", BitRate(0), KiB(4), Priority::switchover, 2}}) {
    Rig rig;
    rig.send_together(70, one.frame - Bytes(wire::header_size + wire::trailer_size), one.priority);
    DataStream stream(rig.platform, ConnectionId(2), 0, nullptr, 10s);
    stream.look.path.delivery_rate = one.rate;
    EXPECT_EQ(rig->sending.take_batch(stream).wire_size(), one.frame * one.chunks) << one.what;
    EXPECT_EQ(stream.committed, one.frame * one.chunks) << one.what;
    EXPECT_EQ(stream.batches, 1u) << one.what;
  }
}

TEST(Sending, OneChunkGoesToWhoHasWaitedLongestAndManyGoToAll) {
  Rig rig;
  for (unsigned index = 0; index < 3; ++index) rig.join(2 + index, index);
  for (int i = 0; i < 4; ++i) rig.send(Bytes(10));
  EXPECT_EQ(rig.line(2).take() + "," + rig.line(3).take() + "," + rig.line(4).take(), "1 4,2,3");
  for (const std::uint64_t id : {2u, 3u, 4u}) rig.line(id).room = 0;
  rig.send_together(3, KiB(128));
  EXPECT_EQ(rig->sending.queue().out().at(ConnectionId(4)).bytes, KiB(128) + Bytes(10));
  EXPECT_FALSE(rig->sending.some_are_idle());
}

TEST(Sending, RoomAtThePeerSetsOffEveryStreamForWhichThereIsSomething) {
  Rig rig({.peer_window = KiB(512)});
  Line& first = rig.join(2, 0);
  rig.send_together(6, KiB(128));
  EXPECT_EQ(first.take(), "1 2 3");
  first.room = 0;
  Line& second = rig.join(3, 1);
  rig.peer_releases({1, 3});
  EXPECT_EQ(second.take(), "5 6");
}

TEST(Sending, CountsEachChunkOnceAndAgainOnlyWhatHadLeftTheHost) {
  Rig rig;
  rig.join(2, 0);
  rig.send(Bytes(72));
  rig.send_together(3, Bytes(1000));
  rig.peer_releases({1, 1});
  rig.line(2).sample.unsent = Bytes(1028 + 4 + 300);  // the last chunk, and 300 bytes of the one before
  rig.peer_ends(2);
  rig.join(3, 0);
  rig.peer_has({2, 2});
  rig.set_doubtful(3);
  rig.send(Bytes(5));
  const Stats stats = rig.stats();
  EXPECT_EQ(stats.payload_sent, Bytes(3072));
  EXPECT_EQ(stats.chunks_sent, 4u);
  EXPECT_EQ(stats.bytes_resent, Bytes(1700));
  EXPECT_EQ(stats.chunks_resent, 2u);
  EXPECT_EQ(stats.payload_acknowledged, Bytes(72));
  EXPECT_EQ(stats.queued, Bytes(5));
  EXPECT_EQ(stats.unreleased, Bytes(3000));
  EXPECT_EQ(stats.held_by_peer, Bytes(1000));
  EXPECT_EQ(stats.window, Bytes(3005));
}

TEST(Sending, HelpIsAProbeAndCopiesOfAllThatTheOtherHolds) {
  Rig rig;
  rig.join(2, 0);
  rig.send_together(2, Bytes(100));
  Line& helper = rig.join(3, 1);
  rig->streams.probe(ConnectionId(3));
  rig->streams.relieve(ConnectionId(2), ConnectionId(3));
  rig.run();
  EXPECT_EQ(helper.take(), "probe 1 2");
  EXPECT_EQ(rig.stream(3).committed, Bytes(24 + 2 * 128));
  EXPECT_EQ(rig.stream(3).batches, 1u);
  EXPECT_EQ(rig.stats().bytes_resent, Bytes(200));
  EXPECT_EQ(rig.stats().payload_sent, Bytes(200));
  helper.sample.unsent = Bytes(4 + 30);
  rig.peer_ends(3);
  EXPECT_EQ(rig.stats().bytes_resent, Bytes(200 + 170)) << "the copies are the helper's now";
}

}  // namespace
}  // namespace dwcp::amst::test
