// What commands send to an agent, and what they make of bytes that come back.
#include <gmock/gmock.h>

#include <csignal>

#include "cli/agent/api_client.hpp"
#include "engine/api/message.hpp"
#include "tests/unit/cli/agent/thrown.hpp"
#include "tests/unit/cli/control_script.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class Asking : public ::testing::Test {
 protected:
  static bool is_held_back(int signal) {
    sigset_t held;
    ::sigprocmask(SIG_BLOCK, nullptr, &held);
    return sigismember(&held, signal) == 1;
  }
  static std::string response(int status, const std::string& body) {
    return "HTTP/1.1 " + std::to_string(status) + " x\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
           body;
  }

  const platform::native::TemporaryFolder folder_;
  const std::string socket_ = (folder_.path() / "agent").string();
};

TEST_F(Asking, ARequestOfHttpSaysItsLengthAndThatItIsTheOnlyOne) {
  EXPECT_EQ(api::request_text("POST", "/v1/plans", "{}"),
            "POST /v1/plans HTTP/1.1\r\nHost: dwcp\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}");
}

TEST_F(Asking, OnlyAWholeObjectBelowStatus400IsAnAnswer) {
  const std::string older = "protocol error: the agent at S is older than this program: it does not speak HTTP";
  const std::pair<std::string, std::string> cases[] = {
      {response(399, "{}"), "nothing"},
      {response(400, R"({"code":101,"detail":"too many"})"), "bad value: too many"},
      {response(500, R"({"code":9999,"detail":"of a later agent"})"), "refused by the peer: of a later agent"},
      {response(500, "{}"), "refused by the peer: the agent refused"},
      {response(200, "{"), "protocol error: the agent at S did not return a JSON object"},
      {"", "session closed: the agent disconnected"},
      {"{\"dwcp\":1,\"ok\":false}\n", older},
      {"HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\n{}", older},
  };
  for (const auto& one : cases)
    EXPECT_EQ(thrown_by([&] { body_of_response(one.first, "S"); }), one.second) << one.first;
}

TEST_F(Asking, AClusterMayBeLargerThanTheParsersOwnLimit) {
  EXPECT_EQ(body_of_response(response(200, "{}" + std::string(9 << 20, ' ')), "S"), "{}");
}

TEST_F(Asking, AnAnswerWithoutEndIsGivenUp) {
  const ControlScript agent(socket_, {std::string(answer_size_max, ' ')}, ControlScript::Speech::http);
  EXPECT_EQ(thrown_by([&] {
              ApiClient(socket_).send({"GET", "/"});
            }),
            "protocol error: the agent's response is longer than 64 MiB");
}

TEST_F(Asking, RequestsAreNumberedAndNewsAreNoAnswers) {
  ControlScript agent(socket_, {"{\"event\":\"progress\"}\n{\"ok\":true,\"id\":1}\n", "nonsense\n",
                                "{\"ok\":true,\"id\":3}\n{\"ok\":true}\n{\"event\":\"ended\"}\n"});
  ControlClient client(socket_);
  EXPECT_EQ(client.ask("status", "").id, 1u);
  EXPECT_THAT(thrown_by([&] { client.ask("cancel", "g"); }),
              HasSubstr("protocol error: invalid response from the agent: "));
  EXPECT_EQ(client.ask("follow", "g").id, 3u);
  EXPECT_EQ(client.next_event().event, "ended");
  EXPECT_THAT(agent.asked(),
              ElementsAre(R"({"dwcp":1,"id":1,"do":"status"})", R"({"dwcp":1,"id":2,"do":"cancel","vm":"g"})",
                          R"({"dwcp":1,"id":3,"do":"follow","vm":"g"})"));
  EXPECT_EQ(thrown_by([&] { client.next_event(); }), "session closed: the agent disconnected");
  EXPECT_EQ(thrown_by([&] { client.ask("status", ""); }), "session closed: the agent disconnected");
}

TEST_F(Asking, WhereNoAgentCanBeItIsSaidWhatToDo) {
  const std::pair<std::string, std::string> cases[] = {
      {socket_, "No such file or directory"},
      {"", "File name too long"},
      {(socket_ + std::string(108, 'x')).substr(0, 107), "No such file or directory"},
      {(socket_ + std::string(108, 'x')).substr(0, 108), "File name too long"}};
  for (const auto& one : cases)
    EXPECT_EQ(thrown_by([&] { AgentConnection{one.first}; }),
              "unreachable: no agent answers at " + one.first + ": " + one.second +
                  "; start one with dwcp agent --config FILE, or name its socket with --socket");
}

TEST_F(Asking, WhoMayNotUseTheSocketIsToldOfItsGroup) {
  const ControlScript agent(socket_, {});
  std::filesystem::permissions(socket_, std::filesystem::perms::none);
  const uid_t own = ::geteuid(), nobody = 65534;
  if (own == 0 && ::seteuid(nobody) != 0) GTEST_SKIP() << "root may use every socket";
  const std::string thrown = thrown_by([&] { AgentConnection{socket_}; });
  ASSERT_EQ(::seteuid(own), 0);
  EXPECT_EQ(thrown, "unreachable: no agent answers at " + socket_ +
                        ": Permission denied; members of the socket's group may use it (control.group of the agent's "
                        "configuration)");
}

TEST_F(Asking, SignalsAreTakenOnlyWhileAClientLives) {
  {
    Interrupts interrupts;
    EXPECT_FALSE(interrupts.take());
    for (const int signal : {SIGINT, SIGTERM}) {
      std::raise(signal);
      EXPECT_TRUE(interrupts.take()) << signal;
    }
    std::raise(SIGINT);
    std::raise(SIGTERM);
    EXPECT_TRUE(interrupts.take());
    EXPECT_FALSE(interrupts.take());
  }
  EXPECT_FALSE(is_held_back(SIGINT));
  EXPECT_FALSE(is_held_back(SIGTERM));
}

// `status --watch` asks for days.
TEST_F(Asking, LeavesNoDescriptorOpen) {
  const auto before = open_descriptors();
  EXPECT_NE(thrown_by([&] { ControlClient client(socket_); }), "nothing");
  {
    const ControlScript agent(socket_, {"{}"}, ControlScript::Speech::http);
    ApiClient(socket_).send({"GET", "/"});
    const ControlClient client(socket_);
  }
  EXPECT_EQ(open_descriptors(), before);
}

TEST(JsonObject, KeepsTheFieldsOfANewerAgent) {
  JsonObject object(R"({"new":[1],"old":1,"gone":2})");
  object.set("old", std::string("a\n")).set("more", true).erase("gone").merge(R"({"last":null})");
  EXPECT_EQ(object.text(), R"({"new":[1],"old":"a\n","more":true,"last":null})");
}

}  // namespace
}  // namespace dwcp::cli
