#include "engine/amst/tls_transport.hpp"
#include "engine/amst/edge_gate.hpp"
#include "engine/amst/filler_transport.hpp"

#include <algorithm>
#include <optional>

namespace dwcp::amst {
namespace {

constexpr std::size_t record_max = 16 * 1024;          // of plain bytes
constexpr std::size_t dribble_below = 2 * record_max;  // at once

// The end of a direction is not said within TLS: sessions say their goodbyes themselves, so that a connection that was
// cut off never passes for one that ended.
class TlsTransport final : public Transport, public OverStream {
 public:
  TlsTransport(platform::Stream stream, security::TlsChannel channel,
               std::shared_ptr<const security::CredentialStore> store)
      : stream_(std::move(stream)), channel_(std::move(channel)), store_(std::move(store)) {}

  Task<void> shake_hands();

  Executor executor() const override { return stream_.get_executor(); }
  Task<std::size_t> read_some(platform::ReadBuffers into) override;
  Task<std::size_t> write_some(platform::WriteBuffers from) override;
  void expect(std::size_t bytes) override {
    expected_ = bytes;
    if (bytes == 0) stream_.set_receive_low_water(1);
  }
  void shutdown_send() override { stream_.shutdown_send(); }
  void close() override { stream_.close(); }
  platform::Stream& stream() override { return stream_; }
  platform::PathSample path() const override { return stream_.path_sample(); }
  void set_congestion(CongestionControl wanted) override { stream_.set_congestion(wanted); }
  platform::Endpoint local() const override { return stream_.local(); }
  platform::Endpoint remote() const override { return stream_.remote(); }
  const security::TlsAgreement* agreement() const override { return &channel_.agreement(); }
  Keying exported(const char* label) const override { return channel_.exported(label); }

 private:
  void check_trust();
  Task<void> send_records();
  Task<void> receive_records();

  platform::Stream stream_;
  security::TlsChannel channel_;
  std::shared_ptr<const security::CredentialStore> store_;
  std::uint64_t verified_generation_ = 0;
  // Little comes at once: on a slow path each segment would wake us, for nothing until its record is whole. Where much
  // comes at once, telling the kernel would cost more than it saves.
  bool dribbles_ = false;
  std::size_t expected_ = 0;
};

// No byte passes after the peer's certificate is revoked or its CA is removed.
void TlsTransport::check_trust() {
  const std::uint64_t generation = store_->generation();
  if (generation == verified_generation_) return;
  channel_.verify_peer(*store_);
  verified_generation_ = generation;
}

Task<void> TlsTransport::send_records() {
  for (;;) {
    const ByteSpan records = channel_.to_send();
    if (records.empty()) co_return;
    const std::size_t count = co_await stream_.async_write_some(asio::buffer(records.data(), records.size()));
    channel_.sent(count);
  }
}

Task<void> TlsTransport::receive_records() {
  const std::size_t to_come = expected_ - std::min(expected_, record_max);  // most of a record may be here
  stream_.set_receive_low_water(std::max(to_come, dribbles_ ? channel_.missing() : 1));
  const MutableByteSpan room = channel_.room();
  const std::size_t count = co_await stream_.async_read_some(asio::buffer(room.data(), room.size()));
  channel_.received(count);
  dribbles_ = count < dribble_below;
}

Task<void> TlsTransport::shake_hands() {
  for (bool complete = false;;) {
    std::optional<Error> failed;
    try {
      complete = channel_.handshake();
    } catch (const Error& error) {
      failed = error;
    }
    // Also of a failure: the peer is told why.
    co_await send_records();
    if (failed) throw Error(*failed);
    if (complete) co_return check_trust();
    bool ended = false;
    try {
      co_await receive_records();
    } catch (const boost::system::system_error& error) {
      if (error.code() != asio::error::eof && error.code() != asio::error::connection_reset) throw;
      ended = true;
    }
    if (ended)
      throw Error(Errc::unreachable,
                  "the peer closed the connection during the TLS handshake; it may be using plain text");
  }
}

Task<std::size_t> TlsTransport::read_some(platform::ReadBuffers into) {
  for (;;) {
    check_trust();
    if (const std::size_t count = channel_.read(into)) co_return count;
    co_await receive_records();
  }
}

// Returns when the records have been accepted, so that what was written before shutdown_send() comes before the end.
Task<std::size_t> TlsTransport::write_some(platform::WriteBuffers from) {
  for (;;) {
    check_trust();
    const std::size_t count = channel_.write(from);
    co_await send_records();
    if (count > 0) co_return count;
  }
}

}  // namespace

Task<std::shared_ptr<Transport>> secure(platform::Platform& platform, platform::Stream stream, security::Side side,
                                        std::shared_ptr<const Self> self) {
  if (!self->credentials) co_return over_tcp(std::move(stream));
  security::TlsChannel channel(self->credentials->current(), side, platform.wall_time(), self->tls);
  const EdgeGate* gate = edge_gate(platform);
  if (gate != nullptr) channel.accept_edge_hosts();
  const auto transport = std::make_shared<TlsTransport>(std::move(stream), std::move(channel), self->credentials);
  co_await transport->shake_hands();
  if (const auto& peer = transport->agreement()->peer; peer.cluster != self->identity.cluster)
    throw Error(Errc::untrusted, "the peer is " + security::to_uri(peer) + ", of another cluster; expected '" +
                                     self->identity.cluster + "'");
  if (const security::TlsAgreement& tls = *transport->agreement();
      side == security::Side::dialing && tls.peer_role == security::Role::edge &&
      !gate->may_answer(tls.peer.node, transport->remote()))
    throw Error(Errc::untrusted, "edge host '" + tls.peer.node.text + "' is at " + to_string(transport->remote()) +
                                     "; edge hosts are reached only by name");
  co_return transport;
}

Failure check_identity(const Transport& transport, const Identity& claimed) {
  const security::TlsAgreement* agreement = transport.agreement();
  if (!agreement || agreement->peer == security::PeerName(claimed.cluster, claimed.node)) return {};
  return {Errc::untrusted, "the peer claims to be node '" + claimed.node.text + "', but its certificate belongs to " +
                               security::to_uri(agreement->peer)};
}

}  // namespace dwcp::amst
