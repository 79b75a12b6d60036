// The control connection: what is said on it, in which order and when, and what each frame of the peer does.
#include "tests/simulation/amst/sessions/played_peer.hpp"

namespace dwcp::amst::test {
namespace {

class Control : public PlayedPeer {
 protected:
  // Nothing is said for so long, and then this.
  std::string heard_after(Duration time) {
    pass(time - 1ns);
    if (const std::string early = heard(); !early.empty()) return "too early: " + early;
    pass(1ns);
    return heard();
  }
  std::uint64_t next_heartbeat() {
    heard();
    const std::size_t before = heartbeats_.size();
    for (int i = 0; i < 100 && heartbeats_.size() == before; ++i) {
      pass(10ms);
      heard();
    }
    return heartbeats_.at(before);
  }
  Duration rtt_after_reply(std::uint64_t heartbeat) {
    say_number(FrameType::heartbeat_reply, heartbeat);
    return session_->stats().rtt;
  }
};

TEST_F(Control, ANewConnectionIsToldEverythingAndGetsMessagesWhenThePeerHasToldItsState) {
  accept_session();
  say_chunk(1);
  say_chunk(3);
  use_chunk();
  say_message(1, "a");
  say_message(2, "b");
  EXPECT_EQ(start(session_->receive_message()).take(), bytes_of("a"));
  send_message("x");
  send_message("y");
  acknowledge({1, 0, {}, {}});
  heard();
  Line& old = *std::exchange(control_, &greet(hello(Role::control, 3)));
  EXPECT_EQ(heard(old), "closed");
  EXPECT_EQ(heard(), "welcome; acknowledge 2/1 received 1 3 released 1; synchronised 2");
  say_chunk(2);
  EXPECT_EQ(heard_after(1ms), "acknowledge 2/1 received 2");
  synchronise({2});
  EXPECT_EQ(heard(), "message 2 y");
  say_message(2, "b");
  EXPECT_EQ(session_->state(), State::connected);
  EXPECT_EQ(session_->stats().messages_sent, 2u);
  EXPECT_EQ(session_->stats().messages_received, 2u) << "a repetition is none";
}

TEST_F(Control, AStreamThatEndedMeanwhileIsMissingInTheListAndNotToldBesides) {
  accept_session();
  hang_up(*control_);
  EXPECT_EQ(heard(), "closed");
  hang_up(*data_, asio::error::connection_reset);
  control_ = &greet(hello(Role::control, 3));
  EXPECT_EQ(heard(), "welcome; acknowledge 0/0; synchronised");
}

TEST_F(Control, WhatTheUserDoesWithoutAConnectionIsToldOnTheNext) {
  accept_session();
  say_chunk(1);
  hang_up(*control_);
  use_chunk();
  EXPECT_EQ(send_message("x").state(), "done");
  control_ = &greet(hello(Role::control, 3));
  synchronise({2});
  EXPECT_EQ(heard(), "welcome; acknowledge 0/0 received 1 released 1; synchronised 2; message 1 x");
}

TEST_F(Control, ThePeersFirstListOnAConnectionSaysWhichStreamsAreGone) {
  accept_session();
  control_ = &greet(hello(Role::control, 3));
  synchronise({2});
  synchronise({});
  EXPECT_EQ(heard(*data_), "");
  control_ = &greet(hello(Role::control, 4));
  heard();
  synchronise({});
  EXPECT_EQ(heard(*data_), "closed");
  EXPECT_EQ(heard(), "gone 2");
}

TEST_F(Control, AStreamThatThePeerGivesUpIsClosedAndItsChunksGoAgain) {
  accept_session();
  send_chunk();
  Line& other = greet(hello(Role::data, 3, 1));
  say_number(FrameType::stream_gone, 2);
  EXPECT_EQ(heard(*data_), "chunk 1 of 10; closed");
  EXPECT_EQ(heard(other), "welcome; chunk 1 of 10");
  EXPECT_EQ(heard(), "gone 2");
}

TEST_F(Control, WhatIsMoreThanOneFrameIsToldBeforeTheListAndWithoutAPause) {
  accept_session();
  ByteVector all;
  for (std::uint64_t i = 1; i <= 2100; ++i) std::ranges::copy(chunk(2 * i, 1), std::back_inserter(all));
  say(*data_, all);
  for (int i = 0; i < 2010; ++i) use_chunk();
  control_ = &greet(hello(Role::control, 3));
  EXPECT_EQ(heard(),
            "welcome; acknowledge 0/0 received 2048 ranges; acknowledge 0/0 received 52 ranges released 1996 ranges; "
            "acknowledge 0/0 released 14 ranges; synchronised 2");
}

// ---- messages

TEST_F(Control, AMessageHas64KiBAtMostInBothDirections) {
  accept_session();
  const std::string largest(65536, 'm');
  EXPECT_EQ(send_message(largest + "m").state(), "frame too large: a message of 65537 bytes; the maximum is 65536");
  EXPECT_EQ(send_message(largest).state(), "done");
  EXPECT_EQ(heard(), "message 1 of 65536");
  const auto receiving = start(session_->receive_message());
  say_message(1, largest);
  EXPECT_EQ(receiving.take(), bytes_of(largest));
}

TEST_F(Control, TheSixtyFifthMessageWaitsUntilOneIsTaken) {
  accept_session();
  for (int i = 0; i < 64; ++i) ASSERT_EQ(send_message("m").state(), "done");
  heard();
  const auto next = send_message("n");
  acknowledge({64, 0, {}, {}});
  EXPECT_EQ(next.state(), "waits");
  acknowledge({64, 1, {}, {}});
  EXPECT_EQ(next.state(), "done");
  EXPECT_EQ(heard(), "message 65 n");
}

// So that a sign of life never waits behind megabytes.
TEST_F(Control, OneWriteHas64KiBOfMessagesAtMost) {
  accept_session();
  control_->writes.clear();
  control_->take_only(0);
  for (const std::size_t size : {1u, 32768u, 32768u, 1u, 65536u}) send_message(std::string(size, 'm'));
  control_->take_only(unlimited);
  pass();
  constexpr std::size_t framing = wire::header_size + wire::trailer_size;
  EXPECT_THAT(control_->writes, ElementsAre(1 + framing, 65536 + 2 * framing, 1 + framing, 65536 + framing));
}

// ---- acknowledgements

TEST_F(Control, AcknowledgementsOfOneMillisecondGoTogether) {
  accept_session();
  say_chunk(1);
  EXPECT_EQ(heard(), "acknowledge 0/0 received 1");
  say_chunk(2);
  say_chunk(3);
  use_chunk();
  EXPECT_EQ(heard_after(1ms), "acknowledge 0/0 received 2-3 released 1");
  say_message(1, "a");
  EXPECT_EQ(heard_after(1ms), "acknowledge 1/0");
  start(session_->receive_message());
  EXPECT_EQ(heard_after(1ms), "acknowledge 1/1");
}

TEST_F(Control, AnEighthOfTheWindowIsGivenBackAtOnce) {
  accept_session();
  say_chunk(1, 8191);
  say_chunk(2, 1);
  say_chunk(3, 1);
  pass(1ms);
  heard();
  use_chunk();
  EXPECT_EQ(heard(), "");
  use_chunk();
  EXPECT_EQ(heard(), "acknowledge 0/0 released 1-2");
  use_chunk();
  EXPECT_EQ(heard_after(1ms), "acknowledge 0/0 released 3");
}

TEST_F(Control, WhateverElseIsToBeSaidDoesNotWaitWithAnAcknowledgement) {
  accept_session();
  Line& other = greet(hello(Role::data, 3, 1));
  say_chunk(1);
  heard();
  say_chunk(2);
  say_number(FrameType::heartbeat, 7);
  EXPECT_EQ(heard(), "reply 7; acknowledge 0/0 received 2");
  say_chunk(3);
  send_message("x");
  EXPECT_EQ(heard(), "acknowledge 0/0 received 3; message 1 x");
  say_chunk(4);
  hang_up(other, asio::error::connection_reset);
  EXPECT_EQ(heard(), "acknowledge 0/0 received 4; gone 3");
  say_chunk(5);
  session_->abort({Errc::cancelled, "enough"});
  EXPECT_EQ(heard(), "acknowledge 0/0 received 5; abort (cancelled: the peer says: enough); end");
}

TEST_F(Control, MessagesThatAreAnsweredAreAcknowledgedAQuarterOfASecondAfterTheFirst) {
  accept_session();
  session_->acknowledge_by_answers();
  say_message(1, "a");
  pass(100ms);
  say_message(2, "b");
  EXPECT_EQ(heard_after(150ms), "acknowledge 2/0");
  pass(10ms);
  start(session_->receive_message());
  EXPECT_EQ(heard_after(250ms), "acknowledge 2/1");
  say_message(3, "c");
  send_message("x");
  EXPECT_EQ(heard(), "acknowledge 3/1; message 1 x");
}

TEST_F(Control, AQuarterOfTheCreditAChunkAndTheClosingWaitForNoAnswer) {
  accept_session();
  session_->acknowledge_by_answers();
  for (std::uint64_t i = 1; i <= 15; ++i) say_message(i, "m");
  EXPECT_EQ(heard(), "");
  say_message(16, "m");
  EXPECT_EQ(heard(), "acknowledge 16/0");
  pass(1ms);
  for (int i = 0; i < 15; ++i) start(session_->receive_message());
  EXPECT_EQ(heard(), "");
  start(session_->receive_message());
  EXPECT_EQ(heard(), "acknowledge 16/16");
  say_chunk(1);
  EXPECT_EQ(heard_after(1ms), "acknowledge 16/16 received 1");
  say(FrameType::closing, {}, 17);
  EXPECT_EQ(heard_after(1ms), "acknowledge 17/16; end");
  EXPECT_EQ(session_->stats().messages_received, 16u) << "the closing is none";
}

TEST_F(Control, TheUserHearsOfEachChunkThatThePeerHasReleased) {
  accept_session();
  std::string released;
  session_->on_acknowledged([&](Sequence sequence) { note(released, "chunk " + std::to_string(sequence.value)); });
  session_->on_acknowledged(Channel{4}, [&](std::uint64_t tag) { note(released, "tag " + std::to_string(tag)); });
  send_chunk();
  send_chunk(10, {.channel = Channel{4}, .tag = 44});
  const auto draining = start(session_->drained());
  acknowledge({0, 0, {{1, 2}}, {{2, 2}}});
  EXPECT_EQ(released, "chunk 2; tag 44");
  EXPECT_EQ(draining.state(), "waits");
  acknowledge({0, 0, {}, {{1, 1}}});
  EXPECT_EQ(released, "chunk 2; tag 44; chunk 1");
  EXPECT_EQ(draining.state(), "done");
}

// ---- signs of life

TEST_F(Control, HeartbeatsComeAsOftenAsConfiguredAndTakeAcknowledgementsAlong) {
  config_.heartbeat = 100ms;
  accept_session();
  session_->acknowledge_by_answers();
  EXPECT_EQ(heard_after(100ms), "heartbeat");
  say_message(1, "a");
  EXPECT_EQ(heard_after(100ms), "heartbeat; acknowledge 1/0");
}

TEST_F(Control, AHeartbeatThatWasDueWithoutAConnectionComesAtTheNextLook) {
  config_.heartbeat = 2s;
  accept_session();
  hang_up(*control_);
  pass(1500ms);
  control_ = &greet(hello(Role::control, 3));
  heard();
  EXPECT_EQ(heard_after(250ms), "heartbeat");
  EXPECT_EQ(heard_after(2s), "heartbeat");
}

TEST_F(Control, TheRoundTripIsSmoothedOverAnswersToWhatWasAsked) {
  config_.heartbeat = 500ms;
  accept_session();
  const std::uint64_t passed_over = next_heartbeat(), first = next_heartbeat();
  pass(80ms);
  EXPECT_EQ(rtt_after_reply(first + 1), 0ms) << "never asked";
  EXPECT_EQ(rtt_after_reply(first), 80ms);
  pass(10ms);
  EXPECT_EQ(rtt_after_reply(first), 80ms) << "answered before";
  EXPECT_EQ(rtt_after_reply(passed_over), 80ms);
  const std::uint64_t second = next_heartbeat();
  pass(160ms);
  EXPECT_EQ(rtt_after_reply(second), 90ms);
  EXPECT_EQ(session_->path().rtt_smoothed, 90ms) << "where the streams know none";
  EXPECT_EQ(heard(), "") << "a reply is not answered";
}

TEST_F(Control, OnlyTheLast64HeartbeatsAreRemembered) {
  config_.heartbeat = 10ms;
  accept_session();
  EXPECT_EQ(rtt_after_reply(heartbeats_.at(heartbeats_.size() - 65)), 0ms);
  EXPECT_EQ(rtt_after_reply(heartbeats_.at(heartbeats_.size() - 64)), 630ms);
}

TEST_F(Control, AnAnswerThatWaitedForThePathIsNoRoundTrip) {
  config_.heartbeat = 500ms;
  config_.silence_limit = 2s;
  accept_session();
  pass(2s);
  const std::uint64_t during_the_outage = next_heartbeat();
  pass(10ms);
  EXPECT_EQ(rtt_after_reply(during_the_outage), 0ms);
  const std::uint64_t after_it = next_heartbeat();
  pass(10ms);
  EXPECT_EQ(rtt_after_reply(after_it), 10ms);
}

TEST_F(Control, NorIsOneThatTookLongerThanAnyPeerIsWaitedFor) {
  config_.resume_timeout = 500ms;
  accept_session();
  EXPECT_EQ(rtt_after_reply(heartbeats_.at(0)), 0ms);
}

TEST_F(Control, BytesOfAllItsConnectionsAreCountedOnce) {
  accept_session();
  const Stats before = session_->stats();
  const auto since = [&] {
    const Stats now = session_->stats();
    return std::pair((now.bytes_wire - before.bytes_wire).value,
                     (now.bytes_wire_received - before.bytes_wire_received).value);
  };
  constexpr std::uint64_t framing = 28, empty_acknowledgement = framing + 24, list_of_one = framing + 8;
  send_message("12345");
  acknowledge({1, 1, {}, {}});
  EXPECT_EQ(since(), std::pair(framing + 5, empty_acknowledgement));
  hang_up(*control_);
  EXPECT_EQ(since(), std::pair(framing + 5, empty_acknowledgement));
  control_ = &greet(hello(Role::control, 3));
  greet(hello(Role::control, 4));
  EXPECT_EQ(since(), std::pair(framing + 5 + 2 * (empty_acknowledgement + list_of_one), empty_acknowledgement));
}

// ---- what no correct peer says

TEST_F(Control, ADisagreementEndsTheSessionAndThePeerHearsWhy) {
  const struct {
    FrameType type;
    ByteVector body;
    std::uint64_t sequence;
    std::string why;
  } cases[] = {
      {FrameType::message, {}, 2, "received message 2; expected 1"},
      {FrameType::closing, ByteVector(1), 1, "a closing frame with a body"},
      {FrameType::acknowledge, ByteVector(3), 0, "an acknowledgement of wrong length"},
      {FrameType::acknowledge, wire::write(wire::Acknowledge{2, 1, {}, {}}), 0,
       "the peer acknowledges 2 messages and took 1; 0 were sent"},
      {FrameType::synchronised, ByteVector(3), 0, "a list of streams of wrong length"},
      {FrameType::abort, ByteVector(3), 0, "a reason of wrong length"},
      {FrameType::heartbeat, ByteVector(7), 0, "a number of wrong length"},
      {FrameType::stream_gone, ByteVector(9), 0, "a number of wrong length"},
  };
  for (const auto& c : cases) {
    accept_session();
    say(c.type, c.body, c.sequence);
    EXPECT_EQ(ended(), "protocol error: " + c.why);
    EXPECT_EQ(heard(), "abort (protocol error: the peer says: " + c.why + "); end");
  }
  accept_session();
  acknowledge({0, 0, {{1, 1}}, {}});
  EXPECT_EQ(session_->ended().code, Errc::protocol_error) << "a chunk that was never sent";
}

TEST_F(Control, ADamagedOrBrokenConnectionEndsAloneAndIsNamedWhenNoOtherComes) {
  config_.resume_timeout = 1s;
  const auto damaged_at = [this](std::size_t at) {
    ByteVector bytes = frame(FrameType::message, as_bytes("abc"), 1);
    bytes[at] ^= std::byte{1};
    say(*control_, bytes);
  };
  const std::pair<std::function<void()>, std::string> cases[] = {
      {[&] { damaged_at(4); }, "checksum mismatch: of a frame header"},
      {[&] { damaged_at(25); }, "checksum mismatch: of a control frame"},
      {[&] { say(*control_, chunk(1)); }, "protocol error: frame type 1 on the wrong kind of connection"},
      {[&] { say_message(1, std::string(65537, 'm')); }, "frame too large: 65537 bytes; the maximum is 65536"},
      {[&] { hang_up(*control_); }, "End of file: reading from the control connection"},
      {[&] {
         control_->write_fails = asio::error::broken_pipe;
         send_message("x");
       },
       "Broken pipe: writing to the control connection"},
  };
  for (const auto& [happen, why] : cases) {
    accept_session();
    happen();
    EXPECT_EQ(heard(), "closed") << why;
    EXPECT_EQ(session_->state(), State::suspended) << why;
    EXPECT_EQ(session_->stats().messages_received, 0u) << why;
    pass(2s);
    EXPECT_EQ(ended(), "session lost: no connection to 'there' for 1 s; the last one ended with: " + why);
  }
}

// ---- hosts that the simulator makes lie

TEST_F(Control, ALiarSpeaksInPlaceOfMessagesAndOfFrames) {
  struct Stammerer final : platform::Liar {
    std::string_view at;
    std::vector<ByteVector> instead_of(std::string_view point, ByteVector truth) override {
      return std::vector<ByteVector>(point == at ? 2 : 1, truth);
    }
  } liar;
  accept_session();
  host_.speaker = &liar;
  liar.at = "amst.message";
  send_message("x");
  EXPECT_EQ(heard(), "message 1 x; message 2 x");
  liar.at = "amst.control";
  send_message("y");
  send_chunk(7);
  EXPECT_EQ(heard(), "message 3 y; message 3 y");
  EXPECT_EQ(heard(*data_), "chunk 1 of 7");
  host_.speaker = nullptr;
}

}  // namespace
}  // namespace dwcp::amst::test
