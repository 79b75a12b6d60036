#include "scenarios/hosts/nat.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>

#include "engine/platform/decorator.hpp"

namespace dwcp::scenarios {
namespace {

class MappedStream final : public platform::StreamDecorator, public std::enable_shared_from_this<MappedStream> {
 public:
  MappedStream(platform::Stream stream, platform::Platform& clock, const Nat& nat)
      : StreamDecorator(std::move(stream)),
        clock_(clock),
        nat_(nat),
        address_(nat.public_address()),
        used_(clock.now()) {}

  void read_some(platform::ReadBuffers into, platform::Handler handler) override {
    const asio::cancellation_slot slot = handler.get_cancellation_slot();
    auto filter = [weak = weak_from_this(), reader = std::move(handler)](ErrorCode error, std::size_t count) mutable {
      if (const auto self = weak.lock(); self && !error && !self->passes())
        return reader(asio::error::connection_reset);
      reader(error, count);
    };
    StreamDecorator::read_some(into,
                               platform::Handler(asio::bind_cancellation_slot(slot, std::move(filter)), executor()));
  }

  void write_some(platform::WriteBuffers from, platform::Handler handler) override {
    if (!passes()) return handler.complete(asio::error::connection_reset);
    StreamDecorator::write_some(from, std::move(handler));
  }

 private:
  bool passes() {
    if (nat_.public_address() != address_ || clock_.now() - used_ > Nat::mapping_timeout) return false;
    used_ = clock_.now();
    return true;
  }

  platform::Platform& clock_;
  const Nat& nat_;
  unsigned address_;
  TimePoint used_;
};

class InsideListener final : public platform::Listener {
 public:
  InsideListener(std::unique_ptr<Listener> inner, const Nat& nat) : inner_(std::move(inner)), nat_(nat) {}
  Task<platform::Stream> accept(Executor lane) override {
    for (;;) {
      platform::Stream stream = co_await inner_->accept(lane);
      if (nat_.is_inside(stream.remote().address)) co_return stream;
    }
  }
  platform::Endpoint local() const override { return inner_->local(); }
  void close() override { inner_->close(); }

 private:
  std::unique_ptr<Listener> inner_;
  const Nat& nat_;
};

class NatPlatform final : public platform::PlatformDecorator {
 public:
  NatPlatform(Platform& inner, Nat nat) : PlatformDecorator(inner), nat_(std::move(nat)) {}

  Task<platform::Stream> connect(platform::Endpoint to, platform::StreamOptions options, Executor on) override {
    platform::Stream stream = co_await PlatformDecorator::connect(to, options, on);
    if (nat_.is_inside(to.address)) co_return stream;
    co_return platform::Stream(std::make_shared<MappedStream>(std::move(stream), *this, nat_));
  }
  std::unique_ptr<platform::Listener> listen(platform::Endpoint at, platform::StreamOptions options) override {
    return std::make_unique<InsideListener>(PlatformDecorator::listen(at, options), nat_);
  }

 private:
  Nat nat_;
};

}  // namespace

std::unique_ptr<platform::Platform> behind_nat(platform::Platform& inner, Nat nat) {
  return std::make_unique<NatPlatform>(inner, std::move(nat));
}

}  // namespace dwcp::scenarios
