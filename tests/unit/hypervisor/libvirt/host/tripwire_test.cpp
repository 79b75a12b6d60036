#include "hypervisor/libvirt/host/tripwire.hpp"

#include <gtest/gtest.h>

#include <optional>

#include "tests/unit/hypervisor/libvirt/idle_process.hpp"

namespace dwcp::libvirt {
namespace {

struct TripwireTest : ::testing::Test {
  TripwireTest() {
    holder.enclose(wire->descriptor());
    wire->handed_over();
  }
  const IdleProcess qemu;
  std::optional<Tripwire> wire{qemu.id()};
  SocketPair holder;
};

TEST_F(TripwireTest, IsNotTrippedByTheAgentsEnd) {
  wire.reset();
  EXPECT_FALSE(is_process_stopped(qemu.id()));
  EXPECT_FALSE(qemu.has_been_stopped());
}

TEST_F(TripwireTest, StopsTheProcessWithItsHoldersEndAlsoAfterTheAgents) {
  wire.reset();
  holder.close_theirs();
  EXPECT_TRUE(qemu.has_been_stopped());
  EXPECT_TRUE(is_process_stopped(qemu.id()));
}

TEST_F(TripwireTest, DoesNothingOnceDisarmed) {
  wire->disarm();
  holder.close_theirs();
  EXPECT_FALSE(qemu.has_been_stopped());
}

TEST_F(TripwireTest, ContinuesTheProcessIfDisarmedTooLate) {
  holder.close_theirs();
  wire->disarm();
  EXPECT_FALSE(qemu.has_been_stopped());
}

}  // namespace
}  // namespace dwcp::libvirt
