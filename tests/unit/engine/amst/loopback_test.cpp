// Two sessions in one process over the kernel's sockets.
#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <set>

#include "engine/platform/scope.hpp"
#include "tests/unit/engine/amst/loopback.hpp"

namespace dwcp::amst {
namespace {

Slice pattern(std::size_t size, unsigned salt) {
  ByteVector bytes(size);
  for (std::size_t i = 0; i < size; ++i) bytes[i] = static_cast<std::byte>((i * 131 + salt) & 0xff);
  return Slice::adopt(std::move(bytes));
}

Task<void> send_size(std::shared_ptr<Session> session, std::size_t size) {
  std::vector<Slice> payload(1, Slice::adopt(ByteVector(size)));
  co_await session->send({}, std::move(payload));
}

TEST_F(Loopback, ChunksArriveWholeAndAreAcknowledged) {
  run([&]() -> Task<void> {
    Acceptor listening = acceptor();
    Pair p = co_await pair(listening);
    EXPECT_EQ(p.client->peer().node, server_identity.node);
    EXPECT_EQ(p.server->peer().node, client_identity.node);
    const Slice a = pattern(100'000, 1), b = pattern(300'001, 2);
    std::vector<Slice> list{a, b};
    const Sequence sequence = co_await p.client->send({Channel{7}, Priority::requested, false}, list);
    const Delivery delivery = co_await p.server->receive();
    EXPECT_EQ(delivery.sequence, sequence);
    EXPECT_EQ(delivery.channel, Channel{7});
    EXPECT_EQ(delivery.payload.size(), a.size() + b.size());
    if (delivery.payload.size() == a.size() + b.size()) {
      EXPECT_EQ(as_text(delivery.payload.sub(0, a.size()).bytes()), as_text(a.bytes()));
      EXPECT_EQ(as_text(delivery.payload.sub(a.size(), b.size()).bytes()), as_text(b.bytes()));
    }
    EXPECT_EQ(p.client->stats().payload_acknowledged, Bytes(0));
    p.server->release(delivery.sequence);
    co_await p.client->drained();
    EXPECT_EQ(p.client->stats().payload_acknowledged, Bytes(a.size() + b.size()));
    co_await p.client->close();
    EXPECT_EQ(p.client->ended().code, Errc::session_closed);
  });
}

// For a moment this process has no descriptor for a connection.
TEST_F(Loopback, AnAcceptThatFailedIsNotTheLast) {
#ifdef __SANITIZE_ADDRESS__
  GTEST_SKIP() << "UBSan reads objects through a pipe, so without a free descriptor it calls their vptr invalid";
#endif
  run([&]() -> Task<void> {
    Acceptor listening = acceptor();
    const int early = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    sockaddr_in there{};
    there.sin_family = AF_INET;
    there.sin_port = htons(listening.local().front().port);
    there.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    rlimit usual{};
    EXPECT_EQ(::getrlimit(RLIMIT_NOFILE, &usual), 0);
    const rlimit none{0, usual.rlim_max};
    EXPECT_EQ(::setrlimit(RLIMIT_NOFILE, &none), 0);
    EXPECT_EQ(::connect(early, reinterpret_cast<const sockaddr*>(&there), sizeof there), 0);
    for (int looks = 0; looks < 1000 && accepts_failed_ == 0; ++looks)
      co_await platform::sleep_for(platform_, std::chrono::milliseconds(10));
    EXPECT_EQ(::setrlimit(RLIMIT_NOFILE, &usual), 0);
    EXPECT_GT(accepts_failed_, 0u);
    ::close(early);
    const Pair p = co_await pair(listening);
    EXPECT_EQ(p.client->state(), State::connected);
  });
}

// Sends `count` chunks that say their number, from a child coroutine.
Task<void> send_numbered(std::shared_ptr<Session> session, std::uint64_t count, Slice body) {
  for (std::uint64_t i = 1; i <= count; ++i) {
    FieldWriter head;
    head.put(i);
    std::vector<Slice> payload{Slice::adopt(head.take()), body};
    co_await session->send({}, std::move(payload));
  }
}

struct Taken {
  std::set<std::uint64_t> numbers;
  std::uint64_t chunks = 0, damaged = 0;
};

Task<void> take_numbered(std::shared_ptr<Session> session, std::uint64_t count, Slice body, Taken& taken) {
  while (taken.chunks < count) {
    const Delivery delivery = co_await session->receive();
    const ByteSpan bytes = delivery.payload.bytes();
    ++taken.chunks;
    if (bytes.size() == body.size() + 8) taken.numbers.insert(load_le<std::uint64_t>(bytes.data()));
    if (bytes.size() != body.size() + 8 || as_text(bytes.subspan(8)) != as_text(body.bytes())) ++taken.damaged;
    session->release(delivery.sequence);
  }
}

TEST_F(Loopback, BothDirectionsAtOnceOverManyStreams) {
  run([&]() -> Task<void> {
    SessionConfig config;
    config.streams = 16;
    config.send_window = config.receive_window = MiB(8);
    config.chunk_max = MiB(1);
    Acceptor listening = acceptor(config);
    Pair p = co_await pair(listening, config);
    const Slice body = pattern(200'000, 3);
    constexpr std::uint64_t count = 500;
    Taken at_server, at_client;
    {
      platform::Scope scope(platform_, platform_.control());
      scope.spawn(send_numbered(p.client, count, body));
      scope.spawn(send_numbered(p.server, count, body));
      scope.spawn(take_numbered(p.client, count, body, at_client));
      scope.spawn(take_numbered(p.server, count, body, at_server));
      co_await scope.join();
    }
    EXPECT_EQ(at_server.numbers.size(), count);
    EXPECT_EQ(at_client.numbers.size(), count);
    EXPECT_EQ(at_server.damaged + at_client.damaged, 0u);
    EXPECT_LE(p.server->stats().held_max, config.receive_window);
    co_await p.client->drained();
    co_await p.server->drained();
    co_await p.client->close();
    EXPECT_EQ(p.client->stats().bytes_resent, Bytes(0));
  });
}

TEST_F(Loopback, SmallChunksAreNotLostInBatches) {
  run([&]() -> Task<void> {
    Acceptor listening = acceptor();
    Pair p = co_await pair(listening);
    const Slice body = pattern(100, 5);
    constexpr std::uint64_t count = 20'000;
    Taken taken;
    platform::Scope scope(platform_, platform_.control());
    scope.spawn(send_numbered(p.client, count, body));
    co_await take_numbered(p.server, count, body, taken);
    co_await scope.join();
    EXPECT_EQ(taken.numbers.size(), count);
    EXPECT_EQ(taken.damaged, 0u);
    co_await p.client->close();
  });
}

TEST_F(Loopback, MessagesGoBothWaysAndSurviveUntilTaken) {
  run([&]() -> Task<void> {
    Acceptor listening = acceptor();
    Pair p = co_await pair(listening);
    ByteVector large(Limits::message_size_max, std::byte{9});
    co_await p.client->send_message(large);
    ByteVector answer(3, std::byte{1});
    co_await p.server->send_message(answer);
    EXPECT_EQ(co_await p.client->receive_message(), answer);
    co_await p.client->close();
    EXPECT_EQ(co_await p.server->receive_message(), large);
    EXPECT_EQ(co_await error_of(take_message(p.server)), make_error_code(Errc::session_closed));
  });
}

TEST_F(Loopback, WhatCannotBeSentIsRefusedAtOnce) {
  run([&]() -> Task<void> {
    SessionConfig small;
    small.chunk_max = KiB(64);
    Acceptor listening = acceptor(small);
    Pair p = co_await pair(listening);
    EXPECT_EQ(p.client->chunk_max(), KiB(64));
    EXPECT_EQ(co_await error_of(send_size(p.client, 64 * 1024 + 1)), make_error_code(Errc::frame_too_large));
    EXPECT_EQ(co_await error_of(send_size(p.client, 0)), make_error_code(Errc::bad_value));
    p.client->abort({Errc::cancelled, "enough"});
    EXPECT_EQ(co_await error_of(send_size(p.client, 1)), make_error_code(Errc::cancelled));
    EXPECT_EQ(co_await error_of(take_message(p.server)), make_error_code(Errc::cancelled));
    EXPECT_NE(p.server->ended().detail.find("enough"), std::string::npos);
  });
}

TEST_F(Loopback, AConfigurationThatCannotWorkIsNamed) {
  run([&]() -> Task<void> {
    SessionConfig config;
    config.receive_window = MiB(4);
    const std::vector<Endpoint> to(1, Endpoint{asio::ip::address_v4::loopback(), 9});
    try {
      co_await connect(platform_, to, client_identity, config);
      ADD_FAILURE() << "connected";
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), Errc::bad_configuration);
      EXPECT_NE(error.detail().find("receive_window"), std::string::npos) << error.detail();
    }
  });
}

}  // namespace
}  // namespace dwcp::amst
