// How data streams join, read and end.
#include "tests/unit/engine/amst/rig.hpp"

namespace dwcp::amst::test {
namespace {

using Ids = std::vector<std::uint64_t>;
const Side accepting{.paths = 0};

TEST(StreamsJoin, ItIsToldAndWhoWaitsForAStreamHearsOfIt) {
  Rig rig({.paths = 2});
  rig.join(2, 3, 1, Carrier::rdma);
  EXPECT_EQ(rig.told(), "stream_joined index=3 connection=2 carrier='RDMA' remote='10.0.1.2:4700'\n");
  EXPECT_EQ(rig->last_cause, "stream joined");
  EXPECT_TRUE(rig.changed());
  EXPECT_EQ(rig->streams.open_count(), 1u);
}

TEST(StreamsJoin, NotWhenTheSessionHasEnded) {
  Rig rig;
  rig->end(by_the_test, Farewell::none);
  EXPECT_TRUE(rig.join(2, 0).closed);
  EXPECT_EQ(rig.told(), "");
}

TEST(StreamsJoin, NotWhenThePeerHasGivenThemUpAlreadyAsFarAsThatIsRemembered) {
  Rig rig;
  for (std::uint64_t id = 2; id < 2 + 257; ++id) rig.peer_ends(id);
  EXPECT_FALSE(rig.join(2, 0).closed);
  EXPECT_TRUE(rig.join(3, 1).closed);
  EXPECT_TRUE(rig.join(258, 1).closed);
  EXPECT_EQ(rig->streams.open_count(), 1u);
}

TEST(StreamsJoin, TheNewestOfAnIndexIsUsedAndTheOlderAgainWhenThatIsLost) {
  for (const Ids& order : {Ids{2, 3}, Ids{3, 2}}) {
    Rig rig;
    for (const std::uint64_t id : order) rig.join(id, 0);
    rig.send(Bytes(10));
    rig.send(Bytes(10));
    EXPECT_EQ(rig.line(3).take(), "1 2");
    rig.lose(3);
    rig.send(Bytes(10));
    EXPECT_EQ(rig.line(2).take(), "3");
    EXPECT_TRUE(rig.stats().streams.at(0).connected);
    rig.lose(2);
    EXPECT_FALSE(rig.stats().streams.at(0).connected);
  }
}

TEST(StreamsJoin, AThirdOfAnIndexReplacesTheOldest) {
  Rig rig;
  for (const std::uint64_t id : {2u, 3u, 4u, 5u}) rig.join(id, id < 4 ? 0 : 1);
  EXPECT_EQ(rig.told("stream_lost"), "");
  rig.join(6, 1);
  EXPECT_EQ(rig.told("stream_lost"),
            "stream_lost index=1 connection=4 reason='unreachable: replaced by a new connection'\n");
}

TEST(StreamsJoin, AtTheMostThatASessionHasOneThatIsSpareGoesOrElseThatOfTheIndex) {
  Rig rig;
  for (unsigned index = 0; index < 62; ++index) rig.join(100 + index, index);
  rig.join(200, 0);
  rig.join(201, 1);
  EXPECT_EQ(rig.told("stream_lost"), "");
  const std::string replaced = " reason='unreachable: replaced by a new connection'\n";
  rig.join(202, 62);
  EXPECT_EQ(rig.told("stream_lost"), "stream_lost index=0 connection=100" + replaced);
  rig.join(203, 63);
  EXPECT_EQ(rig.told("stream_lost"), "stream_lost index=1 connection=101" + replaced);
  rig.join(204, 7);
  EXPECT_EQ(rig.told("stream_lost"), "stream_lost index=7 connection=107" + replaced);
  EXPECT_EQ(rig->streams.open_count(), Limits::streams_max);
}

TEST(StreamsRead, ChunksAreHandedOverAndThePeerIsToldUntilTheSessionEnds) {
  Rig rig;
  Line& line = rig.join(2, 0);
  line.bring_chunk(1, Bytes(100));
  rig.run();
  EXPECT_EQ(rig->tellings, 1u);
  rig->end(by_the_test, Farewell::none);
  line.bring_chunk(2, Bytes(10));
  rig.run();
  EXPECT_EQ(rig.stats().payload_received, Bytes(100));
}

TEST(StreamsRead, OneThatBringsMoreChunksThanMayBeOutstandingIsLost) {
  Rig rig;
  Line& line = rig.join(2, 0);
  for (std::uint64_t i = 1; i <= Limits::chunks_outstanding_max + 1; ++i) line.bring_chunk(i, Bytes(1));
  rig.run();
  EXPECT_EQ(rig.told("stream_lost"),
            "stream_lost index=0 connection=2 reason='protocol error: more than 16384 chunks outstanding'\n");
}

TEST(StreamsEnd, AFailureKeepsItsCodeAndSaysWhereItHappened) {
  EXPECT_EQ(data_failure(Error(by_the_test)).message(), "cancelled: by the test");
  EXPECT_EQ(data_failure(boost::system::system_error(asio::error::eof)).message(), "End of file: on a data stream");
  EXPECT_EQ(data_failure(std::runtime_error("odd")).message(), "internal error: odd");
}

TEST(StreamsEnd, OneThatBreaksIsClosedCountedAndToldOnceAndAnotherIsDialed) {
  Rig rig;
  rig.join(2, 0);
  Line& line = rig.join(3, 1);
  line.end_input();
  EXPECT_TRUE(rig.may_dial());
  rig.lose(3);
  rig.lose(77);
  EXPECT_EQ(rig.told("stream_lost"), "stream_lost index=1 connection=3 reason='End of file: on a data stream'\n");
  EXPECT_TRUE(line.closed);
  EXPECT_EQ(rig.stats().streams_lost, 1u);
  EXPECT_EQ(rig->trouble(), "on a data stream");
  EXPECT_EQ(rig->last_cause, "no data stream left");
  EXPECT_EQ(rig->tellings, 1u);
  EXPECT_EQ(rig->streams.take_gone(), Ids{3});
  EXPECT_EQ(rig->streams.still_read(), std::vector<std::uint32_t>{2});
  EXPECT_EQ(rig->streams.open_count(), 1u);
}

TEST(StreamsEnd, WithTheSessionAllAreClosedAndNoneCountsAsLost) {
  Rig rig(accepting);
  rig.join(2, 0);
  rig.join(3, 1);
  rig.join(4, 2);
  rig->end(by_the_test, Farewell::none);
  rig.line(4).end_input();
  rig.run();
  EXPECT_TRUE(rig.line(4).closed);
  rig->streams.lose_all(by_the_test);
  rig.run();
  EXPECT_TRUE(rig.line(2).closed && rig.line(3).closed);
  EXPECT_EQ(rig.told("stream_lost"), "");
  EXPECT_EQ(rig.stats().streams_lost, 0u);
}

TEST(StreamsEnd, NoWriterWaitsForWorkWhenItsStreamOrTheSessionHasEnded) {
  for (const bool whole : {false, true}) {
    Rig rig;
    rig.join(2, 0);
    EXPECT_TRUE(rig->sending.some_are_idle());
    if (whole) {
      rig->end(by_the_test, Farewell::none);
      rig->streams.wake_all();
      rig.run();
    } else {
      rig.lose(2);
    }
    EXPECT_FALSE(rig->sending.some_are_idle()) << whole;
  }
}

TEST(StreamsEnd, ChunksAreSentAgainOnlyWhenThePeerReadsThatStreamNoMore) {
  Rig rig;
  rig.join(2, 0);
  rig.send_together(2, Bytes(100));
  Line& other = rig.join(3, 1);
  rig.lose(2);
  EXPECT_EQ(other.take(), "");
  rig.peer_has({1, 1});
  rig.peer_ends(2);
  EXPECT_EQ(other.take(), "2");
  EXPECT_TRUE(rig.is_let_go(2));
}

TEST(StreamsEnd, ThePeerIsToldOnlyWhenAllThatWasReadHasBeenHandedOver) {
  Rig rig;
  Line& line = rig.join(2, 0);
  line.reader_lingers = true;
  rig.peer_ends(2);
  EXPECT_EQ(rig.told("stream_lost"), "stream_lost index=0 connection=2 reason='unreachable: abandoned by the peer'\n");
  EXPECT_FALSE(rig.is_settled(2));
  EXPECT_FALSE(rig->streams.some_are_gone());
  EXPECT_EQ(rig->streams.still_read(), std::vector<std::uint32_t>{2});
  line.end_input();
  rig.run();
  EXPECT_TRUE(rig.is_settled(2));
  EXPECT_EQ(rig->streams.take_gone(), Ids{2});
}

TEST(StreamsEnd, WhatThePeerDoesNotListIsGoneUnlessItIsNewerThanTheList) {
  Rig rig;
  for (const unsigned id : {2u, 3u, 4u, 6u}) rig.join(id, id);
  rig->streams.peer_reads({3}, ConnectionId(5));
  rig.run();
  EXPECT_EQ(rig->streams.take_gone(), (Ids{2, 4}));
  EXPECT_TRUE(rig.is_settled(2) && rig.is_settled(4));
}

// A broken socket may have forgotten its queue.
TEST(StreamsEnd, WhatWasUnsentAtTheLastLookOrAtTheEndHasNotLeft) {
  struct Case {
    std::uint64_t at_look, at_end, resent;
  };
  for (const Case& one : {Case{0, 0, 500}, Case{100, 0, 400}, Case{100, 200, 300}, Case{9999, 0, 0}}) {
    Rig rig(accepting);
    Line& line = rig.join(2, 0);
    line.room = wire::header_size + 200;
    rig.send(Bytes(1000));
    line.sample.unsent = Bytes(one.at_look);
    rig.look();
    line.make_room(300);
    line.sample.unsent = Bytes(one.at_end);
    line.end_input();
    rig.join(3, 1);
    rig.peer_ends(2);
    EXPECT_EQ(rig.line(3).take(), "1");
    EXPECT_EQ(rig.stats().bytes_resent, Bytes(one.resent));
  }
}

void finish_spare(Rig& rig) {
  rig->streams.finish_spare();
  rig.run();
}

TEST(StreamsRetire, TheDialingSideEndsItsDirectionOnceWhenNothingIsOutOnIt) {
  for (const bool replaced : {true, false}) {
    Rig rig;
    Line& spare = rig.join(2, 0);
    rig.send(Bytes(10));
    Line& other = rig.join(3, replaced ? 0 : 1);
    if (!replaced) rig->streams.set_leaving(ConnectionId(2), true);
    finish_spare(rig);
    EXPECT_EQ(spare.shutdowns, 0u);
    rig.peer_has({1, 1});
    finish_spare(rig);
    finish_spare(rig);
    EXPECT_EQ(spare.shutdowns, 1u);
    EXPECT_EQ(other.shutdowns, 0u);
    EXPECT_FALSE(spare.closed);
    EXPECT_EQ(rig->streams.open_count(), 1u);
    rig.told();
    spare.end_input();
    rig.run();
    EXPECT_EQ(rig.told(), "stream_retired index=0 connection=2 reason='replaced by another stream'\n");
    EXPECT_EQ(rig.stats().streams_lost, 0u);
    EXPECT_EQ(rig->trouble(), "");
  }
}

TEST(StreamsRetire, OneThatIsLostAlreadyIsNotEndedInOrder) {
  Rig rig;
  rig.join(2, 0);
  rig.join(3, 0);
  rig.lose(2);
  finish_spare(rig);
  EXPECT_EQ(rig.line(2).shutdowns, 0u);
}

TEST(StreamsRetire, TheAcceptingSideAnswersWhenNothingOfItsOwnIsOut) {
  Rig rig(accepting);
  Line& spare = rig.join(2, 0);
  rig.join(3, 0);
  finish_spare(rig);
  EXPECT_EQ(spare.shutdowns, 0u) << "it does not begin";
  Line& line = rig.line(3);
  rig.send(Bytes(10));
  line.end_input();
  rig.run();
  finish_spare(rig);
  EXPECT_FALSE(line.closed);
  EXPECT_FALSE(rig->streams.some_are_gone());
  rig.told();
  rig.peer_has({1, 1});
  finish_spare(rig);
  EXPECT_TRUE(line.closed);
  EXPECT_EQ(rig.told(), "stream_retired index=0 connection=3 reason='replaced by another stream'\n");
  EXPECT_EQ(rig->streams.take_gone(), Ids{3});
}

TEST(StreamsRetire, OnlyTheEndOfAnOpenStreamsInputIsInOrder) {
  Rig rig(accepting);
  rig.join(2, 0).end_input(asio::error::connection_reset);
  rig.join(3, 1).reader_lingers = true;
  EXPECT_EQ(rig.stats().streams_lost, 1u);
  rig.lose(3);
  rig.line(3).end_input();
  rig.run();
  EXPECT_EQ(rig->streams.take_gone(), (Ids{2, 3}));
}

TEST(StreamsRetire, AnEndThatIsNotFinishedWithinTheTimeoutIsALoss) {
  Rig rig(accepting);
  Line& line = rig.join(2, 0);
  rig.send(Bytes(10));
  rig.pass(1s);
  line.end_input();
  rig.pass(10s);
  finish_spare(rig);
  EXPECT_FALSE(line.closed);
  rig.pass(1ns);
  finish_spare(rig);
  EXPECT_EQ(rig.told("stream_lost"), "stream_lost index=0 connection=2 reason='timed out: the peer did not end it'\n");
}

TEST(StreamsRetire, DoubtIsToldWhenItComesAndGoesAndWakesTheDialer) {
  Rig rig;
  rig.join(2, 5);
  rig.told();
  for (const bool doubtful : {true, false}) {
    rig.set_doubtful(2, doubtful);
    EXPECT_TRUE(rig.may_dial());
    rig.set_doubtful(2, doubtful);
    rig.set_doubtful(77, doubtful);
    rig->streams.set_leaving(ConnectionId(77), doubtful);
    EXPECT_FALSE(rig.may_dial());
  }
  EXPECT_EQ(rig.told(), "stream_doubtful index=5 connection=2\nstream_moves_again index=5 connection=2\n");
}

}  // namespace
}  // namespace dwcp::amst::test
