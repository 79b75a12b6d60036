#include "hypervisor/libvirt/relay/relay.hpp"

#include <boost/asio/basic_stream_socket.hpp>

#include "engine/platform/buffer_pool.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/relay/stream_spool.hpp"

namespace dwcp::libvirt {
namespace {

constexpr Bytes relay_buffer = KiB(256), relay_buffers = MiB(256);  // each, and all of one connection
constexpr std::byte announcement{1};

// A pause this long ends a piece. In bulk it is most likely QEMU's wait for a CPU; later, waiting is downtime.
constexpr Duration pause_in_bulk = std::chrono::milliseconds(20), pause_near_end = std::chrono::milliseconds(1);

Task<void> fill_piece(StreamSpool& stream, MutableByteSpan into, std::size_t& size, bool& ended) {
  while (size < into.size() && !ended) {
    const std::size_t count = co_await stream.read_some(into.subspan(size));
    ended = count == 0;
    size += count;
  }
}

Task<void> until_unchanged(platform::Platform& platform, const std::size_t& size, Duration pause) {
  for (std::size_t seen = 0; std::exchange(seen, size) != size;) co_await platform::sleep_for(platform, pause);
}

// QEMU's socket holds less than a large piece. Reads on until `into` is full, or QEMU has paused.
// Sets `ended` at the end of the stream: Asio reports that once, and another read could wait forever.
Task<std::size_t> gather(platform::Platform& platform, StreamSpool& stream, MutableByteSpan into, const InBulk* in_bulk,
                         bool& ended) {
  using namespace asio::experimental::awaitable_operators;
  std::size_t size = co_await stream.read_some(into);
  if (size == 0) co_return 0;
  const Duration pause = in_bulk != nullptr && *in_bulk ? pause_in_bulk : pause_near_end;
  const auto first = co_await (shielded(platform::outcome_of(fill_piece(stream, into, size, ended))) ||
                               until_unchanged(platform, size, pause));
  if (const auto* filled = std::get_if<0>(&first); filled && filled->failure) std::rethrow_exception(filled->failure);
  co_return size;
}

}  // namespace

Task<void> alone(platform::Platform& platform, std::string what, Task<void> task) {
  try {
    co_await std::move(task);
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) co_return;
    platform.record("libvirt.task_ended", {{"task", what}, {"reason", error.what()}});
  }
}

Task<void> announce(migration::Pipe& pipe) {
  const ByteVector byte(1, announcement);
  co_await pipe.write(byte);
}

Task<void> take_announcement(migration::Pipe& pipe) {
  ByteVector byte(1);
  const std::size_t count = co_await pipe.read_some(byte);
  if (count != 1 || byte[0] != announcement)
    throw Error(Errc::protocol_error, "a pipe of the peer's hypervisor does not begin with its announcement");
}

Task<void> socket_to_pipe(platform::Platform& platform, std::shared_ptr<Socket> socket,
                          std::shared_ptr<migration::Pipe> pipe, const InBulk* in_bulk,
                          std::shared_ptr<StreamSpool> spool) {
  if (!spool) spool = std::make_shared<StreamSpool>(platform, socket);
  // What was sent is read into again: memory that is in the processor's cache, and that the kernel need not clear.
  std::optional<platform::BufferPool> buffers;
  for (bool ended = false; !ended;) {
    const Bytes piece = pipe->piece_size();
    if (!buffers || buffers->block() < piece) buffers.emplace(platform, socket->get_executor(), piece, relay_buffers);
    platform::Buffer buffer = co_await buffers->acquire();
    const MutableByteSpan room = buffer.bytes().first(piece.value);
    Task<std::size_t> read =
        piece > relay_buffer ? gather(platform, *spool, room, in_bulk, ended) : spool->read_some(room);
    const std::size_t count = co_await std::move(read);
    if (count == 0) break;
    Slice bytes = std::move(buffer).freeze(count);
    // The queue is limited in bytes, so short pieces must not each hold a large block.
    if (buffers->block() > relay_buffer && Bytes(count) < buffers->block() / 4) bytes = Slice::copy_of(bytes.bytes());
    co_await pipe->give(std::move(bytes));
  }
  co_await pipe->end();
}

Task<void> pipe_to_socket(std::shared_ptr<migration::Pipe> pipe, std::shared_ptr<Socket> socket) {
  bool broken = false;
  for (;;) {
    const Slice bytes = co_await pipe->take();
    if (bytes.empty()) break;
    if (broken) continue;
    try {
      co_await write_all(*socket, bytes.bytes());
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      broken = true;
    }
  }
  ErrorCode ignored;
  socket->shutdown(Socket::shutdown_send, ignored);
}

Task<void> relay(platform::Platform& platform, std::shared_ptr<Socket> socket, std::shared_ptr<migration::Pipe> pipe,
                 const InBulk* in_bulk, std::shared_ptr<StreamSpool> spool) {
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    scope.spawn(socket_to_pipe(platform, socket, pipe, in_bulk, spool));
    co_await pipe_to_socket(pipe, socket);
  };
  co_await platform::on(socket->get_executor(), platform::in_scope(platform, std::move(body)));
}

}  // namespace dwcp::libvirt
