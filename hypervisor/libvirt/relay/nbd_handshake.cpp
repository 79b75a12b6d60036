#include "hypervisor/libvirt/relay/nbd_handshake.hpp"

#include <boost/asio/basic_stream_socket.hpp>

#include "hypervisor/libvirt/relay/nbd_protocol.hpp"

namespace dwcp::libvirt {
namespace {

class NbdHandshake {
 public:
  NbdHandshake(migration::Pipe& client, ConnectToServer connect) : client_(client), connect_(std::move(connect)) {}

  Task<std::shared_ptr<Socket>> run() {
    server_ = co_await connect_();
    co_await exchange(0, Reply::greeting);
    bool continues = co_await receive(nbd::word);
    if (continues) co_await exchange(nbd::word, Reply::none);  // the client's flags
    while (continues && steps_.size() < steps_max) continues = co_await relay_option();
    co_await send(pending_);
    co_return server_;
  }

 private:
  static constexpr std::size_t steps_max = 32, message_max = 64 * 1024;
  static constexpr unsigned reconnections_max = 3;  // for one step
  enum class Reply { none, greeting, to_option };
  struct Step {
    ByteVector request, reply;
    bool acknowledged = false;
  };

  // Returns whether the handshake continues.
  Task<bool> relay_option() {
    const bool has_header = co_await receive(nbd::option_header);
    if (!has_header || nbd::magic_of(pending_) != nbd::option_magic) co_return false;
    const auto option = load_be<std::uint32_t>(pending_.data() + nbd::option_at);
    const auto length = load_be<std::uint32_t>(pending_.data() + nbd::option_length_at);
    if (option == nbd::option_export_name || option == nbd::option_abort || option == nbd::option_start_tls ||
        length > message_max)
      co_return false;
    const bool whole = co_await receive(nbd::option_header + length);
    if (!whole) co_return false;
    co_await exchange(nbd::option_header + length, Reply::to_option);
    co_return option != nbd::option_go || !steps_.back().acknowledged;
  }

  // Waits until `size` bytes of the client are pending. False at its end.
  Task<bool> receive(std::size_t size) {
    while (pending_.size() < size) {
      const Slice more = co_await client_.take();
      if (more.empty()) co_return false;
      pending_.insert(pending_.end(), more.bytes().begin(), more.bytes().end());
    }
    co_return true;
  }

  // Passes the first `size` pending bytes to the server, and its whole reply to the client.
  Task<void> exchange(std::size_t size, Reply kind) {
    Step step;
    const auto end = pending_.begin() + static_cast<std::ptrdiff_t>(size);
    step.request.assign(pending_.begin(), end);
    pending_.erase(pending_.begin(), end);
    bool answered = co_await ask(step, kind);
    for (unsigned reconnections = 0; !answered; ++reconnections) {
      if (reconnections == reconnections_max)
        throw Error(Errc::hypervisor_failed, "QEMU keeps closing the connection for a disk during the NBD handshake");
      server_ = co_await connect_();
      answered = co_await replay();
      if (answered) answered = co_await ask(step, kind);
    }
    if (!step.reply.empty()) co_await client_.write(step.reply);
    steps_.push_back(std::move(step));
  }

  // This and the functions below return false if the server has closed the connection.
  Task<bool> replay() {
    for (const Step& step : steps_) {
      ByteVector reply;
      bool open = co_await send(step.request);
      if (open) open = co_await append(reply, step.reply.size());
      if (!open) co_return false;
      if (reply != step.reply)
        throw Error(Errc::hypervisor_failed, "QEMU answers a repeated NBD handshake differently");
    }
    co_return true;
  }

  Task<bool> ask(Step& step, Reply kind) {
    step.reply.clear();
    bool open = co_await send(step.request);
    if (open && kind == Reply::greeting) open = co_await append(step.reply, nbd::greeting_size);
    for (bool last = kind != Reply::to_option; open && !last;) {
      const std::size_t at = step.reply.size();
      open = co_await append(step.reply, nbd::option_reply_header);
      if (!open) break;
      const auto type = load_be<std::uint32_t>(step.reply.data() + at + nbd::option_reply_type_at);
      const auto length = load_be<std::uint32_t>(step.reply.data() + at + nbd::option_reply_length_at);
      step.acknowledged = type == nbd::option_ack;
      last = step.acknowledged || (type & nbd::option_error) != 0;
      open = co_await append(step.reply, length);
    }
    co_return open;
  }

  Task<bool> append(ByteVector& reply, std::size_t size) {
    std::size_t filled = reply.size();
    if (filled + size > message_max) throw Error(Errc::protocol_error, "QEMU's reply to an NBD option exceeds 64 KiB");
    reply.resize(filled + size);
    while (filled < reply.size()) {
      const std::size_t count = co_await read_some(*server_, MutableByteSpan(reply).subspan(filled));
      if (count == 0) co_return false;
      filled += count;
    }
    co_return true;
  }

  Task<bool> send(ByteSpan bytes) {
    try {
      co_await write_all(*server_, bytes);
      co_return true;
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      co_return false;
    }
  }

  migration::Pipe& client_;
  ConnectToServer connect_;
  std::shared_ptr<Socket> server_;
  ByteVector pending_;  // from the client
  std::vector<Step> steps_;
};

}  // namespace

Task<std::shared_ptr<Socket>> relay_nbd_handshake(migration::Pipe& client, ConnectToServer connect) {
  NbdHandshake handshake(client, std::move(connect));
  std::exception_ptr failure;
  try {
    co_return co_await handshake.run();
  } catch (const Error&) {
    failure = std::current_exception();
  }
  co_await client.end();  // it has no deadline for the reply
  std::rethrow_exception(failure);
}

}  // namespace dwcp::libvirt
