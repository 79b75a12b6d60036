#include "hypervisor/libvirt/relay/stream_spool.hpp"

#include <sys/socket.h>

#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/post.hpp>

namespace dwcp::libvirt {

StreamSpool::StreamSpool(platform::Platform& platform, std::shared_ptr<Socket> socket)
    : platform_(platform), socket_(std::move(socket)) {}

Executor StreamSpool::executor() const { return socket_->get_executor(); }

Task<std::size_t> StreamSpool::read_some(MutableByteSpan into) {
  unread_since_.reset();
  try {
    std::size_t count = take_spooled(into);
    if (count == 0) count = co_await libvirt::read_some(*socket_, into);
    unread_since_ = platform_.now();
    co_return count;
  } catch (const boost::system::system_error&) {
    unread_since_ = platform_.now();  // the relay cancels a read when it has gathered a piece
    throw;
  }
}

std::size_t StreamSpool::take_spooled(MutableByteSpan into) {
  if (pieces_.empty()) return 0;
  const ByteSpan rest = ByteSpan(pieces_.front()).subspan(taken_);
  const std::size_t count = std::min(into.size(), rest.size());
  std::ranges::copy(rest.first(count), into.begin());
  size_ -= count;
  taken_ += count;
  if (count == rest.size()) {
    pieces_.pop_front();
    taken_ = 0;
  }
  return count;
}

void StreamSpool::absorb(Duration stall) {
  if (!unread_since_ || platform_.now() - *unread_since_ < stall || !socket_->is_open()) return;
  ByteVector piece(step.value);
  std::size_t filled = 0;
  while (filled < piece.size()) {
    const ssize_t count = ::recv(socket_->native_handle(), piece.data() + filled, piece.size() - filled, MSG_DONTWAIT);
    if (count <= 0) break;  // the reader meets the stream's end by itself
    filled += static_cast<std::size_t>(count);
  }
  if (filled == 0) return;
  piece.resize(filled);
  piece.shrink_to_fit();
  pieces_.push_back(std::move(piece));
  size_ += filled;
}

void StreamSpool::set_guard(const StreamGuard* guard) {
  if (const auto lease = std::exchange(lease_, nullptr)) lease->waive();
  try {
    if (guard && socket_->is_open()) lease_ = guard->lease(socket_->native_handle());
  } catch (const Error& error) {
    asio::post(platform_.control(), [&platform = platform_, reason = error.detail()] {
      platform.record("libvirt.guard_failed", {{"reason", reason}});
    });
  }
}

void StreamSpools::set_guard(const std::shared_ptr<const StreamGuard>& guard) {
  if (std::exchange(is_guarded_, guard != nullptr) == (guard != nullptr)) return;
  for (const auto& weak : spools_)
    if (const auto spool = weak.lock())
      asio::post(spool->executor(), [spool, guard] { spool->set_guard(guard.get()); });
}

std::shared_ptr<StreamSpool> StreamSpools::add(std::shared_ptr<Socket> socket) {
  auto spool = std::make_shared<StreamSpool>(platform_, std::move(socket));
  spools_.push_back(spool);
  return spool;
}

void StreamSpools::absorb() {
  if (is_full() && !std::exchange(reported_full_, true))
    platform_.record("libvirt.spool_failed",
                     {{"reason", "the buffer of a stalled stream is full; QEMU blocks the guest"}});
  if (is_full()) return;
  for (const auto& weak : spools_)
    if (const auto spool = weak.lock())
      asio::post(spool->executor(), [spool, stall = limits_.stall] { spool->absorb(stall); });
}

Bytes StreamSpools::size() const {
  Bytes sum(0);
  for (const auto& weak : spools_)
    if (const auto spool = weak.lock()) sum += spool->size();
  return sum;
}

}  // namespace dwcp::libvirt
