#include "hypervisor/libvirt/relay/sockets.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <boost/asio/basic_stream_socket.hpp>

#include "engine/platform/native/native_platform.hpp"
#include "engine/platform/scope.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

constexpr Duration patience = std::chrono::milliseconds(200);

class Sockets : public ::testing::Test {
 public:  // for coroutines that are lambdas
  const platform::native::TemporaryFolder folder;
  const std::filesystem::path path = folder.path() / "qemu.socket";
  platform::native::NativePlatform platform{{.root = folder.path()}};

  std::string failure_of_connecting() {
    std::string failure;
    platform.run([](Sockets& self, std::string& out) -> Task<void> {
      try {
        co_await connect_socket(self.platform, self.path, patience);
      } catch (const Error& error) {
        if (error.code() == make_error_code(Errc::unreachable)) out = error.detail();
      }
    }(*this, failure));
    return failure;
  }
};

TEST_F(Sockets, AMissingOneIsNamed) {
  EXPECT_NE(failure_of_connecting().find("qemu.socket: No such file"), std::string::npos);
}

TEST_F(Sockets, OneWhoseOwnerDiedIsNamed) {
  {
    asio::io_context context;
    asio::basic_socket_acceptor<asio::local::stream_protocol> dead(
        context, asio::local::stream_protocol::endpoint(path.string()));
  }
  ASSERT_TRUE(std::filesystem::exists(path));
  EXPECT_NE(failure_of_connecting().find("qemu.socket: Connection refused"), std::string::npos);
}

TEST_F(Sockets, OneThatComesWithinThePatienceIsTaken) {
  bool taken = false;
  platform.run([](Sockets& self, bool& out) -> Task<void> {
    platform::Scope scope(self.platform, self.platform.control());
    scope.spawn([](Sockets& mine) -> Task<void> {
      co_await platform::sleep_for(mine.platform, patience / 4);
      SocketListener listener(mine.platform, mine.path, std::nullopt);
      co_await listener.accept();
    }(self));
    out = co_await connect_socket(self.platform, self.path, std::chrono::minutes(1)) != nullptr;
    co_await scope.join();
  }(*this, taken));
  EXPECT_TRUE(taken);
}

TEST_F(Sockets, BelongToTheirUserAlone) {
  const SocketListener listener(platform, path, std::nullopt);
  EXPECT_EQ(std::filesystem::status(path).permissions(), std::filesystem::perms(0600));
}

TEST(Speakers, AreRootTheAgentAndThisGuestsQemu) {
  const uid_t own = geteuid(), qemu = 64055, somebody = 1000;
  const QemuProcess its{.id = 812, .user = qemu, .group = 994}, any{.id = 0, .user = qemu, .group = 994};
  EXPECT_TRUE(may_speak(1, 0, std::nullopt));
  EXPECT_TRUE(may_speak(5, own, std::nullopt));
  EXPECT_FALSE(may_speak(812, qemu, std::nullopt)) << "the daemon's calls are no guest's";
  EXPECT_TRUE(may_speak(812, qemu, its));
  EXPECT_FALSE(may_speak(813, qemu, its)) << "another guest's";
  EXPECT_TRUE(may_speak(813, qemu, any));
  for (const auto& whose : {std::optional<QemuProcess>(), std::optional(its), std::optional(any)})
    EXPECT_FALSE(may_speak(812, somebody, whose));
}

TEST(QemuUser, IsReadInTheSecurityLabel) {
  const auto user = user_in("+64055:+994");
  ASSERT_TRUE(user);
  EXPECT_EQ(user->user, 64055u);
  EXPECT_EQ(user->group, 994u);
  EXPECT_EQ(user_in("root:root")->user, 0u);
  EXPECT_EQ(user_in("107:107")->group, 107u);
  for (const char* bad : {"", "+1", "+:+", "no such user:root", "+1:+2x", "99999999999:0"})
    EXPECT_FALSE(user_in(bad)) << bad;
}

TEST(QemuUser, IsTheGuestsOwnLabelOrElseTheHosts) {
  const Capabilities host = read_capabilities(R"(<capabilities><host><uuid>a-b</uuid>
    <secmodel><model>apparmor</model><baselabel>1:1</baselabel></secmodel>
    <secmodel><model>dac</model><baselabel type='kvm'>+64055:+994</baselabel></secmodel></host></capabilities>)");
  EXPECT_EQ(host.host_uuid, "a-b");
  EXPECT_EQ(user_of_qemu(host, "<domain/>").value().user, 64055u);
  EXPECT_EQ(user_of_qemu(host, "<domain><seclabel model='dac'><label>+7:+8</label></seclabel></domain>")->user, 7u);
  EXPECT_FALSE(user_of_qemu(read_capabilities("<capabilities/>"), "<domain/>"));
}

}  // namespace
}  // namespace dwcp::libvirt
