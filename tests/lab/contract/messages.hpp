// The messages between a RemotePort and its server. Each call has a connection of its own, so none waits for another.
#pragma once

#include <boost/asio/local/stream_protocol.hpp>

#include "engine/migration/hypervisor.hpp"

namespace dwcp::contract {

using Local = asio::local::stream_protocol;
// A request is {call, guest, arguments...}. A reply is {"ok", results...} or {"error", code, kind, detail}.
using Message = std::vector<std::string>;

ByteVector encode(const Message& message);
Task<void> send_message(Local::socket& socket, Message message);
Task<Message> receive_message(Local::socket& socket);

void append(Message& message, const migration::GuestInfo& guest);
migration::GuestInfo guest_in(const Message& message, std::size_t at);
// Only the options that the contract uses.
void append(Message& message, const migration::GuestOffer& offer);
migration::GuestOffer offer_in(const Message& message, std::size_t at);

// A connection that carries one pipe, after the request "pipe".
class SocketPipe final : public migration::Pipe {
 public:
  SocketPipe(Local::socket socket, std::uint8_t purpose) : socket_(std::move(socket)), purpose_(purpose) {}
  std::uint8_t purpose() const override { return purpose_; }
  Task<std::size_t> read_some(MutableByteSpan into) override;
  Task<void> write(ByteSpan bytes) override;
  Task<void> end() override;

 private:
  Local::socket socket_;
  std::uint8_t purpose_;
};

}  // namespace dwcp::contract
