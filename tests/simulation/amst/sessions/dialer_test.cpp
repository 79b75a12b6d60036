// The dialing side: its first contact, and when, where and for how long it dials what is missing.
#include "tests/simulation/amst/sessions/played_peer.hpp"

namespace dwcp::amst::test {
namespace {

class Dialing : public PlayedPeer {
 protected:
  // Attempts follow each other at once; only for those that take time themselves.
  void without_pauses() { config_.redial_min = config_.redial_max = 2ns; }
  void with_two_paths() {
    paths_ = {near_, far_};
    config_.streams = 2;
  }
  // How many milliseconds each attempt from the `first` on was given, of those that have ended without an answer.
  std::vector<std::int64_t> patience_since(std::size_t first) const {
    std::vector<std::int64_t> all;
    for (std::size_t i = first; i < host_.dials.size(); ++i)
      if (host_.dials[i].lasted > 0s) all.push_back(host_.dials[i].lasted / 1ms);
    return all;
  }
  // The same for a connection that breaks now, while nothing answers for `time`.
  std::vector<std::int64_t> patience_for(Line& line, Duration time) {
    const std::size_t first = host_.dials.size();
    host_.troubles[near_.address] = asio::error::timed_out;
    hang_up(line, asio::error::connection_reset);
    pass(time);
    return patience_since(first);
  }
  // Until the next attempt, which is within `most`.
  Duration wait_for_a_dial(Duration most = 2s) {
    const std::size_t before = host_.dials.size();
    const TimePoint from = host_.now();
    while (host_.dials.size() == before && host_.now() < from + most) pass(10ms);
    return host_.dials.at(before).at - from;
  }
  Line& welcome_last() {
    Line& line = last_dialed();
    say(line, wire::write(welcome()));
    return line;
  }
  void refuse_last(Errc code) { say(last_dialed(), wire::write_refusal({code, "no"})); }

  const Endpoint near_ = place("10.0.0.2"), far_ = place("10.0.1.2");
};

// ---- the first contact

TEST_F(Dialing, WhatCannotWorkIsRefusedBeforeAnythingIsDialed) {
  paths_.clear();
  EXPECT_EQ(start_connecting().state(), "bad configuration: paths to the peer: 0 endpoints; expected 1 to 16");
  paths_.assign(17, near_);
  EXPECT_EQ(start_connecting().state(), "bad configuration: paths to the peer: 17 endpoints; expected 1 to 16");
  paths_.pop_back();
  config_.streams = 0;
  EXPECT_EQ(start_connecting().state(), "bad configuration: amst.streams is 0; expected 1 to 64");
  config_.streams = 1;
  self_.identity.cluster = "";
  EXPECT_EQ(start_connecting().state(), "bad value: cluster and node names must have 1 to 255 bytes");
  EXPECT_EQ(host_.dials.size(), 0u);
  self_.identity.cluster = "test";
  EXPECT_EQ(start_connecting().state(), "waits");
}

TEST_F(Dialing, StreamsAreDialedWhenThePeerHasToldItsStateEachOnItsPathWithItsProof) {
  with_two_paths();
  config_.streams = 3;
  config_.congestion = CongestionControl::cubic;
  const auto connecting = start_connecting();
  EXPECT_EQ(heard(last_dialed()), "hello control 0 as 1");
  EXPECT_EQ(last_hello_.session, SessionId{});
  control_ = &welcome_last();
  EXPECT_EQ(host_.dials.size(), 1u);
  synchronise({});
  ASSERT_EQ(host_.dials.size(), 4u);
  for (std::uint16_t i = 0; i < 3; ++i) {
    const Dial& dial = host_.dials[i + 1u];
    EXPECT_EQ(heard(*dial.line), "hello data " + std::to_string(i) + " as " + std::to_string(i + 2));
    EXPECT_EQ(last_hello_.proof, hello(Role::data, i + 2u, i).proof);
    EXPECT_EQ(dial.to, paths_[i % 2]);
    EXPECT_EQ(dial.congestion, CongestionControl::cubic);
  }
  EXPECT_EQ(host_.dials[0].congestion, CongestionControl::cubic);
  EXPECT_EQ(connecting.state(), "waits");
  welcome_last();
  EXPECT_EQ(connecting.take()->state(), State::connected);
}

TEST_F(Dialing, ARefusalThatWouldComeAgainIsFinal) {
  for (const Errc code : {Errc::refused, Errc::version_mismatch, Errc::bad_value, Errc::protocol_error,
                          Errc::bad_configuration, Errc::untrusted}) {
    const auto connecting = start_connecting();
    refuse_last(code);
    EXPECT_EQ(connecting.state(), Failure(code, "the peer says: no").message());
  }
  const auto connecting = start_connecting();
  refuse_last(Errc::out_of_budget);
  wait_for_a_dial();
  EXPECT_EQ(connecting.state(), "waits");
  terms_.features = 0;
  welcome_last();
  EXPECT_EQ(connecting.state(), "bad value: chunk checksums are required without TLS");
}

TEST_F(Dialing, PathsAreTriedInTurnWithGrowingPausesUntilTheTimeIsOver) {
  with_two_paths();
  config_.connect_timeout = 3s;
  host_.troubles[near_.address] = host_.troubles[far_.address] = asio::error::connection_refused;
  const auto connecting = start_connecting();
  pass(3s - 1ns);
  EXPECT_EQ(connecting.state(), "waits");
  pass(1ns);
  EXPECT_THAT(connecting.state(), StartsWith("unreachable: no session within 3 s; last attempt at " +
                                             to_string(host_.dials.back().to) + ": Connection refused"));
  ASSERT_GE(host_.dials.size(), 6u);
  Duration most = 100ms;
  for (std::size_t i = 1; i < host_.dials.size(); ++i, most = std::min<Duration>(2 * most, 1s)) {
    EXPECT_EQ(host_.dials[i].to, paths_[i % 2]);
    const Duration pause = host_.dials[i].at - host_.dials[i - 1].at;
    EXPECT_TRUE(pause >= most / 2 && pause <= most) << i << ": " << dwcp::to_string(pause);
  }
}

TEST_F(Dialing, AnAttemptHasItsOwnLimitAndTheLastOneWhatIsLeft) {
  without_pauses();
  config_.connect_timeout = 5s + 1us;
  config_.handshake_timeout = 2s;
  host_.troubles[near_.address] = asio::error::timed_out;
  const auto connecting = start_connecting();
  pass(6s);
  EXPECT_THAT(patience_since(0), ElementsAre(2000, 2000, 1000));
  EXPECT_THAT(connecting.state(), AllOf(HasSubstr("connecting took longer than"), Not(HasSubstr("MTU"))));
}

TEST_F(Dialing, OnlyAConnectionThatStaysSilentPointsAtTheMtu) {
  config_.connect_timeout = 20ms;
  const auto silent = start_connecting();
  pass(20ms);
  EXPECT_THAT(silent.state(),
              EndsWith("; connected, but received no reply: either the listener is not an agent, or "
                       "full-size packets are dropped (check for an MTU that is too large: ping -M do -s "
                       "1472 10.0.0.2)"));
  const auto hung_up = start_connecting();
  hang_up(last_dialed());
  pass(20ms);
  EXPECT_THAT(hung_up.state(), AllOf(HasSubstr("10.0.0.2:4700: End of file"), Not(HasSubstr("MTU"))));
}

TEST_F(Dialing, WithoutADataStreamThereIsNoSessionAndTheLastTroubleIsNamed) {
  config_.connect_timeout = 3s;
  const auto connecting = start_connecting();
  control_ = &welcome_last();
  host_.troubles[near_.address] = asio::error::connection_refused;
  synchronise({});
  pass(3s);
  EXPECT_EQ(connecting.state(),
            "unreachable: no data stream within 3 s; last: Connection refused: dialing a data stream");
  EXPECT_THAT(heard(), EndsWith("closed"));
}

TEST_F(Dialing, ASessionThatThePeerForgotAtItsBeginningIsBegunAnew) {
  const auto connecting = start_connecting();
  control_ = &welcome_last();
  synchronise({});
  refuse_last(Errc::session_lost);
  wait_for_a_dial();
  EXPECT_EQ(heard(last_dialed()), "hello control 0 as 1");
  control_ = &welcome_last();
  say(FrameType::abort, wire::write(Failure(Errc::cancelled, "enough")));
  EXPECT_EQ(connecting.state(), "cancelled: the peer says: enough");
}

// ---- what is missing

TEST_F(Dialing, MostAttemptsAreShortAndEveryEighthIsLong) {
  without_pauses();
  config_.streams = 2;  // the other carries on, which is no reason for patience
  const std::vector<std::int64_t> expected{500, 500, 500, 500, 500, 500, 500, 5000, 500};
  dial_session();
  EXPECT_EQ(patience_for(*control_, 9100ms), expected);
  host_.troubles.clear();
  dial_session();
  EXPECT_EQ(patience_for(*data_, 9100ms), expected);
}

TEST_F(Dialing, AfterASuccessAttemptsAreCountedAnew) {
  without_pauses();
  for (const bool control : {true, false}) {
    dial_session();
    Line* line = control ? control_ : data_;
    for (int outage = 0; outage < 2; ++outage) {
      EXPECT_THAT(patience_for(*line, 2600ms), ElementsAre(500, 500, 500, 500, 500)) << control << outage;
      host_.troubles.clear();
      wait_for_a_dial();
      line = &welcome_last();
    }
  }
}

TEST_F(Dialing, AndPausesAreShortAgain) {
  for (const bool control : {true, false}) {
    dial_session();
    Line* line = control ? control_ : data_;
    for (int outage = 0; outage < 2; ++outage) {
      host_.troubles[near_.address] = asio::error::connection_refused;
      hang_up(*line, asio::error::connection_reset);
      EXPECT_THAT(wait_for_a_dial(), AllOf(::testing::Ge(50ms), ::testing::Le(100ms))) << control << outage;
      for (int i = 0; i < 3; ++i) wait_for_a_dial();
      host_.troubles.clear();
      EXPECT_GE(wait_for_a_dial(), 490ms);
      line = &welcome_last();
    }
  }
}

TEST_F(Dialing, AnAttemptGetsTwiceWhatTheFirstContactTook) {
  pass(1s);
  const auto connecting = start_connecting();
  pass(400ms);
  control_ = &welcome_last();
  EXPECT_THAT(patience_for(*control_, 810ms), ElementsAre(800));
}

TEST_F(Dialing, OrSixRoundTripsOnceTheyAreKnownWithinTheLimitOfAHandshake) {
  const struct {
    Duration of_heartbeats, of_streams;
    std::int64_t milliseconds;
  } cases[] = {{200ms, 100ms, 1200}, {100ms, 300ms, 1800}, {10ms, 10ms, 500}, {240ms, 2s, 5000}};
  config_.heartbeat = 250ms;
  for (const auto& c : cases) {
    host_.troubles.clear();
    dial_session();
    data_->sample.rtt_smoothed = data_->sample.rtt_min = c.of_streams;
    pass(250ms + c.of_heartbeats);
    heard();
    say_number(FrameType::heartbeat_reply, heartbeats_.back());
    EXPECT_THAT(patience_for(*control_, std::chrono::milliseconds(c.milliseconds)), ElementsAre(c.milliseconds));
  }
}

TEST_F(Dialing, AWelcomeOfAnotherSessionOrNodeIsNone) {
  config_.resume_timeout = 1s;
  config_.redial_min = config_.redial_max = 10s;
  wire::Welcome of_another_session = welcome(), of_another_node = welcome();
  of_another_session.session[15] ^= std::byte{1};
  of_another_node.terms.identity.node = NodeId("third");
  const std::pair<ByteVector, std::string> cases[] = {
      {wire::write(of_another_session), "protocol error: the peer welcomed another session"},
      {wire::write(of_another_node), "not trusted: node 'third' is at 10.0.0.2:4700; expected 'there'"},
      {{}, "End of file: dialing"}};
  for (const auto& [answer, why] : cases) {
    dial_session();
    hang_up(*control_);
    say(last_dialed(), answer);
    hang_up(last_dialed());
    EXPECT_EQ(heard(last_dialed()), "hello control 0 as 3; closed");
    pass(2s);
    EXPECT_EQ(ended(), "session lost: no connection to 'there' for 1 s; the last one ended with: " + why);
  }
}

TEST_F(Dialing, APeerThatDoesNotKnowTheSessionEndsItAndNothingIsDialedAnyMore) {
  for (const bool control : {true, false}) {
    dial_session();
    hang_up(control ? *control_ : *data_, asio::error::connection_reset);
    refuse_last(Errc::session_lost);
    const std::size_t dials = host_.dials.size();
    if (!control) pass(500ms);
    EXPECT_THAT(ended(), StartsWith("session lost: the peer says: no"));
    pass(5s);
    EXPECT_EQ(host_.dials.size(), dials);
  }
}

TEST_F(Dialing, ThePeersReasonCountsThoughAStreamsRefusalOvertookIt) {
  dial_session();
  hang_up(*data_, asio::error::connection_reset);
  refuse_last(Errc::session_lost);
  pass(400ms);
  say(FrameType::abort, wire::write(Failure(Errc::cancelled, "enough")));
  pass(1s);
  EXPECT_EQ(ended(), "cancelled: the peer says: enough");
}

TEST_F(Dialing, AGoodbyeNeedsNoAnswerWhereNobodyListensAnyMore) {
  dial_session();
  const auto closing = start(session_->close());
  host_.troubles[near_.address] = asio::error::host_unreachable;
  hang_up(*control_);
  EXPECT_EQ(closing.state(), "waits");
  host_.troubles[near_.address] = asio::error::connection_refused;
  wait_for_a_dial();
  EXPECT_EQ(closing.state(), "done");
}

TEST_F(Dialing, InASilenceOnlyControlIsDialedAndStreamsFollowTheFirstSignOfLife) {
  config_.heartbeat = 1s;
  config_.silence_limit = 2s;
  dial_session();
  pass(1s);
  EXPECT_EQ(host_.dials.size(), 2u);
  pass(250ms);
  hang_up(*data_, asio::error::connection_reset);
  EXPECT_EQ(heard(last_dialed()), "hello control 0 as 3");
  say_number(FrameType::heartbeat, 1);
  EXPECT_EQ(heard(last_dialed()), "hello data 0 as 4");
}

TEST_F(Dialing, OnlyTheStreamsThatHaveAPlaceAreDialed) {
  config_.streams = 8;
  config_.streams_min = 2;
  dial_session();
  EXPECT_EQ(host_.dials.size(), 1u + 4) << "control, and as many as the search for the best number begins with";
}

// ---- several paths

TEST_F(Dialing, ControlLeavesThePathOnWhichItBroke) {
  with_two_paths();
  dial_session();
  hang_up(*control_);
  EXPECT_EQ(host_.dials.back().to, far_);
  control_ = &welcome_last();
  synchronise({2, 3});
  pass(6s);
  hang_up(*control_);
  EXPECT_EQ(host_.dials.back().to, near_);
}

TEST_F(Dialing, AndEachOnWhichItIsNotWelcomed) {
  with_two_paths();
  paths_.push_back(place("10.0.2.2"));
  dial_session();
  hang_up(*control_);
  hang_up(last_dialed());
  wait_for_a_dial();
  EXPECT_EQ(host_.dials.back().to, paths_[2]);
}

TEST_F(Dialing, AlsoWhenThatWasTheSecondToBeTriedAtFirst) {
  with_two_paths();
  const auto connecting = start_connecting();
  hang_up(last_dialed());
  wait_for_a_dial();
  EXPECT_EQ(host_.dials.back().to, far_);
  hang_up(welcome_last());
  EXPECT_EQ(host_.dials.back().to, near_);
}

// Everything breaks, control on the first path. It is then dialed on the second, the first, the first, the second.
TEST_F(Dialing, StreamsFollowControlUnlessThatIsBackOnAPathThatHadFailedIt) {
  with_two_paths();
  for (const int failures : {0, 1, 3}) {
    dial_session();
    Line& first_stream = *host_.dials[host_.dials.size() - 2].line;
    for (Line* line : {control_, &first_stream, data_}) hang_up(*line, asio::error::connection_reset);
    for (int i = 0; i < failures; ++i) {
      hang_up(last_dialed());
      wait_for_a_dial();
    }
    control_ = &welcome_last();
    const std::size_t first = host_.dials.size();
    synchronise({});
    std::string ways;
    for (std::size_t i = first; i < host_.dials.size(); ++i) {
      heard(*host_.dials[i].line);
      note(ways, std::to_string(last_hello_.index) + (host_.dials[i].to == near_ ? " near" : " far"));
    }
    EXPECT_THAT(ways, AllOf(HasSubstr(failures == 0 ? "0 far" : "0 near"), HasSubstr("1 far"))) << failures;
  }
}

TEST_F(Dialing, AStreamThatCarriesOnElsewhereTriesItsHomeAgainWithoutHurry) {
  with_two_paths();
  dial_session();
  host_.troubles[far_.address] = asio::error::timed_out;
  hang_up(*data_, asio::error::connection_reset);
  EXPECT_EQ(host_.dials.back().to, near_);
  Line& guest = welcome_last();
  heard(guest);
  const std::size_t first = host_.dials.size();
  EXPECT_EQ(wait_for_a_dial(6s), 5s);
  EXPECT_EQ(host_.dials.back().to, far_);
  pass(5s);
  EXPECT_THAT(patience_since(first), ElementsAre(5000));
  host_.troubles.clear();
  EXPECT_EQ(wait_for_a_dial(11s), 10s);
  Line& at_home = welcome_last();
  pass(250ms);
  EXPECT_EQ(heard(guest), "end");
  hang_up(guest);
  hang_up(at_home, asio::error::connection_reset);
  welcome_last();
  EXPECT_EQ(wait_for_a_dial(30s), 5s) << "it had worked, and has failed once";
}

}  // namespace
}  // namespace dwcp::amst::test
