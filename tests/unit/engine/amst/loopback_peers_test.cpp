// Peers that break the protocol, over the kernel's sockets.
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "engine/amst/handshake.hpp"
#include "engine/amst/wire.hpp"
#include "engine/platform/scope.hpp"
#include "tests/unit/engine/amst/loopback.hpp"

namespace dwcp::amst {
namespace {

// Sends raw bytes to the acceptor; returns what it answers until it closes.
Task<ByteVector> talk(platform::Platform& p, Endpoint to, ByteVector bytes) {
  platform::Stream stream = co_await p.connect(to, {}, p.control());
  co_await asio::async_write(stream, asio::buffer(bytes), asio::use_awaitable);
  ByteVector answer(65536);
  const auto [error, n] = co_await asio::async_read(stream, asio::buffer(answer), asio::as_tuple(asio::use_awaitable));
  answer.resize(n);
  co_return answer;
}

wire::Hello hello(const platform::Platform& p) {
  wire::Hello h;
  h.connection = 1;
  h.terms = terms_of({}, client_identity, p);
  return h;
}

TEST_F(Loopback, APeerThatSpeaksNonsenseIsClosedAndTheNextServed) {
  run([&]() -> Task<void> {
    Acceptor listening = acceptor();
    const Endpoint at = listening.local().front();
    ByteVector http(100, std::byte{'x'});
    EXPECT_TRUE((co_await talk(platform_, at, http)).empty());
    ByteVector damaged = wire::write(hello(platform_));
    damaged[30] ^= std::byte{1};
    const auto answer = wire::parse_reply(co_await talk(platform_, at, damaged));
    EXPECT_EQ(answer.has_error() ? answer.error().code : ErrorCode(), make_error_code(Errc::checksum_mismatch));
    Pair p = co_await pair(listening);
    co_await p.client->close();
  });
}

// Tells the peer this on its control connection, and returns the body of its first frame of that type.
Task<ByteVector> answer_to(std::shared_ptr<Transport> transport, std::uint32_t tag, ByteVector frames,
                           wire::FrameType wanted) {
  ByteCounter counted{0};
  const asio::const_buffer bytes(frames.data(), frames.size());
  co_await write_all(*transport, std::span(&bytes, 1), counted);
  const wire::FrameRules rules{false, wire::control_body_max, tag};
  for (;;) {
    wire::HeaderBytes head{};
    co_await read_all(*transport, head, counted);
    const wire::FrameHeader header = wire::parse_header(head, rules).value();
    ByteVector body(header.length + wire::trailer_size);
    co_await read_all(*transport, body, counted);
    body.resize(header.length);
    if (header.type == wanted) co_return body;
  }
}

// What the peer ends the session with when it is told this; without an end: what reading from it ends with.
Task<ErrorCode> end_after(std::shared_ptr<Transport> transport, std::uint32_t tag, ByteVector frame) {
  const ByteVector said = co_await answer_to(std::move(transport), tag, std::move(frame), wire::FrameType::abort);
  co_return wire::parse_abort(said).value().failure.code;
}

// It has a session, and says what cannot be: nobody knows any more what such a peer has, and has not.
TEST_F(Loopback, APeerThatBreaksTheRulesOfItsSessionLosesIt) {
  using wire::FrameType;
  const struct {
    const char* what;
    FrameType type;
    std::uint64_t sequence;
    ByteVector body;
  } cases[] = {
      {"chunks that were never sent", FrameType::acknowledge, 0, wire::write(wire::Acknowledge{0, 0, {{5, 5}}, {}})},
      {"of them, as released", FrameType::acknowledge, 0, wire::write(wire::Acknowledge{0, 0, {}, {{1, 1}}})},
      {"messages that were never sent", FrameType::acknowledge, 0, wire::write(wire::Acknowledge{3, 0, {}, {}})},
      {"a message that left others out", FrameType::message, 7, ByteVector(1)},
      {"a closing with a body", FrameType::closing, 1, ByteVector(1)},
      {"a heartbeat without a time", FrameType::heartbeat, 0, ByteVector(3)},
      {"half a list", FrameType::synchronised, 0, ByteVector(1)},
  };
  run([&]() -> Task<void> {
    Acceptor listening = acceptor();
    const Endpoint at = listening.local().front();
    const auto self = std::make_shared<const Self>(client_identity);
    const Executor lane = platform_.lane(0);
    for (const auto& c : cases) {
      Introduction introduce = [&](const Transport&) { return hello(platform_); };
      Greeted greeted = co_await platform::on(lane, dial(platform_, at, CongestionControl::platform_default, lane, self,
                                                         std::nullopt, std::move(introduce)));
      const std::uint32_t tag = tag_of(greeted.welcome.session);
      ByteVector frame = wire::write_frame(c.type, tag, c.sequence, c.body);
      const ErrorCode end = co_await error_or(
          platform::with_deadline(platform_, std::chrono::seconds(5), "the end of the session",
                                  platform::on(lane, end_after(greeted.transport, tag, std::move(frame)))));
      EXPECT_EQ(end, make_error_code(Errc::protocol_error)) << c.what;
    }
    Pair p = co_await pair(listening);
    co_await p.client->close();
  });
}

// A peer that says what a test wants, with a session that has one data stream.
struct Puppet {
  Greeted control, data;
  std::shared_ptr<Session> session;  // the other side's
  std::uint32_t tag = 0;
};
Task<Puppet> join_by_hand(platform::Platform& platform, Acceptor& listening, const Self& identity) {
  const Endpoint at = listening.local().front();
  const auto self = std::make_shared<const Self>(identity);
  const Executor lane = platform.lane(0);
  Puppet puppet;
  Introduction first = [&](const Transport&) { return hello(platform); };
  puppet.control = co_await platform::on(
      lane, dial(platform, at, CongestionControl::platform_default, lane, self, std::nullopt, std::move(first)));
  const wire::Welcome& welcome = puppet.control.welcome;
  Introduction second = [&](const Transport& transport) {
    wire::Hello h = hello(platform);
    h.role = wire::Role::data;
    h.session = welcome.session;
    h.connection = 2;
    h.proof = make_proof(welcome.token, h.session, static_cast<std::uint8_t>(h.role), h.index, h.connection,
                         transport.exported(proof_label));
    return h;
  };
  puppet.data = co_await platform::on(
      lane, dial(platform, at, CongestionControl::platform_default, lane, self, std::nullopt, std::move(second)));
  puppet.session = co_await listening.accept();
  puppet.tag = tag_of(welcome.session);
  co_return puppet;
}

// Which streams a peer reads is said when its control connection begins, and may be heard when others have joined
// since.
TEST_F(Loopback, AStreamThatJoinsBeforeTheListIsReadStays) {
  run([&]() -> Task<void> {
    Acceptor listening = acceptor();
    const Puppet peer = co_await join_by_hand(platform_, listening, client_identity);
    ByteVector frames =
        wire::write_frame(wire::FrameType::synchronised, peer.tag, 0, wire::write(wire::Synchronised{}));
    const ByteVector heartbeat = wire::write_frame(wire::FrameType::heartbeat, peer.tag, 0, wire::write_number(1));
    frames.insert(frames.end(), heartbeat.begin(), heartbeat.end());
    co_await platform::on(platform_.lane(0), answer_to(peer.control.transport, peer.tag, std::move(frames),
                                                       wire::FrameType::heartbeat_reply));
    EXPECT_EQ(peer.session->state(), State::connected);
  });
}

// It answers what was never asked, as if it had the question already.
TEST_F(Loopback, APeerCannotSeemNearerThanItIs) {
  run([&]() -> Task<void> {
    SessionConfig often;
    often.heartbeat = std::chrono::milliseconds(20);
    Acceptor listening = acceptor(often);
    const Puppet peer = co_await join_by_hand(platform_, listening, client_identity);
    const auto next = [&](ByteVector said) {
      return platform::on(platform_.lane(0),
                          answer_to(peer.control.transport, peer.tag, std::move(said), wire::FrameType::heartbeat));
    };
    ByteVector said;
    for (const std::uint64_t later : {1, 1, 0}) {
      const ByteVector asked = co_await next(said);
      EXPECT_EQ(peer.session->stats().rtt, Duration(0));
      const std::uint64_t answer = wire::parse_number(asked).value() + later;
      said = wire::write_frame(wire::FrameType::heartbeat_reply, peer.tag, 0, wire::write_number(answer));
    }
    co_await next(said);
    EXPECT_GT(peer.session->stats().rtt, Duration(0));
  });
}

TEST_F(Loopback, AnotherVersionGetsAReadableRefusal) {
  run([&]() -> Task<void> {
    Acceptor listening = acceptor();
    wire::Hello h = hello(platform_);
    h.versions = {7, 9};
    const auto answer = wire::parse_reply(co_await talk(platform_, listening.local().front(), wire::write(h)));
    EXPECT_TRUE(answer.has_error());
    if (!answer.has_error()) co_return;
    EXPECT_EQ(answer.error().code, Errc::version_mismatch);
    EXPECT_NE(answer.error().detail.find("7 to 9"), std::string::npos) << answer.error().detail;
  });
}

TEST_F(Loopback, AStreamWithoutProofDoesNotJoin) {
  run([&]() -> Task<void> {
    Acceptor listening = acceptor();
    const Endpoint at = listening.local().front();
    Pair p = co_await pair(listening);
    wire::Hello h = hello(platform_);
    h.role = wire::Role::data;
    h.connection = 500;
    h.session.fill(std::byte{7});
    auto answer = wire::parse_reply(co_await talk(platform_, at, wire::write(h)));
    EXPECT_EQ(answer.error().code, Errc::session_lost) << "an unknown session";
    co_await p.client->close();
  });
}

}  // namespace
}  // namespace dwcp::amst
