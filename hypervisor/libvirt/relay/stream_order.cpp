#include "hypervisor/libvirt/relay/stream_order.hpp"

#include <boost/asio/basic_stream_socket.hpp>

namespace dwcp::libvirt {
namespace {

// All but give() is the pipe's.
class Ordered : public migration::Pipe {
 public:
  Ordered(std::shared_ptr<StreamOrder> order, std::shared_ptr<migration::Pipe> pipe)
      : order_(std::move(order)), pipe_(std::move(pipe)) {}

  std::uint8_t purpose() const override { return pipe_->purpose(); }
  Task<std::size_t> read_some(MutableByteSpan into) override { return pipe_->read_some(into); }
  Task<Slice> take() override { return pipe_->take(); }
  Task<void> write(ByteSpan bytes) override { return give(Slice::copy_of(bytes)); }
  Task<void> end() override { return pipe_->end(); }

 protected:
  const std::shared_ptr<StreamOrder> order_;
  const std::shared_ptr<migration::Pipe> pipe_;
};

}  // namespace

class StreamOrder::Leading final : public Ordered {
 public:
  Leading(std::shared_ptr<StreamOrder> order, std::shared_ptr<migration::Pipe> pipe, std::size_t index)
      : Ordered(std::move(order), std::move(pipe)), index_(index) {}

  Task<void> give(Slice bytes) override {
    const std::size_t count = bytes.size();
    order_->parallel_[index_].read += count;
    co_await pipe_->give(std::move(bytes));
    order_->parallel_[index_].given += count;
    order_->moved_.notify_all();
  }

 private:
  const std::size_t index_;
};

class StreamOrder::Following final : public Ordered {
 public:
  using Ordered::Ordered;

  Task<void> give(Slice bytes) override {
    co_await order_->after_pages();
    co_await pipe_->give(std::move(bytes));
  }
};

std::shared_ptr<migration::Pipe> StreamOrder::leading(const std::shared_ptr<Socket>& socket,
                                                      std::shared_ptr<migration::Pipe> pipe) {
  parallel_.push_back({.socket = socket});
  return std::make_shared<Leading>(shared_from_this(), std::move(pipe), parallel_.size() - 1);
}

std::shared_ptr<migration::Pipe> StreamOrder::following(std::shared_ptr<migration::Pipe> pipe) {
  return std::make_shared<Following>(shared_from_this(), std::move(pipe));
}

// A socket that is gone or broken holds nothing that will be read.
std::uint64_t StreamOrder::Parallel::written() const {
  const auto open = socket.lock();
  ErrorCode ignored;
  return read + (open ? open->available(ignored) : 0);
}

Task<void> StreamOrder::after_pages() {
  std::vector<std::uint64_t> written;
  for (const Parallel& stream : parallel_) written.push_back(stream.written());
  for (std::size_t i = 0; i < written.size(); ++i)
    while (parallel_[i].given < written[i]) {
      const bool moved = co_await moved_.wait_until(platform_.now() + patience);
      if (!moved) co_return;
    }
}

}  // namespace dwcp::libvirt
