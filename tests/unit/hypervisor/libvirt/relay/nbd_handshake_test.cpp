// The NBD handshake with a server that closes connections.
#include "hypervisor/libvirt/relay/nbd_handshake.hpp"

#include <sys/socket.h>

#include <boost/asio/basic_stream_socket.hpp>

#include "hypervisor/libvirt/relay/nbd_protocol.hpp"
#include "tests/fuzz/libvirt/check.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

ByteVector concatenated(std::initializer_list<ByteVector> parts) {
  ByteVector whole;
  for (const ByteVector& part : parts) whole.insert(whole.end(), part.begin(), part.end());
  return whole;
}

ByteVector prefix_of(ByteVector bytes, std::size_t size) {
  bytes.resize(size);
  return bytes;
}

ByteVector option_reply(std::uint32_t type, std::uint32_t length = 0) {
  ByteVector reply(nbd::option_reply_header + length, std::byte{9});
  store_be(reply.data() + nbd::option_reply_type_at, type);
  store_be(reply.data() + nbd::option_reply_length_at, length);
  return reply;
}

// Sends its bytes five at a time.
class ScriptedNbdClient final : public migration::Pipe {
 public:
  std::uint8_t purpose() const override { return 0; }
  Task<std::size_t> read_some(MutableByteSpan into) override {
    const std::size_t count = std::min<std::size_t>(5, unsent.size());
    std::copy_n(unsent.begin(), count, into.begin());
    unsent.erase(unsent.begin(), unsent.begin() + static_cast<std::ptrdiff_t>(count));
    co_return count;
  }
  Task<void> write(ByteSpan bytes) override {
    received.insert(received.end(), bytes.begin(), bytes.end());
    co_return;
  }
  Task<void> end() override {
    ended = true;
    co_return;
  }

  ByteVector unsent, received;
  bool ended = false;
};

class NbdHandshakeTest : public platform::native::NativeTest {
 protected:
  // The server sends one of `scripts` on each connection, the last one repeatedly, and then closes it.
  ErrorCode shake_hands(const ByteVector& requests, std::vector<ByteVector> scripts) {
    client_ = {};
    client_.unsent = requests;
    scripts_ = std::move(scripts);
    connections_ = 0;
    ErrorCode failure;
    const ConnectToServer connect = [this] { return open_connection(); };
    run([&]() -> Task<void> { failure = co_await platform::native::error_of(relay_nbd_handshake(client_, connect)); });
    return failure;
  }

  // What the last connection received, followed by what remains for relay().
  ByteVector forwarded() {
    ByteVector bytes(server_->available());
    if (!bytes.empty()) server_->read_some(asio::buffer(bytes));
    return concatenated({bytes, client_.unsent});
  }

  Task<std::shared_ptr<Socket>> open_connection() {
    int ends[2];
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends), 0);
    server_.emplace(platform_.control(), asio::local::stream_protocol(), ends[1]);
    const ByteVector& script = scripts_[std::min(connections_++, scripts_.size() - 1)];
    EXPECT_EQ(::send(ends[1], script.data(), script.size(), 0), static_cast<ssize_t>(script.size()));
    server_->shutdown(Socket::shutdown_send);
    co_return std::make_shared<Socket>(platform_.control(), asio::local::stream_protocol(), ends[0]);
  }

  static constexpr std::uint32_t structured_replies = 8, extended_headers = 11, export_info = 3;
  const ByteVector flags_ = ByteVector(nbd::word), greeting_ = ByteVector(nbd::greeting_size, std::byte{7});
  const ByteVector requests_ =
      concatenated({flags_, testing::nbd_option(extended_headers), testing::nbd_option(structured_replies),
                    testing::nbd_option(nbd::option_go, ByteVector(13)), testing::nbd_request({.type = nbd::flush})});
  const ByteVector replies_ =
      concatenated({greeting_, option_reply(nbd::option_error | 1, 6), option_reply(nbd::option_ack),
                    option_reply(export_info, 12), option_reply(nbd::option_ack)});
  ScriptedNbdClient client_;
  std::vector<ByteVector> scripts_;
  std::size_t connections_ = 0;
  std::optional<Socket> server_;
};

TEST_F(NbdHandshakeTest, ClientDoesNotNoticeAConnectionThatClosesAtAnyByte) {
  for (std::size_t size = 0; size <= replies_.size(); ++size) {
    SCOPED_TRACE(size);
    ASSERT_FALSE(shake_hands(requests_, {prefix_of(replies_, size), replies_}));
    EXPECT_EQ(connections_, size < replies_.size() ? 2U : 1U);
    EXPECT_EQ(client_.received, replies_);
    EXPECT_EQ(forwarded(), requests_);
  }
}

TEST_F(NbdHandshakeTest, ForwardsEverythingOfAClientThatEndsAtAnyByte) {
  for (std::size_t size = 0; size < requests_.size(); ++size) {
    ASSERT_FALSE(shake_hands(prefix_of(requests_, size), {replies_})) << size;
    EXPECT_EQ(forwarded(), prefix_of(requests_, size));
  }
}

TEST_F(NbdHandshakeTest, LeavesToTheRelayWhatCannotBeReplayed) {
  ByteVector oversized = testing::nbd_option(nbd::option_go);
  store_be(oversized.data() + nbd::option_length_at, ~std::uint32_t{0});
  for (const ByteVector& message : {testing::nbd_option(nbd::option_export_name, ByteVector(3)),
                                    testing::nbd_option(nbd::option_start_tls), oversized, ByteVector(40)}) {
    const ByteVector requests = concatenated({flags_, message});
    ASSERT_FALSE(shake_hands(requests, {greeting_}));
    EXPECT_EQ(client_.received, greeting_);
    EXPECT_EQ(forwarded(), requests);
  }
}

TEST_F(NbdHandshakeTest, EndsTheClientIfTheServerKeepsClosing) {
  EXPECT_EQ(shake_hands(requests_, {greeting_}), Errc::hypervisor_failed);
  EXPECT_EQ(connections_, 4U);
  EXPECT_TRUE(client_.ended);
}

TEST_F(NbdHandshakeTest, RefusesAReplayWithAnotherAnswer) {
  ByteVector other = replies_;
  other[3] = std::byte{1};
  EXPECT_EQ(shake_hands(requests_, {greeting_, other}), Errc::hypervisor_failed);
  EXPECT_EQ(client_.received, greeting_);
}

TEST_F(NbdHandshakeTest, RefusesAnOversizedReply) {
  ByteVector reply = option_reply(export_info);
  store_be(reply.data() + nbd::option_reply_length_at, ~std::uint32_t{0});
  EXPECT_EQ(shake_hands(requests_, {concatenated({greeting_, reply})}), Errc::protocol_error);
}

}  // namespace
}  // namespace dwcp::libvirt
