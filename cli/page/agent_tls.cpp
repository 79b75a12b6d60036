// The way to an agent on another host: TLS 1.3, by which both sides show a certificate.
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <optional>

#include "agent/credentials/credential_files.hpp"
#include "cli/agent_names.hpp"
#include "cli/page/server.hpp"
#include "engine/security/tls_channel.hpp"

namespace dwcp::cli {
namespace {

constexpr Duration reach_max = std::chrono::seconds(10);  // connection and handshake

class TlsWay final : public api::ByteChannel {
 public:
  TlsWay(asio::ip::tcp::socket socket, security::TlsChannel tls) : socket_(std::move(socket)), tls_(std::move(tls)) {}

  Task<void> shake_hands() {
    for (bool complete = false; !complete;) {
      std::optional<Error> failed;
      try {
        complete = tls_.handshake();
      } catch (const Error& error) {
        failed = error;
      }
      co_await send_records();  // also of a failure: the agent is told why
      if (failed) throw Error(*failed);
      if (!complete) co_await receive_records();
    }
  }

  bool speaks_http() const { return tls_.agreement().http; }

  Task<std::size_t> read_some(MutableByteSpan into) override {
    const platform::ReadBuffers buffers(asio::buffer(into.data(), into.size()));
    for (;;) {
      std::size_t count = 0;
      bool ended = false;
      try {
        count = tls_.read(buffers);
        if (count == 0) co_await receive_records();
      } catch (const boost::system::system_error& error) {
        if (error.code() != asio::error::eof) throw;
        ended = true;
      }
      if (count > 0 || ended) co_return count;
    }
  }

  Task<void> write(platform::WriteBuffers from) override {
    for (asio::const_buffer part : from)
      while (part.size() > 0) {
        part += tls_.write(platform::WriteBuffers(part));
        co_await send_records();
      }
  }

  void end() override {
    ErrorCode ignored;
    socket_.shutdown(asio::ip::tcp::socket::shutdown_send, ignored);
  }
  void close() override {
    ErrorCode ignored;
    socket_.close(ignored);
  }

 private:
  Task<void> send_records() {
    for (ByteSpan records; !(records = tls_.to_send()).empty();)
      tls_.sent(co_await socket_.async_write_some(asio::buffer(records.data(), records.size()), asio::use_awaitable));
  }
  Task<void> receive_records() {
    const MutableByteSpan room = tls_.room();
    tls_.received(co_await socket_.async_read_some(asio::buffer(room.data(), room.size()), asio::use_awaitable));
  }

  asio::ip::tcp::socket socket_;
  security::TlsChannel tls_;
};

Task<std::shared_ptr<TlsWay>> reach(RemoteAgent agent) {
  asio::ip::tcp::socket socket(co_await asio::this_coro::executor);
  ErrorCode error;
  for (const platform::Endpoint& place : agent.endpoints) {
    ErrorCode ignored;
    socket.close(ignored);
    std::tie(error) = co_await socket.async_connect({place.address, place.port}, asio::as_tuple(asio::use_awaitable));
    if (!error) break;
  }
  if (error) throw Error(Errc::unreachable, error.message());
  socket.set_option(asio::ip::tcp::no_delay(true));
  security::TlsOptions options;
  options.http = true;
  auto way = std::make_shared<TlsWay>(
      std::move(socket), security::TlsChannel(agent.credentials, security::Side::dialing, today(), options));
  co_await way->shake_hands();
  if (!way->speaks_http()) throw Error(Errc::version_mismatch, "it has no HTTP API; upgrade dwcp on that host");
  co_return way;
}

struct Reached {
  std::shared_ptr<TlsWay> way;
  Failure failure;
};
Task<Reached> try_to_reach(RemoteAgent agent) {
  Reached reached;
  try {
    reached.way = co_await reach(std::move(agent));
  } catch (const Error& error) {
    reached.failure = Failure(error.code(), error.detail());
  } catch (const boost::system::system_error& error) {
    reached.failure = Failure(Errc::unreachable, error.code().message());
  }
  co_return reached;
}

}  // namespace

AgentWay way_by_tls(RemoteAgent agent) {
  return [agent = std::move(agent)]() -> Task<std::shared_ptr<api::ByteChannel>> {
    using namespace asio::experimental::awaitable_operators;
    asio::steady_timer timer(co_await asio::this_coro::executor, reach_max);
    auto first = co_await (try_to_reach(agent) || timer.async_wait(asio::as_tuple(asio::use_awaitable)));
    if (first.index() == 1)
      throw Error(Errc::timed_out, "the agent at " + agent.name + " has not answered for " + to_string(reach_max));
    Reached reached = std::get<0>(std::move(first));
    if (reached.way) co_return reached.way;
    throw Error(Failure(reached.failure.code, "the agent at " + agent.name + ": " + reached.failure.detail));
  };
}

}  // namespace dwcp::cli
