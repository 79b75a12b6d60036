// In a guest of its own: tests/lab/watchdog/run.
#include <gmock/gmock.h>

#include <fstream>
#include <thread>

#include "agent/native/watchdog_device.hpp"
#include "cli/agent_names.hpp"

namespace dwcp::cli {
namespace {

using namespace std::chrono_literals;

std::string said(const std::string& what) {
  std::ifstream file("/sys/class/watchdog/watchdog0/" + what);
  std::string word;
  file >> word;
  return word;
}

TEST(Softdog, CountsWhileItIsOpenAndStopsInOrder) {
  ASSERT_EQ(said("state"), "inactive");
  FenceSection wanted;
  wanted.watchdog = "/dev/watchdog";
  EXPECT_EQ(watchdog_objection(wanted), "");
  EXPECT_EQ(said("state"), "inactive") << "to look at it begins nothing";
  const auto device = watchdog_at(wanted.watchdog);
  EXPECT_EQ(device->start(20s), 20s);
  EXPECT_EQ(said("state"), "active");
  EXPECT_EQ(said("timeout"), "20");
  const auto second = watchdog_at(wanted.watchdog);
  try {
    second->start(20s);
    ADD_FAILURE() << "two have it";
  } catch (const Error& error) {
    EXPECT_THAT(error.detail(), testing::HasSubstr("/dev/watchdog is in use by another program"));
  }
  EXPECT_TRUE(device->stop());
  EXPECT_EQ(said("state"), "inactive");
  EXPECT_EQ(device->start(30s), 30s) << "and once more";
  EXPECT_EQ(said("state"), "active");
  EXPECT_TRUE(device->stop());
}

// Otherwise the guest would not live to say so.
TEST(Softdog, DoesNothingWhileItIsFed) {
  const auto device = watchdog_at("/dev/watchdog");
  EXPECT_EQ(device->start(10s), 10s);
  for (int fed = 0; fed < 4; ++fed) {
    std::this_thread::sleep_for(4s);
    device->feed();
  }
  EXPECT_TRUE(device->stop());
}

TEST(Softdog, GoesOnFromAnAgentThatWasKilled) {
  {
    const auto killed = watchdog_at("/dev/watchdog");
    killed->start(30s);
  }
  EXPECT_EQ(said("state"), "active") << "it was closed without a word";
  const auto next = watchdog_at("/dev/watchdog");
  EXPECT_EQ(next->start(25s), 25s);
  EXPECT_TRUE(next->stop());
  EXPECT_EQ(said("state"), "inactive");
}

TEST(NoWayOut, CannotBeStopped) {
  const auto device = watchdog_at("/dev/watchdog");
  EXPECT_EQ(device->start(10s), 10s);
  EXPECT_FALSE(device->stop());
  EXPECT_EQ(said("state"), "active");
  device->feed();
}

}  // namespace
}  // namespace dwcp::cli
