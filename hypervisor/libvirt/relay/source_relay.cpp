#include "hypervisor/libvirt/relay/source_relay.hpp"

#include <boost/asio/basic_stream_socket.hpp>

#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/relay/rpc_frames.hpp"
#include "hypervisor/libvirt/relay/source_calls.hpp"

namespace dwcp::libvirt {

SourceRelay::SourceRelay(platform::Platform& platform, std::shared_ptr<Socket> client, std::shared_ptr<Socket> daemon,
                         std::function<Task<void>()> before_perform)
    : platform_(platform),
      client_(std::move(client)),
      daemon_(std::move(daemon)),
      before_perform_(std::move(before_perform)),
      answered_(platform, platform.control()) {}

Task<void> SourceRelay::run() {
  const auto closer = std::shared_ptr<void>(nullptr, [this](void*) {
    ErrorCode ignored;
    client_->close(ignored);
    daemon_->close(ignored);
  });
  std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
    scope.spawn(carry_calls());
    co_await carry_replies();
    scope.cancel();
  };
  co_await platform::in_scope(platform_, std::move(body));
}

Task<void> SourceRelay::carry_calls() {
  co_await carry_calls_until_end();
  ErrorCode ignored;
  daemon_->shutdown(Socket::shutdown_both, ignored);
}

Task<void> SourceRelay::carry_calls_until_end() {
  bool has_performed = false;
  RpcSplitter splitter;
  ByteVector buffer(KiB(64).value);
  while (const std::size_t count = co_await read_some(*client_, buffer)) {
    splitter.feed(ByteSpan(buffer).first(count));
    while (auto frame = splitter.next().value()) {
      if (is_confirm(*frame) && !has_performed) co_return;
      if (is_perform(*frame)) {
        has_performed = true;
        co_await before_perform_();
        co_await end_begin_job(*frame);
        start_own_job(*frame);
      }
      co_await write_all(*daemon_, *frame);
    }
  }
}

Task<void> SourceRelay::end_begin_job(ByteVector perform) {
  inserted_serial_ = header_of(perform).serial;
  const ByteVector confirm = cancellation_for(std::move(perform)).value();
  co_await write_all(*daemon_, confirm);
  while (inserted_serial_) co_await answered_.wait();
}

Task<void> SourceRelay::carry_replies() {
  RpcSplitter splitter;
  ByteVector buffer(KiB(64).value);
  while (const std::size_t count = co_await read_some(*daemon_, buffer)) {
    splitter.feed(ByteSpan(buffer).first(count));
    while (auto frame = splitter.next().value()) {
      if (!is_reply(*frame) || header_of(*frame).serial != inserted_serial_) {
        co_await write_all(*client_, *frame);
        continue;
      }
      if (const RpcAnswer answer = answer_in(*frame); answer.failed)
        throw Error(Errc::hypervisor_failed,
                    "libvirt did not end the job that prepared the staging: " + answer.message);
      inserted_serial_.reset();
      answered_.notify_all();
    }
  }
}

}  // namespace dwcp::libvirt
