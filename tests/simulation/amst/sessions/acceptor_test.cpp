// The accepting side: whom it welcomes, whom it refuses with which words, and for whom it keeps room.
#include "tests/simulation/amst/sessions/played_peer.hpp"

namespace dwcp::amst::test {
namespace {

class Accepting : public PlayedPeer {
 protected:
  static std::string refused(const std::string& kind, const std::string& why) {
    return "refusal (" + kind + ": the peer says: " + why + "); end; closed";
  }
  // Takes all the room for greetings, which no single address may.
  void crowd(const std::string& one, const std::string& other) {
    for (std::size_t i = 0; i < Limits::handshakes_max / 2; ++i) {
      knock(one);
      knock(other);
    }
  }
  bool a_stranger_finds_room() { return heard(knock("10.9.9.9")).empty(); }
};

TEST_F(Accepting, ItListensAtSixteenEndpointsAtMostAsItIsConfigured) {
  std::vector<Endpoint> places;
  for (int i = 1; i <= 16; ++i) places.push_back(place("10.0.1." + std::to_string(i)));
  config_.congestion = CongestionControl::cubic;
  acceptor_.emplace(host_, places, self_, config_);
  EXPECT_EQ(acceptor_->local(), places);
  EXPECT_EQ(host_.doors.back()->congestion, CongestionControl::cubic);
  EXPECT_THAT(heard(greet(first_hello())), StartsWith("welcome")) << "at the last of them";
  places.push_back(place("10.0.1.17"));
  EXPECT_THAT([&] { Acceptor(host_, places, self_, config_); },
              ::testing::ThrowsMessage<Error>(HasSubstr("an acceptor listens at 1 to 16 endpoints, not 17")));
}

TEST_F(Accepting, ConnectionsGetTheLanesInTurn) {
  listen();
  for (int i = 0; i < 4; ++i) knock();
  EXPECT_THAT(host_.lanes_asked, ElementsAre(0, 1, 2, 0, 1));
}

TEST_F(Accepting, AWelcomeHasOurTermsAndOnlyTheFirstHasTheToken) {
  config_.heartbeat = 3min;
  config_.resume_timeout = 7min;
  config_.send_window = KiB(100);
  host_.rdma = true;
  accept_session();
  EXPECT_EQ(heard(greet(hello(Role::data, 3, 5))), "welcome");
  EXPECT_EQ(last_welcome_.version, 1);
  EXPECT_EQ(last_welcome_.session, id_);
  EXPECT_EQ(last_welcome_.token, Token{});
  const wire::Terms& ours = last_welcome_.terms;
  EXPECT_EQ(ours.features, wire::features_known);
  EXPECT_EQ(ours.chunk_max, KiB(16));
  EXPECT_EQ(ours.receive_window, KiB(64));
  EXPECT_EQ(ours.heartbeat, 3min);
  EXPECT_EQ(ours.resume_timeout, 7min);
  EXPECT_EQ(ours.identity.node, NodeId("here"));
  EXPECT_EQ(session_->stats().streams.back().index, 5u);
  const std::pair first(id_, token_);
  accept_session();
  EXPECT_NE(id_, first.first);
  EXPECT_NE(token_, first.second);
  EXPECT_EQ(told("amst.refused").size(), 0u);
}

TEST_F(Accepting, WhoIsRefusedHearsWhyAndTheLogSaysWho) {
  accept_session();
  const std::string unproven = "the stream does not prove that it belongs to the session";
  const struct {
    std::function<void(wire::Hello&)> change;
    std::string kind, why;
  } cases[] = {
      {[](auto& h) {
         h.versions = {2, 3};
       },
       "no common protocol version",
       "this node speaks protocol versions 1 to 1, its peer 2 to 3; upgrade the older one"},
      {[](auto& h) { h.connection = 0; }, "protocol error", "connection ids start from 1"},
      {[](auto& h) { h.terms.identity.cluster = "other"; }, "refused by the peer",
       "this node belongs to cluster 'test', not 'other'"},
      {[](auto& h) { h.terms.features = 0; }, "bad value", "chunk checksums are required without TLS"},
      {[](auto& h) { h.session = {}; }, "protocol error", "a data stream without a session"},
      {[](auto& h) { h.session[15] ^= std::byte{1}; }, "session lost",
       "this node does not know the session: it has ended, or the node restarted"},
      {[](auto& h) { h.proof[31] ^= std::byte{1}; }, "refused by the peer", unproven},
      {[](auto& h) { h.terms.identity.node = NodeId("third"); }, "refused by the peer", unproven},
      {[this](auto& h) { h = hello(Role::data, 1); }, "refused by the peer", unproven},
      {[this](auto& h) { h = hello(Role::data_by_rdma, 4); }, "protocol error",
       "an RDMA stream, but RDMA was not negotiated"},
  };
  for (const auto& c : cases) {
    wire::Hello said = hello(Role::data, 3);
    c.change(said);
    host_.records.clear();
    EXPECT_EQ(heard(greet(said, "10.0.0.7")), refused(c.kind, c.why));
    EXPECT_THAT(told("amst.refused"), ElementsAre(StartsWith("remote=10.0.0.7:4700 reason=" + c.why)));
  }
  EXPECT_EQ(session_->state(), State::connected);
}

TEST_F(Accepting, WhoSpeaksAnotherProtocolGetsNoAnswer) {
  listen();
  Line& line = knock();
  say(line, as_bytes("GET / HTTP/1.1\r\n"));
  EXPECT_EQ(heard(line), "closed");
  EXPECT_THAT(told("amst.refused"), ElementsAre(HasSubstr("(its first bytes are not 'DWCPAMST')")));
}

TEST_F(Accepting, EachStepOfAGreetingHasItsDeadline) {
  config_.handshake_timeout = 2s;
  listen();
  const auto accepting = start(acceptor_->accept());
  wire::Hello foreign = first_hello();
  foreign.terms.identity.cluster = "other";
  const struct {
    ByteVector said;
    std::size_t taken;
    std::string step;
  } cases[] = {{{}, unlimited, "a hello"},
               {wire::write(foreign), 0, "a refusal"},
               {wire::write(first_hello()), 0, "a welcome"},
               {wire::write(first_hello()), unlimited, "a new session"}};
  for (const auto& c : cases) {
    host_.records.clear();
    Line& line = knock();
    line.take_only(c.taken);
    say(line, c.said);
    pass(2s - 1ns);
    EXPECT_THAT(heard(line), Not(HasSubstr("closed"))) << c.step;
    pass(1ns);
    EXPECT_THAT(heard(line), EndsWith("closed")) << c.step;
    EXPECT_THAT(told("amst.refused"), ElementsAre(HasSubstr("reason=" + c.step + " took longer than 2 s")));
  }
  EXPECT_EQ(accepting.state(), "waits");
}

TEST_F(Accepting, ASessionIsShownWhenItsDialerGoesOnInEitherWay) {
  listen();
  for (const bool by_a_stream : {false, true}) {
    const auto accepting = start(acceptor_->accept());
    control_ = &greet(first_hello());
    EXPECT_THAT(heard(), AllOf(StartsWith("welcome; acknowledge 0/0"), HasSubstr("synchronised")));
    EXPECT_EQ(accepting.state(), "waits");
    if (by_a_stream)
      greet(hello(Role::data, 2));
    else
      synchronise({});
    EXPECT_EQ(accepting.take()->state(), State::suspended);
  }
}

TEST_F(Accepting, ADialerThatBeginsWronglyHearsWhyBeforeItsConnectionIsClosed) {
  listen();
  const auto accepting = start(acceptor_->accept());
  control_ = &greet(first_hello());
  heard();
  say_message(2, "b");
  EXPECT_EQ(heard(), "abort (protocol error: the peer says: received message 2; expected 1); end");
  hang_up(*control_);
  EXPECT_EQ(heard(), "closed");
  EXPECT_THAT(told("amst.refused"), ElementsAre(HasSubstr("reason=received message 2; expected 1")));
  EXPECT_EQ(accepting.state(), "waits");
}

TEST_F(Accepting, ASessionThatHasEndedTakesNobodyAlsoWhileItsLastWordIsUnderWay) {
  accept_session();
  Line& slow = knock();
  slow.take_only(0);
  say(slow, wire::write(hello(Role::control, 3)));
  session_->abort({Errc::cancelled, "enough"});
  heard();
  slow.take_only(unlimited);
  EXPECT_EQ(heard(slow), "welcome; closed");
  EXPECT_THAT(heard(greet(hello(Role::control, 4))), StartsWith("refusal (session lost"));
  EXPECT_EQ(heard(), "");
}

TEST_F(Accepting, TheLast1024ConnectionIdsAreRememberedAndOlderOnesRefused) {
  accept_session();
  const auto is_welcome = [this](std::uint32_t id) {
    return heard(greet(hello(Role::control, id))).starts_with("welcome");
  };
  for (std::uint32_t id = 10; id < 1032; ++id) ASSERT_TRUE(is_welcome(id)) << id;
  EXPECT_TRUE(is_welcome(5));
  EXPECT_FALSE(is_welcome(1)) << "it is forgotten, and was used";
  EXPECT_TRUE(is_welcome(1032));
  EXPECT_FALSE(is_welcome(4)) << "too old to know";
  EXPECT_TRUE(is_welcome(6));
}

TEST_F(Accepting, FewIdsMayComeInAnyOrder) {
  listen();
  wire::Hello first = first_hello();
  first.connection = 9;
  heard(greet(first));
  EXPECT_EQ(heard(greet(hello(Role::data, 8))), "welcome");
}

TEST_F(Accepting, AfterAFailureToAcceptItPausesAndGoesOn) {
  listen();
  host_.doors.back()->waiting.push_back(nullptr);
  Line& line = greet(first_hello());
  EXPECT_THAT(told("amst.accept_failed"), ElementsAre(StartsWith("reason=Too many open files")));
  pass(100ms - 1ns);
  EXPECT_EQ(heard(line), "");
  pass(1ns);
  EXPECT_THAT(heard(line), StartsWith("welcome"));
}

TEST_F(Accepting, ClosingEndsAllButTheSessionsThatWereTaken) {
  accept_session();
  Line& taken = *std::exchange(control_, &greet(first_hello()));
  heard();
  synchronise({});
  Line& silent = knock();
  acceptor_->close();
  EXPECT_TRUE(host_.doors.back()->closed);
  EXPECT_EQ(heard(), "closed");
  EXPECT_EQ(heard(silent), "closed");
  EXPECT_EQ(heard(taken), "");
  EXPECT_EQ(start(acceptor_->accept()).state(), "session closed: the acceptor is closed");
  EXPECT_EQ(told("amst.refused").size() + told("amst.accept_failed").size(), 0u);
}

TEST_F(Accepting, WhoWaitsForASessionIsToldWhenTheAcceptorGoes) {
  listen();
  const auto accepting = start(acceptor_->accept());
  acceptor_.reset();
  pass();
  EXPECT_EQ(accepting.state(), "session closed: the acceptor is closed");
}

// ---- room for greetings

TEST_F(Accepting, WhoHasSaidHelloIsNotSentAwayForThoseWhoAreSilent) {
  listen();
  control_ = &greet(first_hello());
  heard();
  Line& oldest = knock();
  for (int i = 1; i < 96; ++i) knock();
  EXPECT_EQ(heard(oldest), "");
  knock();
  EXPECT_EQ(heard(oldest), "closed");
  EXPECT_EQ(heard(), "");
}

TEST_F(Accepting, EveryAddressOfASessionKeepsItsRoomUntilThatEnds) {
  listen();
  control_ = &greet(first_hello(), "10.0.0.2");
  heard();
  greet(hello(Role::data, 2), "10.0.0.3");
  greet(hello(Role::data, 3, 1), "10.0.0.3");
  session_ = start(acceptor_->accept()).take();
  crowd("10.0.0.2", "10.0.0.3");
  EXPECT_FALSE(a_stranger_finds_room());
  session_.reset();
  pass(5s);
  heard(greet(first_hello(), "10.0.0.4"));
  greet(hello(Role::data, 2), "10.0.0.4");
  for (const char* former : {"10.0.0.2", "10.0.0.3"}) {
    crowd("10.0.0.4", former);
    EXPECT_TRUE(a_stranger_finds_room()) << former;
    pass(5s);
  }
}

TEST_F(Accepting, SixteenAddressesOfASessionDo) {
  accept_session();
  for (std::uint16_t i = 3; i <= 18; ++i) greet(hello(Role::data, i, i), "10.0.0." + std::to_string(i));
  crowd("10.0.0.2", "10.0.0.17");
  EXPECT_FALSE(a_stranger_finds_room());
  pass(5s);
  crowd("10.0.0.2", "10.0.0.18");
  EXPECT_TRUE(a_stranger_finds_room());
}

}  // namespace
}  // namespace dwcp::amst::test
