// Sessions on an agent's port that are no migration's: passed on whole, beside migrations that go on as ever.
#include "engine/migration/wire/stream_chunks.hpp"
#include "tests/simulation/migration/peers.hpp"

namespace dwcp::migration::test {
namespace {

TEST_F(Peers, ASessionThatIsNoMigrationsIsPassedOnWithItsFirstMessage) {
  std::string first, second;
  world_.start(b_, "b", [&](Platform& p) -> Task<void> {
    const auto host = guests_b_.attach(p);
    AgentConfig config;
    config.node = NodeId("host-b");
    config.listen = listen_at(b_);
    Agent living(p, *host, config);
    platform::Scope others(p, p.control());
    living.on_session([&](std::shared_ptr<amst::Session> session, ByteVector message) {
      first = as_text(message);
      others.spawn([](std::shared_ptr<amst::Session> from, std::string& into) -> Task<void> {
        const ByteVector next = co_await from->receive_message();
        into = as_text(next);
        ByteVector answer{std::byte{'!'}};
        co_await from->send_message(std::move(answer));
        co_await from->close();
      }(std::move(session), second));
    });
    co_await living.run();
  });
  std::string answer, nothing;
  play(a_, "a", [&](Platform& p) -> Task<void> {
    const auto session = co_await dial(p);
    for (const std::string_view word : {"order", "and more"}) {
      const ByteSpan text = as_bytes(word);
      ByteVector message(text.begin(), text.end());
      co_await session->send_message(std::move(message));
    }
    const ByteVector heard = co_await session->receive_message();
    answer = as_text(heard);
    const auto migration = co_await offer_guest(p);
    nothing = co_await call_off(p);
  });
  EXPECT_EQ(first, "order");
  EXPECT_EQ(second, "and more");
  EXPECT_EQ(answer, "!");
  EXPECT_EQ(nothing, "Aborted");
}

// A migration finds out what its path carries before it says anything.
TEST_F(Peers, ChunksAreTakenBeforeItIsKnownWhoseSessionItIs) {
  world_.start(b_, "b", [&](Platform& p) -> Task<void> {
    const auto host = guests_b_.attach(p);
    AgentConfig config;
    config.node = NodeId("host-b");
    config.listen = listen_at(b_);
    Agent living(p, *host, config);
    living.on_session([](const std::shared_ptr<amst::Session>&, const ByteVector&) {});
    co_await living.run();
  });
  unsigned arrived = 0;
  play(a_, "a", [&](Platform& p) -> Task<void> {
    const auto session = co_await dial(p);
    session->on_acknowledged(pages_channel, [&](std::uint64_t) { ++arrived; });
    const amst::ChunkOptions options{.channel = pages_channel, .tag = 1};
    std::vector<Slice> payload(1, Slice::adopt(ByteVector(1000)));
    co_await session->send(options, std::move(payload));
    co_await platform::sleep_for(p, std::chrono::seconds(1));
    session->on_acknowledged(pages_channel, {});
  });
  EXPECT_EQ(arrived, 1U);
}

// Nobody takes them: as before a cluster, and as an agent that knows of none.
TEST_F(Peers, WithoutAnyoneForItSuchASessionIsAMistake) {
  world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  std::string end;
  play(a_, "a", [&](Platform& p) -> Task<void> {
    const auto session = co_await dial(p);
    ByteVector message{std::byte{64}};
    co_await session->send_message(std::move(message));
    try {
      co_await session->receive_message();
    } catch (const boost::system::system_error& error) {
      end = error.code().message();
    }
  });
  EXPECT_EQ(end, make_error_code(Errc::protocol_error).message());
}

}  // namespace
}  // namespace dwcp::migration::test
