#include "sim/charged_stream.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include "sim/timer.hpp"

namespace dwcp::sim {
namespace {

// CPU seconds per GB of a pass-through migration under TLS (bench/migration/control-thread).
constexpr double lane_cost = 1.66, control_cost = 0.074;

class ChargedStream final : public platform::StreamBackend {
 public:
  ChargedStream(platform::Stream stream, Context& context, Compute& compute)
      : stream_(std::move(stream)),
        compute_(compute),
        reading_(std::make_shared<Timer>(context, stream_.get_executor())),
        writing_(std::make_shared<Timer>(context, stream_.get_executor())) {}

  Executor executor() const override { return stream_.get_executor(); }
  void read_some(platform::ReadBuffers into, platform::Handler handler) override {
    stream_.async_read_some(into, delayed(reading_, std::move(handler)));
  }
  void write_some(platform::WriteBuffers from, platform::Handler handler) override {
    stream_.async_write_some(from, delayed(writing_, std::move(handler)));
  }
  void set_receive_low_water(std::size_t bytes) override { stream_.set_receive_low_water(bytes); }
  void shutdown_send() override { stream_.shutdown_send(); }
  void close() override { stream_.close(); }
  void set_congestion(platform::CongestionControl wanted) override { stream_.set_congestion(wanted); }
  platform::Endpoint local() const override { return stream_.local(); }
  platform::Endpoint remote() const override { return stream_.remote(); }
  platform::PathSample path_sample() const override { return stream_.path_sample(); }

 private:
  // The bytes have moved by then, so the delay cannot be cancelled.
  platform::Handler delayed(std::weak_ptr<Timer> weak, platform::Handler handler) {
    const auto slot = handler.get_cancellation_slot();
    auto done = [weak = std::move(weak), &compute = compute_, handler = std::move(handler)](ErrorCode error,
                                                                                            std::size_t count) mutable {
      const auto timer = weak.lock();
      if (error || !timer) return handler(error, count);
      const double gigabytes = static_cast<double>(count) / 1e9;
      timer->expires_at(compute.reserve(from_seconds(gigabytes * lane_cost), from_seconds(gigabytes * control_cost)));
      auto finish = [count, handler = std::move(handler)](ErrorCode, std::size_t) mutable { handler({}, count); };
      timer->wait(platform::Handler(std::move(finish), timer->executor()));
    };
    return {asio::bind_cancellation_slot(slot, std::move(done)), executor()};
  }

  platform::Stream stream_;
  Compute& compute_;
  const std::shared_ptr<Timer> reading_, writing_;
};

class ChargedListener final : public platform::Listener {
 public:
  ChargedListener(std::unique_ptr<Listener> listener, Context& context, Compute& compute)
      : listener_(std::move(listener)), context_(context), compute_(compute) {}

  Task<platform::Stream> accept(Executor lane) override {
    platform::Stream stream = co_await listener_->accept(lane);
    co_return charged(std::move(stream), context_, compute_);
  }
  platform::Endpoint local() const override { return listener_->local(); }
  void close() override { listener_->close(); }

 private:
  const std::unique_ptr<Listener> listener_;
  Context& context_;
  Compute& compute_;
};

}  // namespace

platform::Stream charged(platform::Stream stream, Context& context, Compute& compute) {
  return platform::Stream(std::make_shared<ChargedStream>(std::move(stream), context, compute));
}

std::unique_ptr<platform::Listener> charged(std::unique_ptr<platform::Listener> listener, Context& context,
                                            Compute& compute) {
  return std::make_unique<ChargedListener>(std::move(listener), context, compute);
}

}  // namespace dwcp::sim
