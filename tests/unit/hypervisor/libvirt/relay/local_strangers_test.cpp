// Another user of this host is first at a socket that a migration's bytes go through: nothing is said to him.
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>

#include "engine/platform/native/native_platform.hpp"
#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/relay/sockets.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

class LocalStrangers : public ::testing::Test {
 public:  // for coroutines that are lambdas
  const platform::native::TemporaryFolder folder;
  const std::filesystem::path path = folder.path() / "qemu.socket";
  unsigned refused = 0;
  platform::native::NativePlatform platform{
      {.root = folder.path(),
       .on_record = [this](const platform::Record& record) { refused += record.name == "libvirt.stranger" ? 1 : 0; }}};

  // Returns when he is connected. His exit status is the number of bytes that he was sent.
  pid_t connect_as_nobody() const {
    constexpr unsigned nobody = 65534;
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::strcpy(address.sun_path, path.c_str());
    int connected[2];
    EXPECT_EQ(::pipe(connected), 0);
    const pid_t child = ::fork();
    if (child == 0) {
      ::syscall(SYS_setgroups, 0, nullptr);
      ::syscall(SYS_setgid, nobody);
      ::syscall(SYS_setuid, nobody);
      const int own = ::socket(AF_UNIX, SOCK_STREAM, 0);
      if (::connect(own, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) ::_exit(255);
      char byte = 0;
      const bool told = ::write(connected[1], &byte, 1) == 1;
      ::_exit(told ? static_cast<int>(::read(own, &byte, 1)) : 254);
    }
    ::close(connected[1]);
    char byte = 0;
    EXPECT_EQ(::read(connected[0], &byte, 1), 1) << "he could not connect";
    ::close(connected[0]);
    return child;
  }
};

TEST_F(LocalStrangers, AreHungUpOnAndTheNextIsServed) {
  if (::geteuid() != 0) GTEST_SKIP() << "needs root";
  std::filesystem::permissions(folder.path(), std::filesystem::perms(0755));
  int heard = -1;
  platform.run([](LocalStrangers& self, int& status) -> Task<void> {
    SocketListener listener(self.platform, self.path, std::nullopt);
    // As if its mode did not keep him out already.
    std::filesystem::permissions(self.path, std::filesystem::perms(0666));
    const pid_t stranger = self.connect_as_nobody();
    const auto own = co_await connect_socket(self.platform, self.path, std::chrono::seconds(1));
    const auto served = co_await listener.accept();
    const ByteVector word(1, std::byte{7});
    co_await write_all(*served, word);
    ByteVector got(1);
    const std::size_t count = co_await read_some(*own, got);
    EXPECT_EQ(count, 1u);
    ::waitpid(stranger, &status, 0);
  }(*this, heard));
  EXPECT_EQ(heard, 0);
  EXPECT_EQ(refused, 1u);
}

}  // namespace
}  // namespace dwcp::libvirt
