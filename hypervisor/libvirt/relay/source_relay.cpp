#include "hypervisor/libvirt/relay/source_relay.hpp"

#include <boost/asio/basic_stream_socket.hpp>

#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/daemon/hand_over_fence.hpp"
#include "hypervisor/libvirt/relay/source_calls.hpp"

namespace dwcp::libvirt {
namespace {

Task<void> send_descriptor(Socket& socket, int descriptor) {
  while (const int failure = try_send_descriptor(socket.native_handle(), descriptor)) {
    if (failure != EAGAIN && failure != EINTR)
      throw boost::system::system_error(failure, boost::system::system_category(), "sending a file descriptor");
    co_await socket.async_wait(Socket::wait_write, asio::use_awaitable);
  }
}

}  // namespace

SourceRelay::SourceRelay(platform::Platform& platform, std::shared_ptr<Socket> client, std::shared_ptr<Socket> daemon,
                         Hooks hooks)
    : platform_(platform),
      client_(std::move(client)),
      daemon_(std::move(daemon)),
      hooks_(std::move(hooks)),
      answered_(platform, platform.control()) {}

Task<void> SourceRelay::run() {
  const auto closer = std::shared_ptr<void>(nullptr, [this](void*) {
    ErrorCode ignored;
    client_->close(ignored);
    ::close(daemon_->release(ignored));  // close() would leave a pinned socket in the reactor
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
  disarm();
  ErrorCode ignored;
  daemon_->shutdown(Socket::shutdown_both, ignored);  // unlike close(), this also ends a pinned connection
}

Task<void> SourceRelay::carry_calls_until_end() {
  RpcSplitter splitter;
  ByteVector buffer(KiB(64).value);
  while (const std::size_t count = co_await read_some(*client_, buffer)) {
    splitter.feed(ByteSpan(buffer).first(count));
    while (auto frame = splitter.next().value()) {
      // The daemon would close a pinned connection whose keepalives stay unanswered.
      if (const std::optional<ByteVector> reply = decline_keepalives(*frame)) {
        co_await write_all(*client_, *reply);
        continue;
      }
      if (hooks_.before_own_job && is_confirm(*frame) && perform_.empty()) co_return;
      if (is_cancelling_confirm(*frame)) disarm();
      if (is_perform(*frame)) {
        perform_ = *frame;
        if (hooks_.before_own_job) {
          co_await end_begin_job();
          start_own_job(*frame);
        }
        awaited_ = Awaited::perform;
      }
      co_await write_all(*daemon_, *frame);
    }
  }
}

Task<void> SourceRelay::end_begin_job() {
  co_await hooks_.before_own_job();
  const ByteVector confirm = cancellation_for(perform_).value();
  awaited_ = Awaited::cancellation;
  co_await write_all(*daemon_, confirm);
  while (awaited_ == Awaited::cancellation) co_await answered_.wait();
  co_await hooks_.after_begin_job();
}

Task<void> SourceRelay::associate(const char* group, int descriptor) {
  const ByteVector call = association_for(perform_, group).value();
  co_await write_all(*daemon_, call);
  co_await send_descriptor(*daemon_, descriptor);
}

// The guest is paused, so the replies are not awaited: both parts work from the moment at which they are sent.
Task<void> SourceRelay::fence() {
  const pid_t qemu = co_await hooks_.process_to_fence();
  if (qemu == 0) co_return;
  awaited_ = Awaited::fence;
  const SocketPair pin;
  pin.enclose(daemon_->native_handle());
  co_await associate(fence_pin_group, pin.theirs());
  tripwire_ = std::make_unique<Tripwire>(qemu);
  co_await associate(fence_tripwire_group, tripwire_->descriptor());
  if (tripwire_) tripwire_->handed_over();
}

void SourceRelay::disarm() {
  if (const auto tripwire = std::exchange(tripwire_, nullptr)) tripwire->disarm();
}

Task<void> SourceRelay::take_reply(ByteVector reply) {
  const RpcAnswer answer = answer_in(reply);
  if (awaited_ == Awaited::fence) {
    if (!answer.failed) co_return;
    disarm();
    co_return hooks_.on_fence_refused(answer.message);
  }
  if (std::exchange(awaited_, Awaited::nothing) == Awaited::cancellation) {
    if (answer.failed)
      throw Error(Errc::hypervisor_failed, "libvirt did not end the job that prepared the staging: " + answer.message);
    co_return answered_.notify_all();
  }
  if (answer.failed)
    hooks_.on_perform_failed(answer);
  else
    co_await fence();
  co_await write_all(*client_, reply);
}

Task<void> SourceRelay::carry_replies() {
  RpcSplitter splitter;
  ByteVector buffer(KiB(64).value);
  while (const std::size_t count = co_await read_some(*daemon_, buffer)) {
    splitter.feed(ByteSpan(buffer).first(count));
    while (auto frame = splitter.next().value()) {
      if (awaited_ != Awaited::nothing && is_reply(*frame) && header_of(*frame).serial == header_of(perform_).serial)
        co_await take_reply(std::move(*frame));
      else
        co_await write_all(*client_, *frame);
    }
  }
}

}  // namespace dwcp::libvirt
