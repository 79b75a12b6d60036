#include "engine/edge/relay.hpp"

#include <boost/asio/redirect_error.hpp>

#include "engine/amst/pacer.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::edge {
namespace {

constexpr Duration relay_idle_max = std::chrono::minutes(5), relay_burst = std::chrono::milliseconds(20);

}  // namespace

// Each piece books the next free time slot, so a heartbeat waits for at most one piece of each other connection.
Task<void> Relays::copy(platform::Stream from, platform::Stream to, TimePoint& active) {
  ByteVector piece(amst::Pacer(rate_).piece().value);
  for (;;) {
    ErrorCode error;
    const std::size_t count =
        co_await from.async_read_some(asio::buffer(piece), asio::redirect_error(asio::use_awaitable, error));
    if (error == asio::error::eof) co_return to.shutdown_send();
    if (error) throw boost::system::system_error(error);
    active = platform_.now();
    const TimePoint slot = std::max(next_slot_, active - relay_burst);
    next_slot_ = slot + from_seconds(8.0 * static_cast<double>(count) / static_cast<double>(rate_.value));
    if (slot > active) co_await platform::sleep_until(platform_, slot);
    for (asio::const_buffer rest(piece.data(), count); rest.size() > 0;) {
      const std::size_t written = co_await to.async_write_some(rest);
      rest += written;
    }
    total_ += Bytes(count);
  }
}

Task<void> Relays::join(platform::Stream first, platform::Stream second) {
  TimePoint active = platform_.now();
  unsigned open = 2;
  const auto direction = [&](platform::Stream from, platform::Stream to, platform::Scope& scope) -> Task<void> {
    co_await copy(std::move(from), std::move(to), active);
    if (--open == 0) scope.cancel();
  };
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    scope.spawn(direction(first, second, scope));
    scope.spawn(direction(second, first, scope));
    while (platform_.now() < active + relay_idle_max)
      co_await platform::sleep_until(platform_, active + relay_idle_max);
    scope.cancel();
  };
  co_await platform::in_scope(platform_, std::move(body));
}

}  // namespace dwcp::edge
