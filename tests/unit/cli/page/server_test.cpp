// The page's server as a browser meets it, on a socket; the agent behind it is the test.
#include "cli/page/server.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <deque>

namespace dwcp::cli {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// Says one piece after the other, each when the test lets it; then nothing, until it is closed.
struct Agent final : api::ByteChannel {
  explicit Agent(const Executor& executor) : news(executor, asio::steady_timer::time_point::max()) {}
  Task<std::size_t> read_some(MutableByteSpan into) override {
    while (pieces.empty() && !ended) {
      try {
        co_await news.async_wait(asio::use_awaitable);
      } catch (const boost::system::system_error&) {
        if (pieces.empty() && !ended) {
          cancelled = true;
          throw;
        }
      }
    }
    if (pieces.empty()) co_return 0;
    const std::string piece = pieces.front();
    pieces.pop_front();
    std::memcpy(into.data(), piece.data(), piece.size());
    co_return piece.size();
  }
  Task<void> write(platform::WriteBuffers from) override {
    for (const auto& part : from) asked.append(static_cast<const char*>(part.data()), part.size());
    co_return;
  }
  void end() override {}
  void close() override {}
  void say(std::string piece) {
    pieces.push_back(std::move(piece));
    news.cancel();
  }
  void go_away() {
    ended = true;
    news.cancel();
  }

  asio::steady_timer news;
  std::deque<std::string> pieces;
  std::string asked;
  bool ended = false, cancelled = false;
};

class PageServerTest : public testing::Test {
 protected:
  PageServerTest() { asio::co_spawn(context, server.serve(), asio::detached); }

  Task<std::shared_ptr<api::ByteChannel>> way() {
    if (!agent) throw Error(Errc::unreachable, "no agent answers at /tmp/none");
    co_return agent;
  }
  void run(Task<void> browser) {
    std::exception_ptr failure;
    asio::co_spawn(context, std::move(browser), [&](std::exception_ptr thrown) {
      failure = thrown;
      context.stop();
    });
    context.run();
    if (failure) std::rethrow_exception(failure);
  }
  Task<asio::ip::tcp::socket> connect() {
    const std::string address = server.address();
    const std::size_t colon = address.rfind(':'), slash = address.rfind('/');
    port = address.substr(colon + 1, slash - colon - 1);
    asio::ip::tcp::socket socket(co_await asio::this_coro::executor);
    co_await socket.async_connect({asio::ip::address_v4::loopback(), static_cast<std::uint16_t>(std::stoi(port))},
                                  asio::use_awaitable);
    co_return socket;
  }
  static Task<std::string> read(asio::ip::tcp::socket& socket) {
    std::string text(1 << 20, '\0');
    text.resize(co_await socket.async_read_some(asio::buffer(text), asio::use_awaitable));
    co_return text;
  }
  Task<void> ask(asio::ip::tcp::socket& socket, const std::string& line, const std::string& more = "") {
    const std::string text = line + " HTTP/1.1\r\nHost: 127.0.0.1:" + port + "\r\n" + more + "\r\n";
    co_await asio::async_write(socket, asio::buffer(text), asio::use_awaitable);
  }
  // As a browser does with the address: the cookie that it gets.
  Task<std::string> enter() {
    auto socket = co_await connect();
    const std::string address = server.address();
    co_await ask(socket, "GET " + address.substr(address.rfind('/')));
    const std::string answer = co_await read(socket);
    const std::size_t at = answer.find("Set-Cookie: ") + 12;
    co_return "Cookie: " + answer.substr(at, answer.find(';', at) - at) + "\r\n";
  }

  asio::io_context context{1};
  std::shared_ptr<Agent> agent = std::make_shared<Agent>(context.get_executor());
  PageServer server{context.get_executor(), [this] { return way(); }};
  std::string port;
};

TEST_F(PageServerTest, WhatTheAgentSaysComesAtOnce) {
  const auto browser = [this]() -> Task<void> {
    const std::string cookie = co_await enter();
    auto socket = co_await connect();
    co_await ask(socket, "GET /v1/events", cookie + "Last-Event-ID: 7\r\nX-Other: 1\r\n");
    agent->say("HTTP/1.1 200 OK\r\n\r\n");
    EXPECT_EQ(co_await read(socket), "HTTP/1.1 200 OK\r\n\r\n");
    agent->say("event: host\n");
    EXPECT_EQ(co_await read(socket), "event: host\n");
    EXPECT_THAT(agent->asked, StartsWith("GET /v1/events HTTP/1.1\r\nHost: dwcp\r\nConnection: close\r\n"));
    EXPECT_THAT(agent->asked, HasSubstr("Last-Event-ID: 7\r\n"));
    EXPECT_THAT(agent->asked, testing::Not(HasSubstr("Cookie")));
    EXPECT_THAT(agent->asked, testing::Not(HasSubstr("X-Other")));
  };
  run(browser());
}

TEST_F(PageServerTest, ABrowserThatGoesAwayIsNotWaitedFor) {
  const auto browser = [this]() -> Task<void> {
    const std::string cookie = co_await enter();
    {
      auto socket = co_await connect();
      co_await ask(socket, "GET /v1/events", cookie);
      agent->say("HTTP/1.1 200 OK\r\n\r\n");
      co_await read(socket);
    }
    while (!agent->cancelled) co_await asio::post(context, asio::use_awaitable);
  };
  run(browser());
  EXPECT_TRUE(agent->cancelled);
}

TEST_F(PageServerTest, SaysWhyThereIsNoAgent) {
  const auto browser = [this]() -> Task<void> {
    const std::string cookie = co_await enter();
    agent = nullptr;
    auto socket = co_await connect();
    co_await ask(socket, "GET /v1/events", cookie);
    const std::string answer = co_await read(socket);
    EXPECT_THAT(answer, StartsWith("HTTP/1.1 502 "));
    EXPECT_THAT(answer, HasSubstr("no agent answers at /tmp/none"));
  };
  run(browser());
}

TEST_F(PageServerTest, SaysThatTheAgentWentAwayBeforeItAnswered) {
  const auto browser = [this]() -> Task<void> {
    const std::string cookie = co_await enter();
    auto socket = co_await connect();
    agent->go_away();
    co_await ask(socket, "GET /v1/events", cookie);
    EXPECT_THAT(co_await read(socket), StartsWith("HTTP/1.1 502 "));
  };
  run(browser());
}

TEST_F(PageServerTest, WhatIsNoRequestIsToldSo) {
  const auto browser = [this]() -> Task<void> {
    auto socket = co_await connect();
    co_await asio::async_write(socket, asio::buffer("what?\r\n\r\n", 9), asio::use_awaitable);
    EXPECT_THAT(co_await read(socket), StartsWith("HTTP/1.1 400 "));
  };
  run(browser());
}

TEST(PageServer, SaysWhatToDoWhereNoAgentAnswers) {
  asio::io_context context;
  const AgentWay way = way_by_socket("/nobody/here");
  std::string told;
  asio::co_spawn(context, way(), [&told](const std::exception_ptr& failure, const auto&) {
    try {
      if (failure) std::rethrow_exception(failure);
    } catch (const Error& error) {
      told = error.detail();
    }
  });
  context.run();
  EXPECT_THAT(told,
              HasSubstr("no agent answers at /nobody/here: No such file or directory; start one with dwcp agent"));
}

TEST(PageServer, SaysThatAPortIsTaken) {
  asio::io_context context;
  const auto no_way = []() -> Task<std::shared_ptr<api::ByteChannel>> { co_return nullptr; };
  const PageServer first(context.get_executor(), no_way);
  const std::string address = first.address();
  const auto port = static_cast<std::uint16_t>(std::stoi(address.substr(address.rfind(':') + 1)));
  try {
    PageServer(context.get_executor(), no_way, port);
    FAIL() << "two servers on one port";
  } catch (const Error& error) {
    EXPECT_THAT(error.detail(), HasSubstr("port " + std::to_string(port) + " of 127.0.0.1"));
  }
}

}  // namespace
}  // namespace dwcp::cli
