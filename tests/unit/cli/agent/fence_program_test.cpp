// The program that switches lost hosts off: what it reads, and what its end means.
#include "agent/native/fence_program.hpp"

#include <gmock/gmock.h>

#include <csignal>
#include <fstream>

#include "cli/agent_names.hpp"
#include "tests/unit/cli/agent/thrown.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::cli {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

struct FenceProgram : platform::native::NativeTest {
  // A script that is run with the agent's lines on standard input.
  FenceSection script(const std::string& text) {
    const auto path = folder_.path() / "fence_test";
    std::ofstream(path) << "#!/bin/sh\ncd " << folder_.path().string() << "\n" << text << "\n";
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
    return {.program = path.string()};
  }
  // Empty: the host is off.
  std::string run_for(const FenceSection& wanted, const std::string& host) {
    std::string failure;
    run([&]() -> Task<void> {
      const node::FenceConfig fence = fence_by(wanted);
      try {
        co_await fence.switch_off(host);
      } catch (const Error& error) {
        failure = error.detail();
      }
    });
    return failure;
  }
  std::string read(const char* file) {
    std::ifstream stream(folder_.path() / file);
    return {std::istreambuf_iterator<char>(stream), {}};
  }
};

TEST_F(FenceProgram, ReadsWhatFenceAgentsRead) {
  FenceSection wanted = script("cat > said; echo \"$@\" > arguments");
  wanted.arguments = {"--verbose", "two words"};
  wanted.parameters = {{"username", {"admin"}}, {"lanplus", {"1"}}, {"ip", {"10.0.0.1"}}, {"action", {"reboot"}}};
  wanted.hosts = {{"host-b", {{"ip", {"10.0.0.2"}}}}};
  EXPECT_THAT(fence_objection(wanted), IsEmpty());
  EXPECT_EQ(run_for(wanted, "host-b"), "");
  EXPECT_EQ(read("said"), "action=off\nip=10.0.0.2\nlanplus=1\nnodename=host-b\nplug=host-b\nusername=admin\n");
  EXPECT_EQ(read("arguments"), "--verbose two words\n");
}

TEST_F(FenceProgram, ItsStatusSaysWhetherTheHostIsOff) {
  EXPECT_EQ(run_for(script("exit 0"), "host-b"), "");
  EXPECT_THAT(run_for(script("echo cannot log in >&2; exit 1"), "host-b"),
              HasSubstr("exited with status 1: cannot log in"));
  EXPECT_THAT(run_for(script("kill -9 $$"), "host-b"), HasSubstr("was killed by signal 9"));
  EXPECT_THAT(run_for({.program = "/nowhere/fence"}, "host-b"), HasSubstr("'/nowhere/fence' cannot be run"));
}

TEST_F(FenceProgram, IsEndedWithAllThatItStartedWhenItTakesTooLong) {
  FenceSection wanted = script("sleep 600 & echo $! > child; wait");
  wanted.timeout = std::chrono::milliseconds(500);
  EXPECT_THAT(run_for(wanted, "host-b"), HasSubstr("did not finish within 500 ms"));
  const std::string state = "/proc/" + std::to_string(std::stoi(read("child"))) + "/stat";
  const auto is_gone = [&state] {
    std::ifstream stat(state);
    const std::string line{std::istreambuf_iterator<char>(stat), {}};
    return line.empty() || line.find(") Z ") != std::string::npos;
  };
  run([&]() -> Task<void> {
    while (!is_gone()) co_await platform::sleep_for(platform_, std::chrono::milliseconds(1));
  });
}

// One of Debian's package fence-agents, which reads and answers as all of them do.
TEST_F(FenceProgram, MayBeARealFenceAgent) {
  FenceSection wanted{.program = "/usr/sbin/fence_dummy"};
  if (!std::filesystem::exists(wanted.program)) GTEST_SKIP() << "the package fence-agents is not installed";
  std::ofstream(folder_.path() / "status") << "on";
  wanted.parameters = {{"status_file", {(folder_.path() / "status").string()}}, {"power_wait", {"0"}}};
  EXPECT_THAT(fence_objection(wanted), IsEmpty());
  EXPECT_EQ(run_for(wanted, "host-a"), "");
  EXPECT_EQ(read("status"), "off");
  wanted.parameters["type"] = {"fail"};
  wanted.parameters["power_timeout"] = {"1"};
  EXPECT_THAT(run_for(wanted, "host-a"), HasSubstr("exited with status 1"));
}

TEST_F(FenceProgram, IsRefusedWhereItCannotWork) {
  EXPECT_THAT(fence_objection({.program = "fence_ipmilan"}), HasSubstr("not an absolute path"));
  EXPECT_THAT(fence_objection({.program = "/nowhere/fence"}), HasSubstr("cannot be run here"));
  FenceSection wanted = script("");
  wanted.parameters = {{"two words", {"x"}}};
  EXPECT_THAT(fence_objection(wanted), HasSubstr("'two words' is not a valid parameter name"));
  wanted.parameters = {{"password", {"a\nb"}}};
  EXPECT_THAT(fence_objection(wanted), HasSubstr(".parameters.password: expected a single-line value"));
  wanted.parameters.clear();
  wanted.hosts = {{"host-b", {{"ip", {std::string(40'000, '1')}}}}};
  EXPECT_THAT(fence_objection(wanted), HasSubstr(".hosts.host-b: more than 32 KiB"));
}

TEST_F(FenceProgram, HasParametersThatAreEachOneLine) {
  FenceSection wanted = script("");
  for (const std::string key : {"", "a=b", "#a", "a\tb"}) {
    wanted.hosts = {{"b", {{key, {"x"}}}}};
    EXPECT_THAT(fence_objection(wanted), testing::MatchesRegex("\\.hosts\\.b: '.*' is not a valid parameter name.*"))
        << key;
  }
  for (const std::string value : {"null", "a\rb"}) {
    wanted.hosts = {{"b", {{"ip", {value}}}}};
    EXPECT_EQ(fence_objection(wanted), ".hosts.b.ip: expected a single-line value");
  }
}

TEST_F(FenceProgram, GetsNoMoreThanAPipeHoldsAndAtLeastASecond) {
  FenceSection wanted = script("");
  wanted.parameters = {{"x", {""}}};
  std::string& value = wanted.parameters["x"].text;
  value.assign(32 * 1024 - fence_input(wanted, "").size(), 'x');
  EXPECT_EQ(fence_objection(wanted), "");
  value += "x";
  EXPECT_EQ(fence_objection(wanted), ".parameters: more than 32 KiB of parameters");
  value.resize(value.size() - 3);
  wanted.hosts = {{"b", {}}};
  EXPECT_EQ(fence_objection(wanted), "");
  wanted.timeout = std::chrono::milliseconds(999);
  EXPECT_EQ(fence_objection(wanted), ".timeout: expected at least 1s");
}

TEST_F(FenceProgram, ReadsNothingThatIsMeantForAnotherHost) {
  FenceSection wanted;
  wanted.hosts = {{"b", {{"plug", {"7"}}, {"action", {"on"}}}}};
  EXPECT_EQ(fence_input(wanted, "b"), "action=off\nnodename=b\nplug=7\n");
  EXPECT_EQ(fence_input(wanted, "c"), "action=off\nnodename=c\nplug=c\n");
}

TEST_F(FenceProgram, ItsLastWordsAreTold) {
  const std::string ended = "'" + script("").program + "' exited with status ";
  EXPECT_EQ(run_for(script("exit 2"), "b"), ended + "2");
  const auto descriptors = open_descriptors();
  EXPECT_EQ(run_for(script("echo; exit 2"), "b"), ended + "2");
  EXPECT_EQ(run_for(script("printf '%0600d no \\n' 7; exit 3"), "b"), ended + "3: " + std::string(506, '0') + "7 no");
  EXPECT_EQ(open_descriptors(), descriptors);
}

TEST_F(FenceProgram, MaySayMoreThanAPipeHoldsAndItsEndIsStillTold) {
  FenceSection wanted{.program = "/bin/cat", .arguments = {(folder_.path() / "much").string(), "/nowhere"}};
  wanted.timeout = std::chrono::seconds(30);
  std::ofstream(wanted.arguments.front()) << std::string(250'000, 'x');
  for (int again = 0; again < 3; ++again)  // how much is left in the pipe at its end differs
    ASSERT_THAT(run_for(wanted, "b"), HasSubstr("/nowhere"));
}

TEST_F(FenceProgram, HasSignalsAsProgramsExpectThem) {
  const auto before = std::signal(SIGUSR1, SIG_IGN);
  EXPECT_THAT(run_for(script("kill -USR1 $$"), "b"), HasSubstr("was killed by signal " + std::to_string(SIGUSR1)));
  std::signal(SIGUSR1, before);
  // The file that is not there makes it fail, so that its words are told.
  const FenceSection look{.program = "/bin/grep", .arguments = {"-sh", "SigBlk", "/proc/self/status", "/nowhere"}};
  EXPECT_THAT(run_for(look, "b"), HasSubstr("0000000000000000"));
}

}  // namespace
}  // namespace dwcp::cli
