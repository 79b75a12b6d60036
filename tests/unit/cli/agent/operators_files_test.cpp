// Two agents as an operator sets them up: certificates by dwcp pki, a file for each host, commands.
#include <gmock/gmock.h>

#include "tests/paths.hpp"
#include "tests/unit/cli/agent/agent_process.hpp"
#include "tests/unit/cli/agent/two_agents.hpp"

namespace dwcp::cli {
namespace {

using node::test::Json;
using testing::HasSubstr;

class OperatorsFiles : public ::testing::Test {
 protected:
  OperatorsFiles() {
    EXPECT_EQ(program({"pki", "init", "--folder", path("pki")}), 0) << said_;
    EXPECT_EQ(program({"pki", "issue", "--role", "host", "host-a", "host-b", "--folder", path("pki")}), 0) << said_;
  }
  std::string path(const std::string& name) const { return (folder_.path() / name).string(); }
  // The exit status.
  int program(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), program_path());
    Process process(folder_.path(), "program", arguments);
    const int status = process.wait();
    said_ = process.diagnostics();
    return status;
  }
  int migrate(const std::string& to) {
    return program({"migrate", "web-1", "--to", to, "--quiet", "--socket", path("host-a.sock")});
  }
  // `security`: further lines of that section.
  std::unique_ptr<AgentProcess> agent(const std::string& node, const std::string& security,
                                      const std::string& more = "") {
    const bool first = node == "host-a";
    const std::string own = first ? a_ : b_, other = first ? b_ : a_;
    std::ofstream(path(node + ".yaml")) << "listen: ['127.0.0.1:" << own << "']\npeers: {"
                                        << (first ? "host-b" : "host-a") << ": ['localhost:" << other
                                        << "']}\nsecurity:\n  certificate: " << path("pki/") << node
                                        << "/node.pem\n  key: " << path("pki/") << node
                                        << "/node.key\n  authorities: " << path("pki/ca.pem\n") << security
                                        << "control: {socket: " << path(node + ".sock") << "}\nstate: " << path(node)
                                        << "\n"
                                        << more;
    const std::vector<std::string> arguments{"--config", path(node + ".yaml"), "--log-json"};
    auto living = std::make_unique<AgentProcess>(arguments, path(node + ".log"));
    EXPECT_TRUE(living->says("agent.ready")) << living->log();
    return living;
  }

  const std::string a_ = std::to_string(node::test::free_port()), b_ = std::to_string(node::test::free_port());
  const platform::native::TemporaryFolder folder_;
  std::string said_;
};

TEST_F(OperatorsFiles, SayWhoMaySendGuestsAndWhereTheyGo) {
  const auto a = agent("host-a", "  named_peers_only: true\n", "libvirt: {uri: 'model:///web-1'}\n");
  auto b = agent("host-b", "  offers_from: [host-c]\n");
  EXPECT_EQ(migrate("127.0.0.1:" + b_), 2);
  EXPECT_THAT(said_, HasSubstr("only to configured peers"));
  EXPECT_EQ(migrate("host-b"), 1);
  EXPECT_THAT(said_, HasSubstr("node 'host-b' does not accept guests from node 'host-a'"));
  EXPECT_EQ(b->end(SIGTERM), 0) << b->log();
  b = agent("host-b", "  named_peers_only: true\n");
  EXPECT_EQ(migrate("host-b"), 0) << said_;
  EXPECT_EQ(program({"status", "web-1", "--socket", path("host-b.sock")}), 0) << said_;
  EXPECT_EQ(program({"status", "web-2", "--socket", path("host-b.sock")}), 2);
  std::istringstream log(b->log());
  for (std::string line; std::getline(log, line);) EXPECT_TRUE(Json::accept(line)) << line;
}

TEST(EtcdsFiles, AreReadAsTheyAreWritten) {
  const platform::native::TemporaryFolder folder;
  std::string yaml =
      "listen: ['127.0.0.1:4700']\ncluster: lab\nregistry: {kind: etcd, etcd: {endpoints: ['https://e:1'], user: dwcp";
  for (const std::string key : {"authorities", "certificate", "key", "password_file"}) {
    const std::string text = (folder.path() / key).string();
    std::ofstream(text) << "of " << key << "\r\n";
    yaml += ", " + key + ": " + text;
  }
  std::ofstream(folder.path() / "agent.yaml") << yaml << "}}\nsecurity: {plain_text: true}\n";
  const auto settings = load_settings(folder.path() / "agent.yaml", {});
  ASSERT_TRUE(settings) << settings.error().detail;
  ASSERT_TRUE(settings->node.registry && settings->node.registry->etcd);
  const acp::EtcdConfig& etcd = *settings->node.registry->etcd;
  EXPECT_EQ(etcd.endpoints, std::vector<std::string>{"https://e:1"});
  EXPECT_EQ(etcd.cluster, "lab");
  EXPECT_EQ(etcd.authorities, "of authorities\r\n");
  EXPECT_EQ(etcd.certificate, "of certificate\r\n");
  EXPECT_EQ(etcd.key, "of key\r\n");
  EXPECT_EQ(etcd.user, "dwcp");
  EXPECT_EQ(etcd.password, "of password_file");
  EXPECT_TRUE(etcd.find);
}

}  // namespace
}  // namespace dwcp::cli
