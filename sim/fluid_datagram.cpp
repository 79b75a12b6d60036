#include "sim/fluid_datagram.hpp"

#include "sim/addresses.hpp"
#include "sim/cancel.hpp"
#include "sim/datagram.hpp"

namespace dwcp::sim {
namespace {

class FluidDatagram final : public platform::DatagramBackend, private Operation {
 public:
  FluidDatagram(Context& context, flow::Host& host, const platform::Endpoint& at)
      : Operation(context), host_(host), local_(at) {
    const auto enqueue = [this](flow::Address from, ByteVector message) {
      if (queued_ + message.size() > Datagram::receive_buffer.value) return;
      queued_ += message.size();
      queue_.emplace_back(from, std::move(message));
      try_receive();
    };
    if (!host.bind(address(at), enqueue))
      throw boost::system::system_error(asio::error::address_in_use, "datagrams on " + to_string(at));
  }
  ~FluidDatagram() override { close(); }

  Executor executor() const override { return context_.executor(); }
  platform::Endpoint local() const override { return local_; }

  void receive(platform::ReadBuffers buffers, platform::Endpoint& from, platform::Handler handler) override {
    if (context_.dead()) return handler.drop();
    if (closed_ || receiver_)
      return handler.complete(closed_ ? asio::error::bad_descriptor : asio::error::already_started);
    buffers_ = buffers;
    from_ = &from;
    receiver_ = std::move(handler);
    on_cancel(receiver_, [this] { std::exchange(receiver_, {}).complete(asio::error::operation_aborted); });
    try_receive();
  }

  void send(platform::WriteBuffers buffers, const platform::Endpoint& to, platform::Handler handler) override {
    if (context_.dead()) return handler.drop();
    if (closed_) return handler.complete(asio::error::bad_descriptor);
    FieldWriter message;
    for (const auto& buffer : buffers) message.put_bytes({static_cast<const std::byte*>(buffer.data()), buffer.size()});
    const std::size_t size = message.size();
    if (size > Datagram::message_size_max) return handler.complete(asio::error::message_size);
    if (!host_.send(address(local_), address(to), message.take()))
      return handler.complete(asio::error::network_unreachable);
    handler.complete({}, size);
  }

  void close() override {
    if (!std::exchange(closed_, true)) host_.unbind(local_.port);
    if (receiver_) std::exchange(receiver_, {}).complete(asio::error::operation_aborted);
  }

 private:
  static flow::Address address(const platform::Endpoint& at) { return {to_ns3(at).GetIpv4().Get(), at.port}; }

  void disconnect() override { receiver_.disconnect(); }
  void abandon() override {
    platform::Handler dropped = std::exchange(receiver_, {});
    close();
    dropped.drop();
  }

  void try_receive() {
    if (!receiver_ || queue_.empty()) return;
    const auto& [from, message] = queue_.front();
    *from_ = to_endpoint(ns3::Ipv4Address(from.ip), from.port);
    std::size_t count = 0;
    for (const auto& buffer : buffers_)
      count += asio::buffer_copy(buffer, asio::buffer(message.data(), message.size()) + count);
    queued_ -= message.size();
    queue_.pop_front();
    std::exchange(receiver_, {}).complete({}, count);
  }

  flow::Host& host_;
  const platform::Endpoint local_;
  std::deque<std::pair<flow::Address, ByteVector>> queue_;
  std::size_t queued_ = 0;  // bytes
  platform::Handler receiver_;
  platform::ReadBuffers buffers_;
  platform::Endpoint* from_ = nullptr;
  bool closed_ = false;
};

}  // namespace

platform::Datagram fluid_datagram(Context& context, flow::Host& host, const platform::Endpoint& at) {
  return platform::Datagram(std::make_shared<FluidDatagram>(context, host, at));
}

}  // namespace dwcp::sim
