// libFuzzer target: any bytes as both sides of an NBD handshake, with a server that closes connections.
// An input holds the size of a read, the offsets at which three connections close, the length of the client's bytes,
// those bytes, and the server's. This file replaces sockets.cpp, so the server is in memory.
#include <algorithm>
#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>

#include "hypervisor/libvirt/relay/nbd_handshake.hpp"
#include "hypervisor/libvirt/relay/nbd_protocol.hpp"
#include "tests/fuzz/examples.hpp"

namespace dwcp::libvirt {
namespace {

constexpr std::size_t cuts_at = 1, cut_count = 3, length_at = cuts_at + cut_count, header_size = length_at + 2;

void require(bool holds) {
  if (!holds) std::abort();
}

void append_to(ByteVector& whole, ByteSpan part) { whole.insert(whole.end(), part.begin(), part.end()); }

// Sends its script in pieces, and keeps what it receives.
struct Peer {
  ByteSpan take(std::size_t most) {
    const ByteSpan taken = unsent.first(std::min({most, piece, unsent.size()}));
    unsent = unsent.subspan(taken.size());
    return taken;
  }

  ByteSpan unsent;
  std::size_t piece = 1;
  ByteVector received;
};

struct Client final : migration::Pipe {
  std::uint8_t purpose() const override { return 0; }
  Task<std::size_t> read_some(MutableByteSpan) override { std::abort(); }
  Task<Slice> take() override { co_return Slice::copy_of(peer.take(peer.piece)); }
  Task<void> write(ByteSpan bytes) override { co_return append_to(peer.received, bytes); }
  Task<void> end() override {
    ended = true;
    co_return;
  }

  Peer peer;
  bool ended = false;
};

struct Server final : Socket {
  using Socket::Socket;
  Peer peer;
};

struct Handshake {
  Task<std::shared_ptr<Socket>> connect() {
    ByteSpan script = replies;
    if (!cuts.empty()) {
      script = script.first(std::min(script.size(), std::to_integer<std::size_t>(cuts.front())));
      cuts = cuts.subspan(1);
    }
    server = std::make_shared<Server>(*executor);
    server->peer = {script, client.peer.piece, {}};
    co_return server;
  }

  Task<void> run() {
    executor = co_await asio::this_coro::executor;
    const ConnectToServer connect_to_server = [this] { return connect(); };
    try {
      const auto last = co_await relay_nbd_handshake(client, connect_to_server);
      require(last == server);
    } catch (const Error& error) {
      failure = error.code();
    }
  }

  ByteSpan replies, cuts;
  Client client;
  std::optional<Executor> executor;
  std::shared_ptr<Server> server;  // the last connection
  ErrorCode failure;
};

// Returns the failure, and what the client received.
std::pair<ErrorCode, ByteVector> shake_hands(ByteSpan requests, ByteSpan replies, std::size_t piece, ByteSpan cuts) {
  static asio::io_context context;
  Handshake handshake;
  handshake.replies = replies;
  handshake.cuts = cuts;
  handshake.client.peer = {requests, piece, {}};
  asio::co_spawn(context, handshake.run(), [](const std::exception_ptr& error) {
    if (error) std::rethrow_exception(error);
  });
  context.restart();
  context.run();

  const Peer &client = handshake.client.peer, &server = handshake.server->peer;
  require(handshake.client.ended == handshake.failure.failed());
  require(client.received.size() <= replies.size());
  require(std::ranges::equal(client.received, replies.first(client.received.size())));
  if (!handshake.failure) {
    // With what remains for relay(), each side gets every byte of the other once.
    ByteVector forwarded = server.received;
    append_to(forwarded, client.unsent);
    require(std::ranges::equal(forwarded, requests));
    require(server.unsent.data() == replies.data() + client.received.size());
  }
  return {handshake.failure, client.received};
}

std::vector<ByteVector> examples() {
  ByteVector requests(nbd::word), replies(nbd::greeting_size);
  const auto add_option = [&](std::uint32_t option, std::uint32_t length) {
    ByteVector message(nbd::option_header + length);
    store_be(message.data(), nbd::option_magic);
    store_be(message.data() + nbd::option_at, option);
    store_be(message.data() + nbd::option_length_at, length);
    append_to(requests, message);
  };
  const auto add_reply = [&](std::uint32_t type, std::uint32_t length) {
    ByteVector message(nbd::option_reply_header + length);
    store_be(message.data() + nbd::option_reply_type_at, type);
    store_be(message.data() + nbd::option_reply_length_at, length);
    append_to(replies, message);
  };
  constexpr std::uint32_t extended_headers = 11, export_info = 3;
  add_option(extended_headers, 0);
  add_reply(nbd::option_error | 1, 6);
  add_option(nbd::option_go, 13);
  add_reply(export_info, 12);
  add_reply(nbd::option_ack, 0);

  ByteVector input = {std::byte{4}, std::byte{9}, std::byte{30}, std::byte{70}, std::byte{0}, std::byte{0}};
  store_be(input.data() + length_at, static_cast<std::uint16_t>(requests.size()));
  append_to(input, requests);
  append_to(input, replies);
  return {input};
}

}  // namespace

Task<std::size_t> read_some(Socket& socket, MutableByteSpan into) {
  const ByteSpan taken = static_cast<Server&>(socket).peer.take(into.size());
  std::ranges::copy(taken, into.begin());
  co_return taken.size();
}

Task<void> write_all(Socket& socket, ByteSpan bytes) {
  co_return append_to(static_cast<Server&>(socket).peer.received, bytes);
}

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzz::write_examples_if_asked(*argc, *argv, examples);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size < header_size) return 0;
  const ByteSpan input = std::as_bytes(std::span(data, size)), scripts = input.subspan(header_size);
  const std::size_t length = std::min<std::size_t>(load_be<std::uint16_t>(input.data() + length_at), scripts.size());
  const ByteSpan requests = scripts.first(length), replies = scripts.subspan(length);
  const auto undisturbed = shake_hands(requests, replies, size, {});
  const auto disturbed = shake_hands(requests, replies, data[0] + 1U, input.subspan(cuts_at, cut_count));
  require(disturbed.second == undisturbed.second && disturbed.first.failed() == undisturbed.first.failed());
  return 0;
}

}  // namespace dwcp::libvirt
