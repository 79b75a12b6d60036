#include "cli/agent/claim.hpp"

#include <gmock/gmock.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstring>
#include <fstream>

#include "tests/unit/cli/agent/thrown.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::cli {
namespace {

using testing::HasSubstr;

class Claim : public ::testing::Test {
 protected:
  template <class F>
  static std::string refusal(F claim) {
    try {
      claim();
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), make_error_code(Errc::already_exists));
      return error.detail();
    }
    return "none";
  }
  int listen() const {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::strcpy(address.sun_path, path().c_str());
    const int descriptor = ::socket(AF_UNIX, SOCK_STREAM, 0);
    EXPECT_EQ(::bind(descriptor, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    EXPECT_EQ(::listen(descriptor, 1), 0);
    return descriptor;
  }
  std::filesystem::path path() const { return folder_.path() / "control.sock"; }
  std::string pid() const { return std::to_string(::getpid()); }

  platform::native::TemporaryFolder folder_;
};

TEST_F(Claim, AFolderBelongsToOneAgentAtATime) {
  {
    const FolderLock first(folder_.path() / "made");
    EXPECT_THAT(refusal([&] { FolderLock second(folder_.path() / "made"); }), HasSubstr("process id " + pid()));
  }
  EXPECT_EQ(refusal([&] { FolderLock next(folder_.path() / "made"); }), "none");
}

TEST_F(Claim, ALivingAgentsSocketIsRefusedAndADeadOnesReplaced) {
  claim_socket_path(path());
  const int living = listen();
  EXPECT_THAT(refusal([&] { claim_socket_path(path()); }), HasSubstr("process id " + pid() + " serves "));
  EXPECT_TRUE(std::filesystem::exists(path()));
  ::close(living);
  EXPECT_EQ(refusal([&] { claim_socket_path(path()); }), "none");
  EXPECT_FALSE(std::filesystem::exists(path()));
}

TEST_F(Claim, WhatIsNoSocketIsLeftAlone) {
  std::ofstream(path()) << "precious";
  EXPECT_THAT(refusal([&] { claim_socket_path(path()); }), HasSubstr("exists and is not a socket"));
  EXPECT_TRUE(std::filesystem::exists(path()));
}

TEST_F(Claim, APathThatIsTooLongIsSaidToBe) {
  const std::string longest = (path().string() + std::string(107, 'x')).substr(0, 107);
  EXPECT_EQ(thrown_by([&] { claim_socket_path(longest); }), "nothing");
  for (const std::string& wrong : {longest + "x", std::string()})
    EXPECT_EQ(thrown_by([&] { claim_socket_path(wrong); }), "bad configuration: socket path '" + wrong + "' has " +
                                                                std::to_string(wrong.size()) +
                                                                " bytes; expected 1 to 107");
}

TEST_F(Claim, TheLockNamesItsHolderAndNoFormerOne) {
  const auto file = folder_.path() / "agent.lock";
  const std::string in_use = "state directory " + folder_.path().string() + " is in use by an agent with process id ";
  std::ofstream(file) << "123456789012\n";
  const FolderLock first(folder_.path());
  const auto descriptors = open_descriptors();
  const auto second = [&] { FolderLock lock(folder_.path()); };
  EXPECT_EQ(refusal(second), in_use + pid());
  std::ofstream(file) << "12";
  EXPECT_EQ(refusal(second), in_use + "12");
  std::ofstream(file) << "";
  EXPECT_EQ(refusal(second), in_use + "unknown");
  EXPECT_EQ(open_descriptors(), descriptors);
}

TEST_F(Claim, WhatTheSystemRefusesIsNamed) {
  const std::string lock = (folder_.path() / "agent.lock").string();
  std::filesystem::create_directory(lock);
  EXPECT_EQ(thrown_by([&] { FolderLock first(folder_.path()); }), "storage failed: " + lock + ": Is a directory");
}

TEST_F(Claim, ASocketsFolderIsMade) {
  claim_socket_path(folder_.path() / "run" / "control.sock");
  EXPECT_TRUE(std::filesystem::is_directory(folder_.path() / "run"));
}

TEST_F(Claim, AnAgentThatLetsClientsWaitStillLives) {
  const int living = listen();
  // Each look stays in the line, which is full after two.
  for (int look = 0; look < 5; ++look)
    EXPECT_THAT(refusal([&] { claim_socket_path(path()); }),
                testing::AnyOf(HasSubstr("process id " + pid() + " serves"), HasSubstr("process id unknown serves")));
  ::close(living);
}

TEST_F(Claim, AnotherKindOfSocketIsLeftAlone) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::strcpy(address.sun_path, path().c_str());
  const int other = ::socket(AF_UNIX, SOCK_DGRAM, 0);
  ASSERT_EQ(::bind(other, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  EXPECT_THAT(thrown_by([&] { claim_socket_path(path()); }), HasSubstr("storage failed: " + path().string() + ": "));
  EXPECT_TRUE(std::filesystem::exists(path()));
  ::close(other);
}

}  // namespace
}  // namespace dwcp::cli
