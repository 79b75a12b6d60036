#include "engine/platform/handler.hpp"

namespace dwcp::platform {

void Handler::complete(ErrorCode error, std::size_t count) {
  disconnect();
  auto executor = executor_;
  asio::post(executor, [target = std::move(target_), error, count]() mutable { target->invoke(error, count); });
}

}  // namespace dwcp::platform
