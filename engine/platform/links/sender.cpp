#include "engine/platform/links/sender.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/error.hpp>

#include "engine/platform/links/on_cancel.hpp"

namespace dwcp::platform::links {
namespace {

constexpr Duration piece_time = std::chrono::milliseconds(1);
constexpr Bytes piece_max = KiB(256), headers{52};  // of a packet: IPv4 20, TCP 20, timestamps 12
constexpr std::size_t spare_max = 16, pieces_at_once = 16;

std::size_t fitting_piece(BitRate rate) {
  return std::clamp(bytes_in(piece_time, rate), packet_payload, piece_max).value;
}

}  // namespace

Sender::Sender(Platform& platform, Stream below, std::shared_ptr<Link> link)
    : platform_(platform),
      below_(std::move(below)),
      link_(std::move(link)),
      piece_size_(fitting_piece(link_->options().rate)),
      meter_(2 * link_->options().delay + below_.path_sample().rtt_smoothed, link_->options().rate),
      timer_(platform.timer(below_.get_executor())),
      write_owner_(platform.timer(below_.get_executor())) {
  write_owner_.expires_at(TimePoint::max());
}

void Sender::write(const WriteBuffers& buffers, Handler handler) {
  const std::scoped_lock guard(lock_);
  if (closed_) return handler.complete(asio::error::bad_descriptor);
  if (ended_) return handler.complete(asio::error::shut_down);
  if (error_) return handler.complete(error_);
  if (!write_.expired()) return handler.complete(asio::error::already_started);
  write_buffers_ = buffers;
  const auto pending = std::make_shared<Handler>(std::move(handler));
  write_ = pending;
  on_cancel(*pending, [self = shared_from_this()] {
    const std::scoped_lock cancelling(self->lock_);
    self->complete_write(asio::error::operation_aborted);
  });
  advance();
  if (*pending) write_owner_.async_wait([pending](const ErrorCode&) {});
}

// The writer's cancellation slot may be cleared only on the writer's executor.
void Sender::complete_write(const ErrorCode& error, std::size_t count) {
  const std::shared_ptr<Handler> pending = std::exchange(write_, {}).lock();
  if (!pending) return;
  write_owner_.cancel();
  const Executor writer = pending->get_executor();
  asio::post(writer, [handler = std::exchange(*pending, {}), error, count]() mutable {
    handler.disconnect();
    handler(error, count);
  });
}

void Sender::end() {
  const std::scoped_lock guard(lock_);
  queue_end();
}

void Sender::queue_end() {
  if (std::exchange(ended_, true) || error_) return;
  Piece last;
  last.ready = platform_.now();
  last.last = true;
  waiting_.push_back(std::move(last));
  advance();
}

void Sender::close() {
  const std::scoped_lock guard(lock_);
  if (std::exchange(closed_, true)) return;
  complete_write(asio::error::operation_aborted);
  if (error_) return let_go();
  gives_up_at_ = platform_.now() + patience;
  queue_end();
  advance();
}

void Sender::set_congestion(CongestionControl wanted) {
  const std::scoped_lock guard(lock_);
  if (wanted != CongestionControl::platform_default && wanted != CongestionControl::by_path) congestion_ = wanted;
}

PathSample Sender::path() {
  const std::scoped_lock guard(lock_);
  meter_.hear(platform_.now());
  PathSample sample = meter_.sample();
  sample.congestion_window =
      std::clamp(bytes_in(sample.rtt_min, link_->options().rate), packet_payload * 10, under_way_max);
  sample.unsent = unsent_;
  sample.congestion = congestion_;
  return sample;
}

// As much of what is to be written as there is room for.
std::size_t Sender::take(TimePoint now) {
  std::size_t taken = 0;
  for (const asio::const_buffer& buffer : write_buffers_) {
    const auto* from = static_cast<const std::byte*>(buffer.data());
    for (std::size_t left = buffer.size(); left > 0;) {
      if (unsent_ >= unsent_max) return taken;
      if (waiting_.empty() || waiting_.back().bytes.size() >= piece_size_) {
        waiting_.emplace_back();
        if (!spare_.empty()) {
          waiting_.back().bytes = std::move(spare_.back());
          spare_.pop_back();
        }
      }
      Piece& piece = waiting_.back();
      const std::size_t count = std::min({left, piece_size_ - piece.bytes.size(), (unsent_max - unsent_).value});
      piece.bytes.insert(piece.bytes.end(), from, from + count);
      piece.ready = now;
      from += count;
      left -= count;
      taken += count;
      unsent_ += Bytes(count);
    }
  }
  return taken;
}

void Sender::try_write(TimePoint now) {
  if (write_.expired()) return;
  if (const std::size_t taken = take(now); taken > 0) complete_write({}, taken);
}

void Sender::advance() {
  if (error_) return;
  const TimePoint now = platform_.now();
  if (now >= gives_up_at_) return fail(asio::error::timed_out);
  meter_.hear(now);
  send(now);
  try_write(now);
  send(now);
  deliver(now);
  wake_for_what_comes();
}

// One piece after the other: the link has one of each connection at a time, so that they share it. A piece that leaves
// late, because nobody woke us in time, leaves as if somebody had.
void Sender::send(TimePoint now) {
  const Duration delay = link_->options().delay;
  while (!waiting_.empty() && left_ <= now && meter_.under_way() < under_way_max) {
    Piece piece = std::move(waiting_.front());
    waiting_.pop_front();
    const std::uint64_t size = piece.bytes.size(), packets = (size + packet_payload.value - 1) / packet_payload.value;
    const std::uint64_t lost = link_->lose(packets);
    const TimePoint begun = std::max(piece.ready, left_);
    left_ = link_->pass(Bytes(size) + headers * packets + (packet_payload + headers) * lost, begun);
    // What is lost is missed a round trip later; all behind it waits for it.
    const Duration repeated = lost > 0 ? 2 * delay : Duration(0);
    arrived_ = piece.arrives = std::max(arrived_, left_ + delay + repeated);
    piece.departure = meter_.leave(now, size, left_ - begun + 2 * delay, waiting_.empty(), packets, lost);
    unsent_ = unsent_ - Bytes(size);
    travelling_.push_back(std::move(piece));
  }
}

void Sender::deliver(TimePoint now) {
  if (delivering_ || travelling_.empty() || travelling_.front().arrives > now) return;
  if (travelling_.front().last) {
    travelling_.pop_front();
    below_.shutdown_send();
    if (closed_) let_go();
    return;
  }
  std::array<asio::const_buffer, pieces_at_once> due;
  std::size_t count = 0;
  for (const Piece& piece : travelling_) {
    if (count == due.size() || piece.arrives > now || piece.last) break;
    due[count++] = asio::buffer(piece.bytes);
  }
  due[0] += front_delivered_;
  delivering_ = true;
  below_.async_write_some(due, [self = shared_from_this()](const ErrorCode& error, std::size_t written) {
    self->delivered(error, written);
  });
}

void Sender::delivered(const ErrorCode& error, std::size_t count) {
  const std::scoped_lock guard(lock_);
  delivering_ = false;
  if (error) return fail(error);
  const TimePoint heard = platform_.now() + link_->options().delay;
  for (front_delivered_ += count; !travelling_.empty() && !travelling_.front().last;) {
    Piece& piece = travelling_.front();
    if (front_delivered_ < piece.bytes.size()) break;
    front_delivered_ -= piece.bytes.size();
    meter_.arrive(piece.departure, heard);
    if (spare_.size() < spare_max) {
      piece.bytes.clear();
      spare_.push_back(std::move(piece.bytes));
    }
    travelling_.pop_front();
  }
  advance();
}

void Sender::wake_for_what_comes() {
  TimePoint next = gives_up_at_;
  if (!waiting_.empty()) next = std::min(next, meter_.under_way() < under_way_max ? left_ : meter_.next());
  if (!travelling_.empty() && !delivering_) next = std::min(next, travelling_.front().arrives);
  if (next >= wakes_at_) return;
  wakes_at_ = next;
  timer_.expires_at(next);
  timer_.async_wait([self = shared_from_this()](const ErrorCode& error) {
    if (error) return;
    const std::scoped_lock guard(self->lock_);
    self->wakes_at_ = TimePoint::max();
    self->advance();
  });
}

void Sender::fail(const ErrorCode& error) {
  error_ = error;
  waiting_.clear();
  travelling_.clear();
  unsent_ = Bytes(0);
  complete_write(error);
  if (closed_) let_go();
}

void Sender::let_go() {
  error_ = asio::error::operation_aborted;
  timer_.cancel();
  below_.close();
}

}  // namespace dwcp::platform::links
