// How many sessions a node has at once: one more is told so, and finds a place when another has ended.
#include <gmock/gmock.h>

#include "tests/simulation/amst/two_nodes.hpp"

namespace dwcp::amst::test {
namespace {

class SessionLimits : public ::testing::Test {
 protected:
  using Sessions = std::vector<std::shared_ptr<Session>>;

  // As many as there may be; then what one more is told.
  Task<std::string> fill(Platform& p, Sessions& sessions, std::size_t most) {
    std::string told;
    while (told.empty() && sessions.size() <= most) told = co_await open(p, sessions);
    co_return told;
  }
  Task<std::string> open(Platform& p, Sessions& sessions) {
    const std::vector<Endpoint> to(1, world_.endpoint(right_, link_, port));
    SessionConfig config;
    config.streams = 1;
    config.connect_timeout = 2s;
    std::string told;
    try {
      auto session = co_await connect(p, to, Identity(NodeId("left"), "test"), config);
      sessions.push_back(std::move(session));
    } catch (const Error& error) {
      told = error.detail();
    }
    co_return told;
  }
  // A node that takes the sessions that come, or leaves them waiting.
  void serve(bool accepts) {
    world_.start(right_, "right", [this, accepts](Platform& p) -> Task<void> {
      const std::vector<Endpoint> listen_at(1, Endpoint{asio::ip::address_v4::any(), port});
      Acceptor acceptor(p, listen_at, Identity(NodeId("right"), "test"), {});
      Sessions held;
      while (accepts) {
        auto session = co_await acceptor.accept();
        held.push_back(std::move(session));
      }
      co_await platform::sleep_for(p, 1h);
    });
  }
  void play(std::function<Task<void>(Platform&)> script) {
    const sim::Program& program = world_.start(left_, "left", std::move(script));
    world_.run_until([&] { return program.finished(); }, world_.now() + 10min);
    EXPECT_TRUE(program.finished());
    program.rethrow_failure();
  }

  sim::World world_{sim::WorldOptions{}};
  sim::Machine &left_ = world_.add_host("left-host"), &right_ = world_.add_host("right-host");
  sim::Link& link_ = world_.add_link(left_, right_, sim::WireOptions{.delay = 1ms});
};

TEST_F(SessionLimits, OfThoseThatLive) {
  serve(true);
  play([this](Platform& p) -> Task<void> {
    Sessions sessions;
    const std::string told = co_await fill(p, sessions, Limits::sessions_max);
    EXPECT_EQ(sessions.size(), Limits::sessions_max);
    EXPECT_THAT(told, ::testing::HasSubstr("limit of 256 sessions"));
    co_await sessions.back()->close();
    sessions.pop_back();
    const std::string afterwards = co_await open(p, sessions);
    EXPECT_EQ(afterwards, "");
  });
}

TEST_F(SessionLimits, OfThoseThatNobodyTakes) {
  serve(false);
  play([this](Platform& p) -> Task<void> {
    Sessions sessions;
    const std::string told = co_await fill(p, sessions, Limits::sessions_unaccepted_max);
    EXPECT_EQ(sessions.size(), Limits::sessions_unaccepted_max);
    EXPECT_THAT(told, ::testing::HasSubstr("16 sessions are waiting"));
  });
}

// However many were refused before: each gave its place back.
TEST_F(SessionLimits, OfGreetingsAreNotUsedUpByThoseWhoWereRefused) {
  serve(true);
  play([this](Platform& p) -> Task<void> {
    const std::vector<Endpoint> to(1, world_.endpoint(right_, link_, port));
    for (std::size_t i = 0; i <= Limits::handshakes_max; ++i) {
      ErrorCode answer;
      try {
        co_await connect(p, to, Identity(NodeId("stranger"), "elsewhere"), {});
      } catch (const Error& error) {
        answer = error.code();
      }
      EXPECT_EQ(answer, Errc::refused) << i;
    }
    Sessions sessions;
    const std::string told = co_await open(p, sessions);
    EXPECT_EQ(told, "");
  });
}

}  // namespace
}  // namespace dwcp::amst::test
