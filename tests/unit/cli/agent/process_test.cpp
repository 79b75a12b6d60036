// The agent as a process of its own: signals, kills, and a second one in its place. Its hypervisor is a modelled one,
// which stands here in place of cli/agent/hypervisor_*.cpp.
#include <gmock/gmock.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "cli/agent/hypervisor.hpp"
#include "hypervisor/model/host.hpp"
#include "tests/paths.hpp"
#include "tests/unit/cli/agent/agent_process.hpp"
#include "tests/unit/cli/agent/local_http.hpp"
#include "tests/unit/cli/agent/two_agents.hpp"

namespace dwcp::cli {

// A path in the URI names the guest that runs there: model:///web-1.
std::unique_ptr<migration::Hypervisor> connect_hypervisor(platform::native::NativePlatform& platform,
                                                          const libvirt::Config& section) {
  struct Guests : node::test::TwoNodes {
    using TwoNodes::catalogue;
  };
  // The process ends before it does.
  auto* const host = new model::GuestHost(Guests::catalogue(), {}, node::test::world_time);
  constexpr std::string_view scheme = "model:///";
  if (section.uri.starts_with(scheme)) host->boot(VmId(section.uri.substr(scheme.size())));
  return host->attach(platform);
}

namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class AgentProcesses : public ::testing::Test {
 protected:
  AgentProcesses() {
    settings_.node.agent.node = NodeId("host-a");
    settings_.node.agent.listen.push_back({asio::ip::address_v4::loopback(), node::test::free_port()});
    settings_.state = folder_.path() / "state";
    settings_.socket = folder_.path() / "run" / "control.sock";
  }
  std::unique_ptr<AgentProcess> agent(const std::string& name) const {
    return std::make_unique<AgentProcess>(settings_, folder_.path() / (name + ".log"));
  }
  int status() const {
    return Process(folder_.path(), "status", {program_path(), "status", "--socket", settings_.socket.string()}).wait();
  }

  platform::native::TemporaryFolder folder_;
  Settings settings_;
};

TEST_F(AgentProcesses, SigtermEndsItInOrder) {
  const auto living = agent("first");
  ASSERT_TRUE(living->says("agent.ready")) << living->log();
  EXPECT_EQ(status(), 0);
  EXPECT_EQ(living->end(SIGTERM), 0) << living->log();
  EXPECT_FALSE(std::filesystem::exists(settings_.socket));
  EXPECT_EQ(status(), 1);
}

TEST_F(AgentProcesses, AnswersHttpOnItsSocket) {
  settings_.libvirt.uri = "model:///web-1";
  const auto living = agent("first");
  ASSERT_TRUE(living->says("agent.ready")) << living->log();
  const LocalHttp client(settings_.socket);
  const auto guests = client.ask("GET", "/v1/guests").json()["guests"];
  ASSERT_EQ(guests.size(), 1u);
  EXPECT_EQ(guests[0]["name"], "web-1");
  EXPECT_EQ(client.ask("GET", "/v1/guests/" + guests[0]["uuid"].get<std::string>()).json(), guests[0]);
  EXPECT_EQ(client.ask("GET", "/readyz").status, 200u);
  const auto refused = client.ask("POST", "/v1/migrations", "{\"guest\":\"web-1\",\"to\":\"host-z\"}");
  EXPECT_EQ(refused.status, 400u);
  EXPECT_THAT(refused.json()["detail"].get<std::string>(), HasSubstr("neither a peer of node 'host-a'"));
  EXPECT_EQ(living->end(SIGTERM), 0) << living->log();
  EXPECT_THAT(living->log(), HasSubstr("api.request_refused"));
}

// As systemd waits for a service of Type=notify, at a file or, by "@", in the abstract space.
TEST_F(AgentProcesses, ASupervisorHearsWhenItIsReadyAndWhenItEnds) {
  for (const std::string& at : {(folder_.path() / "notify").string(), "@" + (folder_.path() / "notify").string()}) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    at.copy(address.sun_path, sizeof address.sun_path - 1);
    if (at.front() == '@') address.sun_path[0] = '\0';
    const int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + at.size());
    ASSERT_EQ(::bind(socket, reinterpret_cast<const sockaddr*>(&address), size), 0) << at;
    ::setenv("NOTIFY_SOCKET", at.c_str(), 1);
    const auto living = agent("notifies");
    ::unsetenv("NOTIFY_SOCKET");
    const auto heard = [socket] {
      char text[64];
      pollfd waiting{socket, POLLIN, 0};
      const ssize_t length = ::poll(&waiting, 1, 30'000) == 1 ? ::recv(socket, text, sizeof text, 0) : 0;
      return std::string(text, static_cast<std::size_t>(std::max<ssize_t>(length, 0)));
    };
    EXPECT_EQ(heard(), "READY=1") << at;
    EXPECT_EQ(living->end(SIGTERM), 0) << living->log();
    EXPECT_EQ(heard(), "STOPPING=1") << at;
    ::close(socket);
  }
}

TEST_F(AgentProcesses, ASecondOneIsRefusedAndToldWhoLives) {
  const auto living = agent("first");
  ASSERT_TRUE(living->says("agent.ready")) << living->log();
  const auto second = agent("second");
  EXPECT_EQ(second->end(), 2);
  EXPECT_THAT(second->log(), HasSubstr("in use by an agent with process id " + std::to_string(living->pid())));
  settings_.state = folder_.path() / "other";
  const auto third = agent("third");
  EXPECT_EQ(third->end(), 2);
  EXPECT_THAT(third->log(), HasSubstr("process id " + std::to_string(living->pid()) + " serves"));
  EXPECT_EQ(status(), 0);
}

TEST_F(AgentProcesses, AKilledOnesPlaceIsTaken) {
  const auto killed = agent("first");
  ASSERT_TRUE(killed->says("agent.ready")) << killed->log();
  EXPECT_EQ(killed->end(SIGKILL), 128 + SIGKILL);
  EXPECT_TRUE(std::filesystem::exists(settings_.socket));
  const auto next = agent("next");
  ASSERT_TRUE(next->says("agent.ready")) << next->log();
  EXPECT_EQ(status(), 0);
}

TEST_F(AgentProcesses, ATakenPortIsAnErrorAndNotASilence) {
  const auto living = agent("first");
  ASSERT_TRUE(living->says("agent.ready")) << living->log();
  settings_.state = folder_.path() / "other";
  settings_.socket = folder_.path() / "other.sock";
  const auto second = agent("second");
  EXPECT_EQ(second->end(), 1);
  EXPECT_THAT(second->log(), HasSubstr("Address already in use"));
  EXPECT_FALSE(std::filesystem::exists(settings_.socket));
}

// Who connects says what he is called, and of which cluster; who asks says which guest.
TEST_F(AgentProcesses, TheLogShowsForeignNamesAsTheyAreWritten) {
  const std::string foreign =
      "x\x1b[2J\xc2\x9b"
      "2J\xe2\x80\xae\n::error::forged\r##[error]forged";
  for (const LogFormat format : {LogFormat::text, LogFormat::json}) {
    settings_.log = {.format = format, .detail = true};
    const auto living = agent("foreign");
    ASSERT_TRUE(living->says("agent.ready")) << living->log();
    const std::string address = to_string(settings_.node.agent.listen.front());
    const std::string file = (folder_.path() / "foreign.log").string();
    Process(folder_.path(), "send",
            {program_path(), "send", file, address, "--plain-text", "--node", foreign, "--cluster", foreign,
             "--connect-timeout", "1s"})
        .wait();
    Process(folder_.path(), "migrate",
            {program_path(), "migrate", foreign, "--to", address, "--socket", settings_.socket.string()})
        .wait();
    ASSERT_TRUE(living->says("node.request_refused")) << living->log();
    living->end(SIGTERM);
    const std::string log = living->log();
    EXPECT_THAT(log, AllOf(HasSubstr("forged"), Not(HasSubstr("\x1b")), Not(HasSubstr("\xc2\x9b")),
                           Not(HasSubstr("\xe2\x80\xae")), Not(HasSubstr("\n::error")), Not(HasSubstr("##[error"))));
  }
}

}  // namespace
}  // namespace dwcp::cli
