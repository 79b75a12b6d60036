#include "hypervisor/libvirt/relay/lanes.hpp"

#include <sys/socket.h>
#include <atomic>
#include <boost/asio/basic_stream_socket.hpp>
#include "engine/platform/crossing.hpp"

namespace dwcp::libvirt {
namespace {

class LanePipe final : public migration::Pipe {
 public:
  LanePipe(Executor control, std::shared_ptr<Pipe> pipe)
      : control_(std::move(control)),
        pipe_(std::move(pipe)),
        purpose_(pipe_->purpose()),
        piece_size_(pipe_->piece_size()) {}
  // The pipe may hold the last reference to its session.
  ~LanePipe() override {
    asio::post(control_, [pipe = std::move(pipe_)] {});
  }

  std::uint8_t purpose() const override { return purpose_; }
  Bytes piece_size() const override { return piece_size_; }
  Task<void> write(ByteSpan bytes) override { return give(Slice::copy_of(bytes)); }
  Task<void> give(Slice bytes) override { return platform::on(control_, give_on_control(std::move(bytes))); }
  Task<void> end() override { return platform::on(control_, pipe_->end()); }

  Task<Slice> take() override {
    if (unread_.empty()) unread_ = co_await platform::on(control_, pipe_->take());
    co_return std::exchange(unread_, {});
  }
  Task<std::size_t> read_some(MutableByteSpan into) override {
    unread_ = co_await take();
    const std::size_t count = std::min(into.size(), unread_.size());
    std::copy_n(unread_.bytes().begin(), count, into.begin());
    unread_.remove_prefix(count);
    co_return count;
  }

 private:
  Task<void> give_on_control(Slice bytes) {
    co_await pipe_->give(std::move(bytes));
    piece_size_ = pipe_->piece_size();  // the one writer is waiting for this call
  }

  const Executor control_;
  std::shared_ptr<Pipe> pipe_;
  const std::uint8_t purpose_;
  Bytes piece_size_;
  Slice unread_;
};

}  // namespace

std::shared_ptr<Socket> move_to_lane(platform::Platform& platform, std::shared_ptr<Socket> socket) {
  static std::atomic<unsigned> turn = 0;  // of all migrations
  const Executor lane = platform.lane(turn++ % platform.lanes());
  if (lane == platform.control()) return socket;
  return std::make_shared<Socket>(lane, asio::local::stream_protocol(), socket->release());
}

void disconnect(platform::Platform& platform, Socket& socket) {
  ErrorCode ignored;
  ::shutdown(socket.native_handle(), SHUT_RDWR);  // the stream guard may hold a copy
  if (socket.get_executor() == platform.control()) socket.close(ignored);
}

std::shared_ptr<migration::Pipe> lane_view(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe) {
  if (platform.lane(0) == platform.control()) return pipe;
  return std::make_shared<LanePipe>(platform.control(), std::move(pipe));
}

}  // namespace dwcp::libvirt
