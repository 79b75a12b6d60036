// A session's life as its user, its peer and its log see it: it opens, is suspended and resumes, and ends in one of
// many ways.
#include "engine/amst/session_life.hpp"
#include "tests/simulation/amst/sessions/played_peer.hpp"

namespace dwcp::amst::test {
namespace {

class Life : public PlayedPeer {
 protected:
  Life() { config_.close_timeout = 3s; }
  void miss_the_peer_after(Duration silence) {
    config_.heartbeat = silence / 2;
    config_.silence_limit = silence;
  }
  void say_abort() { say(FrameType::abort, wire::write(Failure(Errc::storage_full, "no room"))); }

  const std::string too_long_ = "timed out: closing the session took longer than 3 s";
  const std::string peers_reason_ = "storage full: the peer says: no room";
};

TEST_F(Life, ItOpensWithTheLesserOfWhatBothSidesSay) {
  terms_.chunk_max = KiB(4);
  terms_.receive_window = KiB(20);
  terms_.features =
      wire::feature_chunk_checksums | wire::feature_rdma | wire::feature_probes | (std::uint64_t{1} << 62);
  accept_session();
  EXPECT_THAT(told("amst.session_opened"),
              ElementsAre("peer=there version=1 chunk_max_bytes=4096 peer_window_bytes=20480"));
  EXPECT_EQ(session_->chunk_max(), KiB(4));
  EXPECT_EQ(session_->peer().cluster, "test");
  EXPECT_EQ(session_->peer().features, wire::feature_chunk_checksums | wire::feature_probes);
  EXPECT_EQ(security_of(session_->peer()), "none: plain text");
  terms_.chunk_max = KiB(32);
  terms_.receive_window = KiB(64);
  dial_session();
  EXPECT_EQ(told("amst.session_opened").back(), "peer=there version=1 chunk_max_bytes=16384 peer_window_bytes=65536");
}

TEST_F(Life, EachSuspensionIsToldWithItsCauseAndItsLength) {
  miss_the_peer_after(2s);
  accept_session();
  pass(1s);
  EXPECT_EQ(session_->state(), State::connected);
  pass(350ms);
  say_number(FrameType::heartbeat, 1);
  hang_up(*control_);
  pass(200ms);
  control_ = &greet(hello(Role::control, 3));
  pass(100ms);
  synchronise({2});
  hang_up(*data_, asio::error::connection_reset);
  pass(500ms);
  greet(hello(Role::data, 4));
  EXPECT_THAT(told("amst.suspended"),
              ElementsAre("peer=there cause=no heartbeat from the peer", "peer=there cause=control connection lost",
                          "peer=there cause=no data stream left"));
  EXPECT_THAT(told("amst.resumed"),
              ElementsAre("peer=there suspended_ns=100000000", "peer=there suspended_ns=300000000",
                          "peer=there suspended_ns=500000000"));
  EXPECT_EQ(session_->stats().suspensions, 3u);
  EXPECT_EQ(told("amst.session_opened").size(), 1u);
}

TEST_F(Life, NothingIsMeasuredDuringASuspensionNorForFiveSecondsAfterIt) {
  struct Played final : SessionLife {
    using SessionLife::SessionLife;
    void end(Failure, Farewell) override {}
    void tell_peer() override {}
    void update_state(std::string_view cause) override {
      state_ = cause.empty() ? State::connected : State::suspended;
      suspensions_ += cause.empty() ? 0 : 1;
      state_since_ = now();
    }
  } life(host_, config_, {});
  EXPECT_TRUE(life.disturbed());
  life.update_state("");
  EXPECT_FALSE(life.disturbed()) << "the beginning is no outage";
  life.update_state("an outage");
  pass(6s);
  EXPECT_TRUE(life.disturbed());
  life.update_state("");
  pass(5s - 1ns);
  EXPECT_TRUE(life.disturbed());
  pass(1ns);
  EXPECT_FALSE(life.disturbed());
}

TEST_F(Life, ALessPatientPeerDecides) {
  terms_.resume_timeout = 1s;
  dial_session();
  pass(2s);
  EXPECT_EQ(ended(), "") << "patience is for a peer that is away";
  hang_up(*control_);
  pass(1250ms);
  EXPECT_THAT(ended(), StartsWith("session lost: no connection to 'there' for 1 s"));
}

TEST_F(Life, ChunksAreSignsOfLifeWhileTheControlConnectionIsHeldUp) {
  miss_the_peer_after(2s);
  accept_session();
  for (std::uint64_t second = 1; second <= 5; ++second) {
    say_chunk(second);
    pass(1s);
  }
  EXPECT_EQ(session_->stats().suspensions, 0u);
  pass(2s);
  EXPECT_EQ(session_->state(), State::suspended);
}

TEST_F(Life, HoldingOnMakesItsPatienceLongerAndNeverShorter) {
  miss_the_peer_after(2s);
  config_.resume_timeout = 3s;
  accept_session();
  session_->hold_on(5s);
  session_->hold_on(1s);
  pass(6250ms);  // suspended at 2.25 s
  EXPECT_EQ(ended(), "");
  heard();
  pass(250ms);
  EXPECT_EQ(ended(), "session lost: no connection to 'there' for 5 s; the last one stopped responding");
  EXPECT_THAT(heard(), AllOf(EndsWith("closed"), Not(HasSubstr("end"))));
  EXPECT_EQ(heard(*data_), "closed");
}

TEST_F(Life, ALookAtThePathIsOfNowAndTheRateIsWhatWasSet) {
  accept_session();
  data_->sample.rtt_smoothed = 7ms;
  EXPECT_EQ(session_->path().rtt_smoothed, 0ms);
  EXPECT_EQ(start(session_->look_at_path()).take().rtt_smoothed, 7ms);
  session_->set_rate(BitRate(8'000'000));
  EXPECT_EQ(session_->rate(), BitRate(8'000'000));
}

// ---- closing

TEST_F(Life, ItClosesBehindItsLastChunkAndTellsItsFigures) {
  accept_session();
  for (const std::uint64_t sequence : {1u, 2u, 3u, 3u}) say_chunk(sequence, 7);
  send_chunk(100);
  send_chunk(20);
  pass(1ms);
  heard();
  const auto closing = start(session_->close());
  EXPECT_EQ(start(session_->close()).state(), "session closed: close() was called before");
  acknowledge({0, 0, {{1, 2}}, {{1, 1}}});
  EXPECT_EQ(heard(), "");
  acknowledge({0, 0, {}, {{2, 2}}});
  EXPECT_EQ(heard(), "closing 1");
  EXPECT_EQ(closing.state(), "waits");
  acknowledge({1, 0, {}, {}});
  EXPECT_EQ(closing.state(), "done");
  EXPECT_EQ(heard(), "closed");
  EXPECT_EQ(heard(*data_), "chunk 1 of 100; chunk 2 of 20; closed");
  EXPECT_THAT(told("amst.session_ended"),
              ElementsAre("peer=there session=" + text_of(id_) +
                          " reason=session closed: closed normally sent_bytes=120 acknowledged_bytes=120 "
                          "received_bytes=21 resent_bytes=0 chunks_sent=2 chunks_received=3 duplicates_dropped=1"));
  EXPECT_EQ(start(session_->close()).state(), "done");
}

TEST_F(Life, WhoWaitsForRoomIsToldAtOnceThatItCloses) {
  accept_session();
  for (int i = 0; i < 64; ++i) send_message("m");
  for (int i = 0; i < 3; ++i) send_chunk(16384);
  const auto one_more_message = send_message("m");
  const auto one_more_chunk = send_chunk(16384);
  EXPECT_EQ(one_more_chunk.state(), "waits");
  start(session_->close());
  EXPECT_EQ(one_more_message.state(), "session closed: this side is closing");
  EXPECT_EQ(one_more_chunk.state(), "session closed: this side is closing");
}

TEST_F(Life, ClosingGivesUpOnAPeerThatLivesAndDoesNotAnswer) {
  for (const bool chunk_is_out : {true, false}) {
    accept_session();
    if (chunk_is_out) send_chunk();
    const auto closing = start(session_->close());
    heard();
    pass(3s - 1ns);
    EXPECT_EQ(closing.state(), "waits");
    pass(1ns);
    EXPECT_EQ(closing.state(), too_long_);
    EXPECT_EQ(ended(), too_long_);
    EXPECT_EQ(heard(), "abort (timed out: the peer says: closing the session took longer than 3 s); end");
  }
}

TEST_F(Life, ClosingTowardsAPeerThatIsAwayFailsOnlyWhereMoreThanTheGoodbyeIsMissing) {
  miss_the_peer_after(2s);
  for (const bool hangs_up : {true, false})
    for (const std::string missing : {"the goodbye", "a chunk", "a message"}) {
      SCOPED_TRACE(missing + (hangs_up ? ", hung up" : ", silent"));
      accept_session();
      if (missing == "a chunk") send_chunk();
      if (missing == "a message") send_message("x");
      const auto closing = start(session_->close());
      if (hangs_up) hang_up(*control_);
      pass(3s);
      const bool well = missing == "the goodbye";
      EXPECT_EQ(closing.state(), well ? "done" : too_long_);
      EXPECT_EQ(ended(), well ? "session closed: the peer disconnected while this side was closing" : too_long_);
    }
}

TEST_F(Life, BothMayCloseAtOnce) {
  accept_session();
  const auto closing = start(session_->close());
  say(FrameType::closing, {}, 1);
  EXPECT_EQ(closing.state(), "done");
  EXPECT_EQ(heard(), "closing 1; acknowledge 1/0; end");
}

TEST_F(Life, ClosingFailsWithThePeersReasonWhenThatGivesUpMeanwhile) {
  accept_session();
  const auto closing = start(session_->close());
  say_abort();
  EXPECT_EQ(closing.state(), peers_reason_);
  EXPECT_EQ(heard(), "closing 1; closed");
}

TEST_F(Life, APeerThatTimedOutIsNotTakenForOurOwnTimeout) {
  accept_session();
  const auto closing = start(session_->close());
  say(FrameType::abort, wire::write(Failure(Errc::timed_out, "its disk")));
  EXPECT_EQ(closing.state(), "timed out: the peer says: its disk");
  EXPECT_EQ(heard(), "closing 1; closed");
}

// ---- the peer ends it

TEST_F(Life, WhatHasArrivedIsDeliveredAfterThePeerClosedAndNotAfterItGaveUp) {
  for (const bool in_order : {true, false}) {
    accept_session();
    say_chunk(1);
    say_message(1, "a");
    if (in_order)
      say(FrameType::closing, {}, 2);
    else
      say_abort();
    pass(1ms);
    const std::string why = in_order ? "session closed: closed by the peer" : peers_reason_;
    EXPECT_EQ(start(session_->receive()).state(), in_order ? "done" : why);
    EXPECT_EQ(start(session_->receive_message()).state(), in_order ? "done" : why);
    EXPECT_EQ(start(session_->receive()).state(), why);
    EXPECT_EQ(start(session_->receive_message()).state(), why);
    EXPECT_EQ(send_message("x").state(), why);
    EXPECT_EQ(send_chunk().state(), why);
  }
}

// The user may end the process as soon as it knows.
TEST_F(Life, ThePeersClosingIsKnownOnlyWhenItsAnswerHasLeft) {
  accept_session();
  control_->take_only(0);
  say_number(FrameType::heartbeat, 7);
  say(FrameType::closing, {}, 1);
  control_->take_only(wire::header_size + 8 + wire::trailer_size);
  EXPECT_EQ(heard(), "reply 7");
  EXPECT_EQ(ended(), "");
  control_->take_only(unlimited);
  EXPECT_EQ(heard(), "acknowledge 1/0; end");
  EXPECT_EQ(ended(), "session closed: closed by the peer");
}

TEST_F(Life, APeerThatClosedAndWentBeforeTheAnswerIsNotLost) {
  config_.resume_timeout = 1s;
  accept_session();
  control_->take_only(0);
  say(FrameType::closing, {}, 1);
  hang_up(*control_, asio::error::connection_reset);
  pass(2s);
  EXPECT_EQ(ended(), "session closed: closed by the peer");
}

TEST_F(Life, APeerThatClosedAndThenGaveUpIsReportedAsThat) {
  accept_session();
  control_->take_only(0);
  say(FrameType::closing, {}, 1);
  say_abort();
  EXPECT_EQ(ended(), peers_reason_);
}

// ---- this side ends it

TEST_F(Life, AnAbortWakesEverybodyAndKeepsItsConnectionsUntilThePeerHangsUp) {
  accept_session();
  send_chunk();
  heard(*data_);
  const auto draining = start(session_->drained()), parting = start(session_->parted());
  const auto for_a_chunk = start(session_->receive());
  const auto for_a_message = start(session_->receive_message());
  session_->abort({Errc::cancelled, "enough"});
  session_->abort({Errc::internal, "and once more"});
  EXPECT_EQ(heard(), "abort (cancelled: the peer says: enough); end");
  for (const std::string& state : {draining.state(), for_a_chunk.state(), for_a_message.state(), ended()})
    EXPECT_EQ(state, "cancelled: enough");
  const auto closing = start(session_->close());
  say_message(1, "too late");
  pass(1s);
  EXPECT_EQ(session_->stats().messages_received, 0u);
  EXPECT_EQ(parting.state() + ", " + closing.state(), "waits, waits");
  EXPECT_EQ(heard(*data_), "");
  hang_up(*control_);
  EXPECT_EQ(parting.state() + ", " + closing.state(), "done, done");
  EXPECT_EQ(heard(*data_), "closed");
  EXPECT_EQ(told("amst.session_ended").size(), 1u);
  EXPECT_EQ(told("amst.suspended").size(), 0u);
}

TEST_F(Life, TheLastWordGetsTwoSecondsAlsoWhenTheUserLetsGo) {
  accept_session();
  session_->abort({Errc::cancelled, "enough"});
  session_.reset();
  pass(2s - 1ns);
  EXPECT_EQ(heard(), "abort (cancelled: the peer says: enough); end");
  pass(1ns);
  EXPECT_EQ(heard(), "closed");
}

TEST_F(Life, WithoutAConnectionAnAbortWaitsForNobody) {
  accept_session();
  hang_up(*control_);
  session_->abort({Errc::cancelled, "enough"});
  EXPECT_EQ(start(session_->parted()).state(), "done");
  EXPECT_EQ(heard(*data_), "closed");
}

TEST_F(Life, OneThatIsLetGoClosesItsConnectionsWithoutAWord) {
  accept_session();
  session_.reset();
  EXPECT_EQ(heard(), "closed");
  EXPECT_EQ(heard(*data_), "closed");
  EXPECT_EQ(told("amst.session_ended").size(), 0u);
}

// What its user's callback holds goes with the session.
TEST_F(Life, NothingOfItOutlivesItsUsersHandle) {
  for (const bool dials : {false, true})
    for (const bool aborted : {false, true}) {
      dials ? dial_session() : accept_session();
      const auto held = std::make_shared<int>();
      session_->on_acknowledged([held](Sequence) {});
      if (dials) hang_up(*data_, asio::error::connection_reset);  // an attempt is under way
      if (aborted) session_->abort({Errc::cancelled, "enough"});
      hang_up(*control_);
      session_.reset();
      pass();
      EXPECT_EQ(held.use_count(), 1) << dials << aborted;
    }
}

TEST_F(Life, WhatEscapesAPartEndsTheSessionAndThePeerHearsWhy) {
  accept_session();
  session_->on_acknowledged([](Sequence) { throw std::runtime_error("a defect"); });
  send_chunk();
  acknowledge({0, 0, {{1, 1}}, {{1, 1}}});
  EXPECT_EQ(ended(), "internal error: a part of the session failed: a defect");
  EXPECT_EQ(heard(), "abort (internal error: the peer says: a part of the session failed: a defect); end");
}

}  // namespace
}  // namespace dwcp::amst::test
