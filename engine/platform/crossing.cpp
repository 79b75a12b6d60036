#include "engine/platform/crossing.hpp"

namespace dwcp::platform {
namespace {

struct StartCrossing {
  template <class Completion>
  void operator()(Completion handler, const Executor& other, const std::shared_ptr<detail::CrossingState>& crossing,
                  Task<void> task) const {
    auto slot = asio::get_associated_cancellation_slot(handler);
    const Executor back = asio::get_associated_executor(handler, other);
    if (slot.is_connected())
      slot.assign([crossing, other](asio::cancellation_type type) {
        asio::post(other, [crossing, type] {
          if (!crossing->ended) crossing->signal.emit(type);
        });
      });
    // No executor is bound to this handler: then co_spawn emits in place, which is on `other`.
    auto done = [crossing, back, slot, handler = std::move(handler)](const std::exception_ptr&) mutable {
      crossing->ended = true;
      asio::post(back, [slot, handler = std::move(handler)]() mutable {
        if (slot.is_connected()) slot.clear();
        handler();
      });
    };
    asio::co_spawn(other, shielded(std::move(task)),
                   asio::bind_cancellation_slot(crossing->signal.slot(), std::move(done)));
  }
};

}  // namespace

Task<void> detail::cross(Executor other, std::shared_ptr<CrossingState> crossing, Task<void> task) {
  return asio::async_initiate<const asio::use_awaitable_t<>, void()>(
      StartCrossing{}, asio::use_awaitable, std::move(other), std::move(crossing), std::move(task));
}

}  // namespace dwcp::platform
