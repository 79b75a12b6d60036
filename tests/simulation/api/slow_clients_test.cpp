// Clients of the HTTP API that take their time, in virtual time.
#include <gmock/gmock.h>

#include "engine/api/server.hpp"
#include "engine/platform/deadline.hpp"
#include "hypervisor/model/host.hpp"
#include "sim/world.hpp"

namespace dwcp::api {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::StartsWith;

// Sends one byte after the other, with a pause before each but the first; then it stays, and says nothing more.
class Trickle final : public ByteChannel {
 public:
  Trickle(platform::Platform& platform, std::string sends, Duration pause)
      : platform_(platform), sends_(std::move(sends)), pause_(pause) {}

  Task<std::size_t> read_some(MutableByteSpan into) override {
    if (ended_) co_return 0;  // it heard that no more is wanted
    if (at_ > 0) co_await platform::sleep_for(platform_, at_ < sends_.size() ? pause_ : Duration(1h));
    into[0] = static_cast<std::byte>(sends_[at_++]);
    co_return 1;
  }
  Task<void> write(platform::WriteBuffers from) override {
    if (heard.empty()) answered = platform_.now();
    for (const asio::const_buffer& part : from) heard.append(static_cast<const char*>(part.data()), part.size());
    co_return;
  }
  void end() override { ended_ = true; }
  void close() override { closed = platform_.now(); }

  std::string heard;
  std::optional<TimePoint> answered, closed;

 private:
  platform::Platform& platform_;
  const std::string sends_;
  const Duration pause_;
  std::size_t at_ = 0;
  bool ended_ = false;
};

struct Outcome {
  std::string heard;
  Duration answered{0}, closed{0};  // after the client came
};

// What becomes of a client that sends `bytes` so slowly, after `begun` at once.
Outcome serve(const std::string& bytes, Duration pause, const std::string& begun = "") {
  sim::World world({.seed = 1});
  sim::Machine& machine = world.add_host("host-a");
  model::GuestHost guests({}, {}, [&world] { return world.now(); });
  std::optional<Outcome> outcome;
  sim::Program& program = world.start(machine, "agent", [&](platform::Platform& platform) -> Task<void> {
    const auto hypervisor = guests.attach(platform);
    node::NodeConfig config;
    config.agent.node = NodeId("host-a");
    node::Node node(platform, *hypervisor, config);
    Server server(node, [&platform] {
      return node::CalendarTime(std::chrono::floor<std::chrono::milliseconds>(platform.now().time_since_epoch()));
    });
    const TimePoint came = platform.now();
    const auto client = std::make_shared<Trickle>(platform, bytes, pause);
    const Caller caller{.name = "ann", .from = "10.0.0.9"};
    co_await server.serve(client, caller, begun);
    outcome = Outcome{client->heard, client->answered.value_or(came) - came, client->closed.value_or(came) - came};
  });
  world.run_until([&] { return outcome.has_value(); }, world.now() + 10min);
  program.rethrow_failure();
  return outcome.value_or(Outcome{});
}

const std::string request = "GET /livez HTTP/1.1\r\nHost: dwcp\r\n\r\n";

TEST(SlowClients, ARequestThatTricklesInIsRefusedWhenItsTimeIsOver) {
  const std::string many_fields = "GET /livez HTTP/1.1\r\nX-Long: " + std::string(10000, 'x');
  const std::string head = "POST /v1/migrations HTTP/1.1\r\nHost: dwcp\r\nContent-Length: 60000\r\n\r\n";
  for (const Outcome& slow :
       {serve(request, 900ms), serve(many_fields, 10ms), serve(std::string(60000, ' '), 900ms, head)}) {
    EXPECT_THAT(slow.heard, StartsWith("HTTP/1.1 408 "));
    EXPECT_THAT(slow.heard, HasSubstr("within 10 s"));
    EXPECT_GE(slow.answered, Server::request_max);
    EXPECT_LT(slow.answered, Server::request_max + 100ms);
    EXPECT_LT(slow.closed, Server::request_max + 2s);
  }
}

TEST(SlowClients, OneThatStopsInTheMiddleIsRefusedAsSoon) {
  const Outcome stopped = serve(request.substr(0, 20), 1ms);
  EXPECT_THAT(stopped.heard, StartsWith("HTTP/1.1 408 "));
  EXPECT_LT(stopped.answered, Server::request_max + 100ms);
}

TEST(SlowClients, OneThatIsDoneInTimeIsAnswered) {
  const Outcome slow = serve(request, 9500ms / static_cast<int>(request.size()));
  EXPECT_THAT(slow.heard, StartsWith("HTTP/1.1 200 "));
  EXPECT_THAT(slow.heard, HasSubstr("alive"));
  // Its connection is kept for the next request, and closed without a word when none comes.
  EXPECT_GE(slow.closed, slow.answered + Server::idle_max);
  EXPECT_LT(slow.closed, slow.answered + Server::idle_max + 1s);
}

}  // namespace
}  // namespace dwcp::api
