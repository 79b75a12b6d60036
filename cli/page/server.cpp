#include "cli/page/server.hpp"

#include <array>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>

#include "cli/page/door.hpp"
#include "engine/api/problem.hpp"
#include "engine/api/request_reader.hpp"
#include "engine/platform/native/native_platform.hpp"

namespace dwcp::cli {
namespace {

using Tcp = asio::ip::tcp;
using namespace asio::experimental::awaitable_operators;

constexpr unsigned browsers_max = 64;  // connections at once; a browser has six, and its tabs share them
constexpr auto idle_max = std::chrono::seconds(75);
constexpr auto pause_after_failure = std::chrono::milliseconds(100);
constexpr std::size_t piece = 64 * 1024;  // bytes
// Of a browser's headers the agent gets these; the rest is between the browser and this program.
constexpr std::array<std::string_view, 3> passed_on{"Accept", "Content-Type", "Last-Event-ID"};
constexpr auto no_throw = asio::as_tuple(asio::use_awaitable);

std::string secret() {
  std::array<std::byte, 24> bytes{};
  platform::native::fill_with_entropy(bytes);
  std::string text;
  for (const std::byte byte : bytes)
    for (const unsigned half : {std::to_integer<unsigned>(byte) >> 4, std::to_integer<unsigned>(byte) & 15U})
      text += "0123456789abcdef"[half];
  return text;
}

std::string for_agent(const api::Request& request) {
  std::string text = request.method + " " + request.target + " HTTP/1.1\r\nHost: dwcp\r\nConnection: close\r\n";
  for (const std::string_view name : passed_on)
    if (const auto value = api::find(request.headers, name); !value.empty())
      text += std::string(name) + ": " + std::string(value) + "\r\n";
  if (request.method != "GET") text += "Content-Length: " + std::to_string(request.body.size()) + "\r\n";
  return text + "\r\n" + request.body;
}

Task<void> send(Tcp::socket& browser, const api::Response& response, bool keep_alive) {
  const std::string head = api::head_of(response, keep_alive);
  const std::array<asio::const_buffer, 2> all{asio::buffer(head),
                                              response.body ? asio::buffer(*response.body) : asio::const_buffer()};
  co_await asio::async_write(browser, all, asio::use_awaitable);
}

// 0: it ended, in whatever way.
Task<std::size_t> next_piece(api::ByteChannel& agent, MutableByteSpan into) {
  try {
    co_return co_await agent.read_some(into);
  } catch (const boost::system::system_error&) {
    co_return 0;
  }
}

// What the agent says goes to the browser as it comes, byte by byte, until either ends its side.
Task<void> pass_on(AgentWay way, Tcp::socket& browser, const api::Request& request) {
  std::shared_ptr<api::ByteChannel> agent;
  api::Response failure;
  try {
    agent = co_await way();
    const std::string text = for_agent(request);
    co_await agent->write(platform::WriteBuffers(asio::buffer(text)));
  } catch (const Error& error) {
    failure = api::problem(502, error.detail(), error.code().value());
    agent = nullptr;
  } catch (const boost::system::system_error& error) {
    failure = api::problem(502, std::string("the agent disconnected: ") + error.what());
    agent = nullptr;
  }
  if (!agent) co_return co_await send(browser, failure, false);
  std::vector<std::byte> buffer(piece);
  for (bool begun = false;; begun = true) {
    // A browser that has asked says no more until it is answered: what comes from it is its end.
    const auto first = co_await (next_piece(*agent, buffer) || browser.async_wait(Tcp::socket::wait_read, no_throw));
    const std::size_t count = first.index() == 0 ? std::get<0>(first) : 0;
    if (count == 0 && !begun && first.index() == 0)
      co_return co_await send(browser, api::problem(502, "the agent disconnected before it answered"), false);
    if (count == 0) co_return;
    co_await asio::async_write(browser, asio::buffer(buffer.data(), count), asio::use_awaitable);
  }
}

}  // namespace

struct PageServer::State {
  State(Executor executor, AgentWay way) : acceptor(executor), agent(std::move(way)) {}

  void listen(std::uint16_t port);
  Task<void> serve(Tcp::socket browser);

  Tcp::acceptor acceptor;
  const AgentWay agent;
  const std::string token = secret();
  std::optional<Door> door;
  unsigned browsers = 0;
};

void PageServer::State::listen(std::uint16_t port) {
  const Tcp::endpoint at(asio::ip::address_v4::loopback(), port);
  ErrorCode error;
  acceptor.open(at.protocol());
  acceptor.set_option(Tcp::acceptor::reuse_address(true));
  acceptor.bind(at, error);
  if (!error) acceptor.listen(asio::socket_base::max_listen_connections, error);
  if (error)
    throw Error(Errc::out_of_budget, "port " + std::to_string(port) + " of 127.0.0.1: " + error.message() +
                                         "; omit --port to use any free port");
  door.emplace(token, secret(), acceptor.local_endpoint().port());
}

// One connection to its end.
Task<void> PageServer::State::serve(Tcp::socket browser) {
  api::RequestReader reader;
  std::array<char, 16 * 1024> buffer{};
  asio::steady_timer timer(browser.get_executor());
  for (;;) {
    std::optional<api::Request> request;
    api::Response bad;
    try {
      request = reader.next();
    } catch (const api::BadRequest& wrong) {
      bad = api::problem(wrong.status, wrong.detail);
    }
    if (bad.body) co_return co_await send(browser, bad, false);
    if (!request) {
      timer.expires_after(idle_max);
      const auto first =
          co_await (browser.async_read_some(asio::buffer(buffer), no_throw) || timer.async_wait(no_throw));
      if (first.index() == 1 || std::get<0>(std::get<0>(first))) co_return;
      reader.feed({buffer.data(), std::get<1>(std::get<0>(first))});
      continue;
    }
    const auto answer = door->answer(*request);
    if (!answer) co_return co_await pass_on(agent, browser, *request);
    co_await send(browser, *answer, request->keep_alive);
    if (!request->keep_alive) co_return;
  }
}

PageServer::PageServer(Executor executor, AgentWay agent, std::uint16_t port)
    : state_(std::make_shared<State>(std::move(executor), std::move(agent))) {
  state_->listen(port);
}

PageServer::~PageServer() {
  ErrorCode ignored;
  state_->acceptor.close(ignored);
}

std::string PageServer::address() const {
  return "http://127.0.0.1:" + std::to_string(state_->acceptor.local_endpoint().port()) + "/?token=" + state_->token;
}

Task<void> PageServer::serve() {
  const auto state = state_;
  for (;;) {
    auto [error, browser] = co_await state->acceptor.async_accept(no_throw);
    if (error == asio::error::operation_aborted) throw boost::system::system_error(error);
    if (error) {  // out of descriptors: others may end meanwhile
      asio::steady_timer timer(state->acceptor.get_executor(), pause_after_failure);
      co_await timer.async_wait(asio::use_awaitable);
      continue;
    }
    if (state->browsers >= browsers_max) continue;
    ++state->browsers;
    // A browser that goes away in the middle of an answer is no failure.
    asio::co_spawn(state->acceptor.get_executor(), shielded(state->serve(std::move(browser))),
                   [state](std::exception_ptr) { --state->browsers; });
  }
}

}  // namespace dwcp::cli
