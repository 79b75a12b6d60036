#include "engine/edge/tunnel.hpp"

#include <algorithm>
#include <cstring>

#include "engine/edge/link.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/decorator.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::edge {
namespace {

constexpr std::array<unsigned char, 8> tunnel_prefix{1};
constexpr std::uint16_t tunnel_port = 4700;

// A connection's lane is chosen before its purpose is known. Each operation completes on the executor of its handler.
class ReboundStream final : public platform::StreamDecorator {
 public:
  ReboundStream(platform::Stream stream, Executor lane, Endpoint peer)
      : StreamDecorator(std::move(stream)), lane_(std::move(lane)), peer_(std::move(peer)) {}
  Executor executor() const override { return lane_; }
  Endpoint remote() const override { return peer_; }

 private:
  Executor lane_;
  Endpoint peer_;
};

Task<void> accept_one(platform::Platform& platform, platform::Listener& listener, Backlog& backlog) {
  platform::Stream stream = co_await listener.accept(platform.lane(0));
  backlog.add(std::move(stream));
}

Task<void> accept_all(platform::Platform& platform, std::shared_ptr<platform::Listener> listener,
                      std::shared_ptr<Backlog> backlog) {
  for (;;) {
    const std::string failure = co_await failure_of(accept_one(platform, *listener, *backlog));
    if (failure.empty()) continue;
    platform.record("amst.accept_failed", {{"reason", failure}});
    co_await platform::sleep_for(platform, redial_min);
  }
}

class BacklogListener final : public platform::Listener {
 public:
  BacklogListener(platform::Platform& platform, std::shared_ptr<Listener> inner, std::shared_ptr<Backlog> backlog)
      : inner_(std::move(inner)), backlog_(std::move(backlog)), scope_(platform, platform.control()) {
    scope_.spawn(accept_all(platform, inner_, backlog_));
  }
  Task<platform::Stream> accept(Executor lane) override { return backlog_->take(std::move(lane)); }
  Endpoint local() const override { return inner_->local(); }
  void close() override {
    scope_.cancel();
    inner_->close();
    backlog_->close();
  }

 private:
  std::shared_ptr<Listener> inner_;
  std::shared_ptr<Backlog> backlog_;
  platform::Scope scope_;
};

}  // namespace

Endpoint tunnel_address(const std::string& edge) {
  asio::ip::address_v6::bytes_type bytes{};
  std::memcpy(bytes.data(), security::sha256_of(as_bytes(edge)).data(), bytes.size());
  std::ranges::copy(tunnel_prefix, bytes.begin());
  return {asio::ip::address_v6(bytes), tunnel_port};
}

bool is_tunnel(const Endpoint& at) {
  return at.address.is_v6() &&
         std::equal(tunnel_prefix.begin(), tunnel_prefix.end(), at.address.to_v6().to_bytes().begin());
}

platform::Stream rebind(platform::Stream stream, Executor lane, Endpoint remote) {
  return platform::Stream(std::make_shared<ReboundStream>(std::move(stream), std::move(lane), std::move(remote)));
}

void Backlog::add(platform::Stream stream) {
  if (closed_ || waiting_.size() >= size_max) return;
  waiting_.push_back(std::move(stream));
  changed_.notify_all();
  if (on_connection) on_connection();
}

Task<platform::Stream> Backlog::take(Executor lane) {
  while (waiting_.empty()) {
    if (closed_) throw boost::system::system_error(asio::error::operation_aborted);
    co_await changed_.wait();
  }
  const platform::Stream stream = waiting_.front();
  waiting_.pop_front();
  co_return rebind(stream, std::move(lane), stream.remote());
}

void Backlog::close() {
  closed_ = true;
  waiting_.clear();
  changed_.notify_all();
}

std::unique_ptr<platform::Listener> with_backlog(platform::Platform& platform,
                                                 std::unique_ptr<platform::Listener> inner,
                                                 std::shared_ptr<Backlog> backlog) {
  return std::make_unique<BacklogListener>(platform, std::move(inner), std::move(backlog));
}

}  // namespace dwcp::edge
