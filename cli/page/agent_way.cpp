// How the page reaches its agent.
#include <boost/asio/local/stream_protocol.hpp>

#include "cli/agent/http_local.hpp"
#include "cli/page/server.hpp"

namespace dwcp::cli {

AgentWay way_by_socket(std::filesystem::path socket) {
  return [path = std::move(socket)]() -> Task<std::shared_ptr<api::ByteChannel>> {
    const Executor executor = co_await asio::this_coro::executor;
    LocalSocket agent(executor);
    ErrorCode error;
    try {
      co_await agent.async_connect(asio::local::stream_protocol::endpoint(path.string()), asio::use_awaitable);
    } catch (const boost::system::system_error& failure) {  // also for a path that is too long
      error = failure.code();
    }
    if (!error) co_return local_channel(std::move(agent));
    const bool forbidden = error == boost::system::errc::permission_denied;
    throw Error(
        Errc::unreachable,
        "no agent answers at " + path.string() + ": " + error.message() +
            (forbidden ? "; members of the socket's group may use it (control.group of the agent's configuration)"
                       : "; start one with dwcp agent, or name its socket with dwcp page --socket"));
  };
}

}  // namespace dwcp::cli
