#include "hypervisor/libvirt/host/process_handle.hpp"

#include <gtest/gtest.h>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <array>
#include <string>

namespace dwcp::libvirt {
namespace {

TEST(ProcessHandle, KillsItsProcessAndNothingAfterIt) {
  std::string program = "sleep", seconds = "600";
  const std::array<char*, 3> arguments{program.data(), seconds.data(), nullptr};
  pid_t child = 0;
  ASSERT_EQ(::posix_spawnp(&child, program.c_str(), nullptr, nullptr, arguments.data(), environ), 0);
  const ProcessHandle handle(child);
  EXPECT_FALSE(handle.has_ended());
  ASSERT_TRUE(handle.kill());
  EXPECT_TRUE(handle.has_ended(60'000));
  int status = 0;
  ASSERT_EQ(::waitpid(child, &status, 0), child);
  EXPECT_EQ(WTERMSIG(status), SIGKILL);
  EXPECT_FALSE(handle.kill());
}

TEST(ProcessHandle, WithoutADescriptorDoesNotReportARunningProcessAsEnded) {
  rlimit before{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &before), 0);
  const rlimit none{0, before.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &none), 0);
  const ProcessHandle handle(::getpid());
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &before), 0);
  EXPECT_LT(handle.duplicate(STDERR_FILENO), 0);
  EXPECT_FALSE(handle.has_ended());
}

TEST(ProcessHandle, OfNoProcessSignalsNobody) {
  const ProcessHandle handle(-1);
  EXPECT_TRUE(handle.has_ended());
  EXPECT_FALSE(handle.kill());
  EXPECT_LT(handle.duplicate(0), 0);
}

}  // namespace
}  // namespace dwcp::libvirt
