#include "hypervisor/libvirt/relay/unblock.hpp"

#include <boost/asio/basic_stream_socket.hpp>

#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/relay/relay.hpp"

namespace dwcp::libvirt {
namespace {

constexpr Duration qemu_answers_within = std::chrono::milliseconds(500);

Task<void> discard_stream(std::shared_ptr<Socket> stream) {
  ByteVector buffer(KiB(256).value);
  for (std::size_t count = 1; count > 0;) count = co_await read_some(*stream, buffer);
}

Task<void> discard_if_late(platform::Platform& platform, std::shared_ptr<Socket> stream) {
  co_await platform::sleep_for(platform, qemu_answers_within);
  co_await platform::on(stream->get_executor(), discard_stream(stream));
}

}  // namespace

Task<void> unblock_qemu(platform::Platform& platform, std::vector<std::shared_ptr<Socket>> streams, Task<void> answer) {
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    for (const auto& stream : streams) scope.spawn(alone(platform, "stream", discard_if_late(platform, stream)));
    co_await std::move(answer);
    scope.cancel();
  };
  co_await platform::in_scope(platform, std::move(body));
}

}  // namespace dwcp::libvirt
