#include "engine/api/transport_channel.hpp"

#include "engine/platform/crossing.hpp"

namespace dwcp::api {
namespace {

Task<std::size_t> read_on_lane(std::shared_ptr<amst::Transport> transport, MutableByteSpan into) {
  std::size_t count = 0;
  try {
    const platform::ReadBuffers buffers(asio::buffer(into.data(), into.size()));
    count = co_await transport->read_some(buffers);
  } catch (const boost::system::system_error& error) {
    if (error.code() != asio::error::eof) throw;
  }
  co_return count;
}

Task<void> write_on_lane(std::shared_ptr<amst::Transport> transport, platform::WriteBuffers from) {
  amst::ByteCounter uncounted{0};
  const std::vector<asio::const_buffer> all(from.begin(), from.end());
  co_await amst::write_all(*transport, all, uncounted);
}

class TransportChannel final : public ByteChannel {
 public:
  explicit TransportChannel(std::shared_ptr<amst::Transport> transport) : transport_(std::move(transport)) {}
  Task<std::size_t> read_some(MutableByteSpan into) override {
    return platform::on(transport_->executor(), read_on_lane(transport_, into));
  }
  Task<void> write(platform::WriteBuffers from) override {
    return platform::on(transport_->executor(), write_on_lane(transport_, from));
  }
  void end() override {
    asio::post(transport_->executor(), [transport = transport_] { transport->shutdown_send(); });
  }
  void close() override {
    asio::post(transport_->executor(), [transport = transport_] { transport->close(); });
  }

 private:
  std::shared_ptr<amst::Transport> transport_;
};

}  // namespace

std::shared_ptr<ByteChannel> channel_over(std::shared_ptr<amst::Transport> transport) {
  return std::make_shared<TransportChannel>(std::move(transport));
}

Caller caller_at(const amst::Transport& transport) {
  const security::TlsAgreement& agreement = *transport.agreement();
  return {.name = agreement.peer.node.text,
          .from = to_string(transport.remote()),
          .role = agreement.peer_role,
          .invitation = agreement.invitation,
          .certificate = agreement.peer_certificate};
}

}  // namespace dwcp::api
