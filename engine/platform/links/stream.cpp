#include "engine/platform/links/stream.hpp"

#include <boost/asio/error.hpp>

#include "engine/platform/links/on_cancel.hpp"

namespace dwcp::platform::links {

// Passes the end of a read on. The one below is cancelled by a signal of ours: close() must end it while what was
// written is still on its way.
struct LinkedStream::ReadDone {
  Handler done;
  std::shared_ptr<Reading> reading;

  using executor_type = Executor;
  using cancellation_slot_type = asio::cancellation_slot;
  executor_type get_executor() const noexcept { return done.get_executor(); }
  cancellation_slot_type get_cancellation_slot() const noexcept { return reading->cancel.slot(); }
  void operator()(const ErrorCode& error, std::size_t count) {
    reading->heard = true;
    done.disconnect();
    done(error, count);
  }
};

LinkedStream::LinkedStream(std::shared_ptr<Host> host, Stream below, std::shared_ptr<Link> link)
    : host_(std::move(host)),
      executor_(below.get_executor()),
      below_(std::move(below)),
      began_here_(true),
      searched_(true),
      sender_(std::make_shared<Sender>(host_->platform(), below_, std::move(link))) {
  host_->network().enter(Transport::stream, below_.local(), host_->name());
}

LinkedStream::LinkedStream(std::shared_ptr<Host> host, Stream below)
    : host_(std::move(host)),
      executor_(below.get_executor()),
      below_(std::move(below)),
      began_here_(false),
      searched_(false) {}

LinkedStream::~LinkedStream() { close(); }

Sender* LinkedStream::sender() const {
  if (!searched_) {
    if (auto link = host_->link_to(Transport::stream, below_.remote()))
      sender_ = std::make_shared<Sender>(host_->platform(), below_, std::move(link));
    searched_ = sender_ || reading_->heard;
  }
  return sender_.get();
}

void LinkedStream::read_some(ReadBuffers buffers, Handler handler) {
  if (closed_) return handler.complete(asio::error::bad_descriptor);
  on_cancel(handler, [reading = reading_] { reading->cancel.emit(asio::cancellation_type::terminal); });
  below_.async_read_some(buffers, ReadDone{std::move(handler), reading_});
}

void LinkedStream::write_some(WriteBuffers buffers, Handler handler) {
  if (closed_) return handler.complete(asio::error::bad_descriptor);
  if (Sender* over_link = sender())
    over_link->write(buffers, std::move(handler));
  else
    below_.async_write_some(buffers, std::move(handler));
}

void LinkedStream::shutdown_send() {
  if (closed_) return;
  if (Sender* over_link = sender())
    over_link->end();
  else
    below_.shutdown_send();
}

void LinkedStream::close() {
  if (std::exchange(closed_, true)) return;
  if (began_here_) host_->network().leave(Transport::stream, below_.local());
  if (!sender_) return below_.close();
  reading_->cancel.emit(asio::cancellation_type::terminal);
  reading_->cancel.slot().clear();  // from here on, only the sender uses the connection below
  sender_->close();
}

void LinkedStream::set_congestion(CongestionControl wanted) {
  if (Sender* over_link = sender())
    over_link->set_congestion(wanted);
  else
    below_.set_congestion(wanted);
}

PathSample LinkedStream::path_sample() const {
  if (closed_) return {};
  Sender* const over_link = sender();
  return over_link ? over_link->path() : below_.path_sample();
}

}  // namespace dwcp::platform::links
