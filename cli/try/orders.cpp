#include "cli/try/orders.hpp"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include <cerrno>

#include "engine/base/error.hpp"

namespace dwcp::cli {
namespace {

constexpr std::size_t order_max = 256;  // bytes
constexpr auto look_for_terminal_every = std::chrono::seconds(1);

}  // namespace

Orders::Orders(asio::io_context& context, std::function<void(const std::string&)> follow)
    : follow_(std::move(follow)), input_(context), pause_(context), lines_(order_max) {
  // In the background a terminal is somebody else's: reading fails then, and does not stop the process.
  ::signal(SIGTTIN, SIG_IGN);
  ErrorCode error;
  // Opened anew: what is set on the one that we were given, such as not to block, would stay with its owner.
  int input = ::open("/proc/self/fd/0", O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
  // A socket cannot be opened by path, nor can another user's pipe.
  if (input < 0) input = ::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0);
  if (input >= 0) input_.assign(input, error);
  if (input_.is_open()) listen();
}

void Orders::listen() {
  input_.async_read_some(asio::buffer(buffer_), [this](const ErrorCode& error, std::size_t count) {
    if (error == std::errc::io_error) {
      pause_.expires_after(look_for_terminal_every);
      return pause_.async_wait([this](const ErrorCode& cancelled) {
        if (!cancelled) listen();
      });
    }
    if (error || !lines_.feed({buffer_.data(), count})) return;
    while (const auto line = lines_.next())
      if (!line->empty()) follow_(*line);
    listen();
  });
}

}  // namespace dwcp::cli
