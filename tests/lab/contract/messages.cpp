#include "tests/lab/contract/messages.hpp"

#include <boost/asio/read.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

namespace dwcp::contract {
namespace {

constexpr std::size_t guest_fields = 4;

Task<std::uint32_t> receive_size(Local::socket& socket) {
  ByteVector bytes(sizeof(std::uint32_t));
  co_await asio::async_read(socket, asio::buffer(bytes), asio::use_awaitable);
  co_return FieldReader(bytes).get<std::uint32_t>();
}

}  // namespace

ByteVector encode(const Message& message) {
  FieldWriter out;
  out.put(static_cast<std::uint32_t>(message.size()));
  for (const std::string& field : message)
    out.put(static_cast<std::uint32_t>(field.size())).put_bytes(std::as_bytes(std::span(field)));
  return out.take();
}

Task<void> send_message(Local::socket& socket, Message message) {
  const ByteVector bytes = encode(message);
  co_await asio::async_write(socket, asio::buffer(bytes), asio::use_awaitable);
}

Task<Message> receive_message(Local::socket& socket) {
  const std::uint32_t fields = co_await receive_size(socket);
  Message message(fields);
  for (std::string& field : message) {
    const std::uint32_t size = co_await receive_size(socket);
    field.resize(size);
    co_await asio::async_read(socket, asio::buffer(field), asio::use_awaitable);
  }
  co_return message;
}

void append(Message& message, const migration::GuestInfo& guest) {
  message.insert(message.end(), {std::to_string(static_cast<int>(guest.state)), std::to_string(guest.memory.value),
                                 std::to_string(guest.vcpus), guest.uuid});
}

migration::GuestInfo guest_in(const Message& message, std::size_t at) {
  return {.state = static_cast<migration::GuestState>(std::stoi(message.at(at))),
          .memory = Bytes(std::stoull(message.at(at + 1))),
          .vcpus = static_cast<unsigned>(std::stoul(message.at(at + 2))),
          .uuid = message.at(at + 3)};
}

void append(Message& message, const migration::GuestOffer& offer) {
  append(message, offer.guest);
  message.insert(message.end(), {offer.options.copy_disks ? "copy" : "", std::to_string(offer.options.downtime.count()),
                                 offer.options.staged ? "staged" : "", offer.description});
}

migration::GuestOffer offer_in(const Message& message, std::size_t at) {
  const std::size_t rest = at + guest_fields;
  return {.guest = guest_in(message, at),
          .options = {.copy_disks = !message.at(rest).empty(),
                      .downtime = Duration(std::stoll(message.at(rest + 1))),
                      .staged = !message.at(rest + 2).empty()},
          .description = message.at(rest + 3)};
}

Task<std::size_t> SocketPipe::read_some(MutableByteSpan into) {
  ErrorCode error;
  const std::size_t count = co_await socket_.async_read_some(asio::buffer(into.data(), into.size()),
                                                             asio::redirect_error(asio::use_awaitable, error));
  if (error && error != asio::error::eof) throw boost::system::system_error(error);
  co_return count;
}

Task<void> SocketPipe::write(ByteSpan bytes) {
  co_await asio::async_write(socket_, asio::buffer(bytes.data(), bytes.size()), asio::use_awaitable);
}

Task<void> SocketPipe::end() {
  socket_.shutdown(Local::socket::shutdown_send);
  co_return;
}

}  // namespace dwcp::contract
