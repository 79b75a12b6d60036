#include "engine/platform/deadline.hpp"

namespace dwcp::platform {

Task<void> sleep_until(Platform& platform, TimePoint t) {
  Timer timer = platform.timer(co_await asio::this_coro::executor);
  timer.expires_at(t);
  co_await timer.async_wait(asio::use_awaitable);
}

Task<void> detail::race_deadline(Platform& platform, Duration limit, std::string what, Task<void> task) {
  using asio::experimental::awaitable_operators::operator||;
  const auto first = co_await (shielded(std::move(task)) || sleep_for(platform, limit));
  if (first.index() == 1) throw Error(Errc::timed_out, what + " took longer than " + dwcp::to_string(limit));
}

}  // namespace dwcp::platform
